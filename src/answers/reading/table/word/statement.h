#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/review/review.h"

namespace murmur::table {

/// Puts a result into words. A model writes the sentence, and code guarantees its numbers.
class Statement {
 public:
  /// Requires a verdict without a fault. `language` is a code of language_of().
  Statement(std::string question, std::string_view language, const Verdict& verdict,
            const Sheet& sheet);

  /// Returns whether the result fits into a sentence. Otherwise it is a table.
  [[nodiscard]] bool is_short() const { return !values_.empty(); }
  [[nodiscard]] prompt::Conversation conversation() const;
  /// Returns a grammar with only the numbers and currencies of the result and the question.
  [[nodiscard]] std::string grammar() const;
  /// Returns the reply if it gives the result, and no other number, name or unit than those of the
  /// question, the headers and the result's rows; else a sentence of code's.
  [[nodiscard]] std::string sentence(std::string_view reply) const;
  /// Returns the result, or its beginning.
  [[nodiscard]] const std::string& result() const { return result_; }
  [[nodiscard]] std::string arrow() const { return " → " + result_; }

 private:
  /// `column` is null if the value is not of its kind, as a count is not.
  void add(Outcome::Value value, const Column* column, const char* joint, const Sentence& name);
  [[nodiscard]] bool gives_result(std::string_view reply) const;
  [[nodiscard]] bool has_foreign_word(std::string_view reply) const;

  std::string question_;
  std::string_view language_;
  std::vector<Outcome::Value> values_;  // that the sentence must have, in this order
  std::vector<std::string> names_;      // the comparable() texts of the result
  Texts rivals_;                        // all those of their column
  std::string result_;
  std::string facts_;  // the result with the names of its columns
  std::string known_;  // the question, the headers and first rows
  bool may_be_share_;
};

/// Return the lines, or else the first `count` of the rows, as a table in Markdown.
[[nodiscard]] std::string lines_text(const Outcome& outcome, const Query& query, const Sheet& sheet,
                                     std::string_view language = {});
[[nodiscard]] std::string rows_text(const Outcome& outcome, std::size_t count, const Sheet& sheet);

}  // namespace murmur::table
