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

/// Returns whether a text stands in another, and not within a word of Latin letters or a number.
[[nodiscard]] bool stands_in(std::string_view part, std::string_view text);

/// A model's query that code has checked against the question, and run.
struct Verdict {
  Sentence fault = {};      ///< why it gives no number; empty: it gives one
  std::string advice = {};  ///< for the model's second attempt; empty: that would not help
  Formula formula = {};     ///< without a query if the reply was none
  Outcome outcome = {};
  /// Words of the question that it may have misread. A second query that agrees clears them.
  std::vector<Sentence> doubts = {};
  bool may_be_stale = false;  ///< a condition may come from an earlier question
  bool is_declined = false;   ///< the model asks for something that the sheet lacks
  Shape shape = Shape::Any;   ///< for the second attempt
  bool has_signs = true;      ///< see set_signs()
};

/// A question about a sheet, with all that code can find in it: the values, numbers and months that
/// it names.
class Question {
 public:
  /// The sheet must outlive it. `earlier` has the chat so far, a turn in each line.
  Question(std::string_view text, std::string_view earlier, Sheet& sheet, Cues cues = {});

  /// Returns the words for a model. Their beginning is the same for all sheets. The writer of a
  /// second query gets other words, or an equal model would only repeat the first.
  [[nodiscard]] prompt::Conversation conversation(bool is_second = false,
                                                  std::string_view advice = {}) const;
  [[nodiscard]] std::string grammar(bool is_second, Shape shape) const {
    return grammar_of(sheet_, cues_, !is_second, shape);
  }
  /// Returns whether it names a text that only one row has.
  [[nodiscard]] bool names_one_row() const;

  /// A query must use all that the question names. If it uses more, it is doubted. Its outcome has
  /// a note if another reading of the sheet gives another result.
  [[nodiscard]] Verdict judge(std::string_view reply) const;

 private:
  struct Mention {
    std::size_t column = 0;
    std::size_t text = 0;
    bool is_required = false;
  };

  /// A word of the question that is a part of some cells, such as a shop's name in a booking line.
  struct Part {
    std::size_t column = 0;
    std::string word;        ///< as the cells have it
    bool is_recent = false;  ///< it is not only in earlier turns
  };

  [[nodiscard]] Verdict judge_one_reading(std::string_view reply) const;
  void take_words(std::string text, std::string earlier);
  void find_mentions();
  void find_parts();
  void widen(Condition& condition, std::vector<Sentence>& notes) const;
  /// Sets the fault if one query cannot be meant.
  void check_values(const Query& query, Verdict& verdict) const;
  /// Removes the conditions on texts that only earlier turns name, with a note for each.
  void drop_stale(Query& query, std::vector<Sentence>& notes) const;
  void add_doubts(const Query& all, const std::vector<Query>& written, Verdict& verdict) const;
  void check_operations(Verdict& verdict) const;
  void advise_shape(Verdict& verdict) const;
  void check_constants(Verdict& verdict) const;
  /// Returns a name of the question that the sheet lacks, or an empty text.
  [[nodiscard]] std::string unknown_name() const;
  /// Describes a column to a model, with all of its texts if it has at most so many.
  [[nodiscard]] std::string column_line(std::size_t index, std::size_t texts_max) const;
  /// Returns something that the question names and the query lacks, or an empty text. `used` has
  /// further numbers, each in a line.
  [[nodiscard]] std::string unused_by(const Query& query, std::string used) const;
  [[nodiscard]] std::vector<std::string> guessed_by(const Query& query) const;

  Sheet& sheet_;
  std::string text_;     // with plain numbers and dates
  std::string earlier_;  // likewise
  std::string key_;      // the comparable() form of both
  std::string meant_;    // the part of that whose conditions hold
  std::vector<Mention> mentions_;
  std::vector<Part> parts_;
  Cues cues_;
};

}  // namespace murmur::table
