#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/reading/table/outcome.h"
#include "answers/reading/table/query.h"
#include "answers/reading/table/sheet.h"
#include "base/say.h"

namespace murmur::table {

/// A model's query that code has checked against the question, and run.
struct Verdict {
  Sentence fault = {};      ///< why it gives no number; empty: it gives one
  std::string advice = {};  ///< for the model's second attempt; empty: that would not help
  Query query = {};
  Outcome outcome = {};

  /// Returns whether the two tell the user the same. Requires that neither has a fault.
  [[nodiscard]] bool agrees_with(const Verdict& other) const;
};

/// A question about a sheet, with all that code can find in it: the values, numbers and months that
/// it names.
class Question {
 public:
  /// The sheet must outlive it. `earlier` is a question that this one may continue, or empty.
  Question(std::string_view text, std::string_view earlier, const Sheet& sheet);

  /// Returns the words for a model. Their beginning is the same for all sheets.
  [[nodiscard]] prompt::Conversation conversation() const;
  [[nodiscard]] std::string grammar() const { return grammar_of(sheet_, vocabulary_); }

  /// A query must use all that the question names. If it uses more, its outcome has a note.
  [[nodiscard]] Verdict judge(std::string_view reply) const;

 private:
  struct Mention {
    std::size_t column = 0;
    std::size_t text = 0;
    bool is_required = false;
  };

  void find_mentions();
  void fill_vocabulary();
  [[nodiscard]] bool names(std::string_view text) const;
  /// Returns something that the question names and the query lacks, or an empty text.
  [[nodiscard]] std::string unused_by(const Query& query) const;
  [[nodiscard]] std::vector<std::string> guessed_by(const Query& query) const;

  const Sheet& sheet_;
  std::string text_;     // with plain numbers and dates
  std::string earlier_;  // likewise
  std::string key_;      // the comparable() form of both
  std::vector<Mention> mentions_;
  Vocabulary vocabulary_;
};

}  // namespace murmur::table
