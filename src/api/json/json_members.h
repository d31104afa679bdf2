#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/json/sentence_json.h"
#include "base/say.h"
#include "base/time.h"

// A format that a node writes and another program of ours reads is described once, by a function
// that names each member:
//
//   constexpr auto kQueue = [](auto& queue, const auto& member) {
//     member("waiting", queue.waiting);
//     member("jobs", queue.jobs, kJob);  // a list of objects, or an optional one
//   };
//   kQueue(queue, MemberWriter{out});   // out is in an open object
//   kQueue(queue, MemberReader{from});  // what is missing or has another type becomes empty
//
// A Duration is a number of milliseconds. A Sentence, or a list of them, is its text; if it has a
// code, a second member with the suffix "_coded" has that.
namespace murmur::openai {

[[nodiscard]] inline std::string coded_name(std::string_view name) {
  return std::string(name) + "_coded";
}

struct MemberWriter {
  JsonWriter& out;

  template <class Value>
  void operator()(std::string_view name, const Value& value) const {
    out.key(name);
    write(value);
  }
  void operator()(std::string_view name, const Sentence& sentence) const {
    out.member(name, sentence.text());
    if (sentence.coded() != nullptr) { write_sentence(out.key(coded_name(name)), sentence); }
  }
  void operator()(std::string_view name, const std::vector<Sentence>& sentences) const {
    out.key(name).begin_array();
    for (const Sentence& sentence : sentences) { out.value(sentence.text()); }
    out.end_array();
    if (std::ranges::none_of(sentences, &Sentence::coded)) { return; }
    out.key(coded_name(name)).begin_array();
    for (const Sentence& sentence : sentences) { write_sentence(out, sentence); }
    out.end_array();
  }
  template <class Object, class Describe>
  void operator()(std::string_view name, const std::optional<Object>& object,
                  const Describe& describe) const {
    out.key(name);
    object ? write_object(*object, describe) : void(out.null());
  }
  template <class Object, class Describe>
  void operator()(std::string_view name, const std::vector<Object>& objects,
                  const Describe& describe) const {
    out.key(name).begin_array();
    for (const Object& object : objects) { write_object(object, describe); }
    out.end_array();
  }
  void write_object(const auto& object, const auto& describe) const {
    out.begin_object();
    describe(object, *this);
    out.end_object();
  }

 private:
  template <class Value>
  void write(const Value& value) const {
    if constexpr (std::unsigned_integral<Value> && !std::same_as<Value, bool>) {
      out.value(std::uint64_t{value});
    } else {
      out.value(value);
    }
  }
  void write(Duration time) const { out.value(to_milliseconds(time)); }
  void write(const std::optional<Duration>& time) const { time ? write(*time) : void(out.null()); }
  void write(const std::vector<std::string>& texts) const {
    out.begin_array();
    for (const std::string& text : texts) { out.value(text); }
    out.end_array();
  }
};

struct MemberReader {
  Field from;

  template <class Value>
  void operator()(std::string_view name, Value& value) const {
    read(from[name], value);
  }
  template <class Object, class Describe>
  void operator()(std::string_view name, std::optional<Object>& object,
                  const Describe& describe) const {
    object.reset();
    if (from[name].is_object()) { describe(object.emplace(), MemberReader{from[name]}); }
  }
  template <class Object, class Describe>
  void operator()(std::string_view name, std::vector<Object>& objects,
                  const Describe& describe) const {
    objects.clear();
    for (const Field& item : from[name].items(from[name].size())) {
      if (item.is_object()) { describe(objects.emplace_back(), MemberReader{item}); }
    }
  }

 private:
  static void read(const Field& field, std::string& text) {
    text = field.is_text() ? *field.text() : std::string_view();
  }
  static void read(const Field& field, Sentence& sentence) {
    sentence = field.is_text() ? std::string(*field.text()) : std::string();
  }
  static void read(const Field& field, bool& truth) { truth = field.boolean().value_or(false); }
  static void read(const Field& field, double& number) { number = field.if_number().value_or(0); }
  template <std::unsigned_integral Count>
  static void read(const Field& field, Count& count) {
    constexpr Count kMost = std::numeric_limits<Count>::max();
    count = static_cast<Count>(field.whole_number(0, kMost).value_or(0));
  }
  static void read(const Field& field, Duration& time) {
    time = from_seconds(std::max(field.if_number().value_or(0), 0.0) / 1e3);
  }
  static void read(const Field& field, std::optional<Duration>& time) {
    time.reset();
    if (field.if_number()) { read(field, time.emplace()); }
  }
  template <class Text>
  static void read(const Field& field, std::vector<Text>& texts) {
    texts.clear();
    for (const Field& text : field.items(field.size())) {
      if (text.is_text()) { read(text, texts.emplace_back()); }
    }
  }
};

}  // namespace murmur::openai
