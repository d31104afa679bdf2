#pragma once

#include <concepts>
#include <string_view>

#include "api/batches/batch_line.h"
#include "api/json/json_members.h"
#include "api/json/json_writer.h"

namespace murmur::openai {

/// Writes members of an open object, with null for what is empty or 0.
struct NullableWriter {
  JsonWriter& out;

  void text(std::string_view name, std::string_view text) const {
    text.empty() ? out.key(name).null() : out.member(name, text);
  }
  void json(std::string_view name, std::string_view json) const {
    out.key(name).raw(json.empty() ? "null" : json);
  }
  void number(std::string_view name, std::integral auto number) const {
    number == 0 ? out.key(name).null() : out.member(name, number);
  }
  void sentence(std::string_view name, const Sentence& sentence) const {
    sentence.empty() ? void(out.key(name).null()) : MemberWriter{out}(name, sentence);
  }
};

inline void write_batch_error(JsonWriter& out, const BatchError& error) {
  const NullableWriter nullable{out.begin_object()};
  out.member("code", error.code);
  MemberWriter{out}("message", error.message);
  nullable.text("param", error.param);
  nullable.number("line", error.line);
  out.end_object();
}

}  // namespace murmur::openai
