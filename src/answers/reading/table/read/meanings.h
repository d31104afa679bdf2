#pragma once

#include "answers/prompt/generation.h"
#include "answers/reading/table/read/sheet.h"

namespace murmur::table {

/// Returns a text as a literal of a grammar in llama.cpp's notation.
[[nodiscard]] std::string grammar_text(std::string_view text);

/// Asks a model which values of a dated table mean money in, money out, or not carried out,
/// and whether a rising column is a meter.
class Meanings {
 public:
  explicit Meanings(const Sheet& sheet);

  [[nodiscard]] bool empty() const { return values_.empty(); }
  [[nodiscard]] prompt::Conversation conversation() const;
  [[nodiscard]] std::string grammar() const;
  /// Returns a letter for each value. Unlike the reply, it may be kept without its files.
  [[nodiscard]] std::string labels_in(std::string_view reply) const;
  void apply(std::string_view labels, Sheet& sheet) const;

 private:
  struct Value {
    std::string column;
    std::string key;
    std::string text;
  };
  std::vector<Value> values_;
  std::string asked_;
  std::string grammar_;
};

}  // namespace murmur::table
