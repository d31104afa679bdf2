#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/reading/table/review/question.h"
#include "answers/reading/table/run/outcome.h"

namespace murmur::table {

/// Small models lose their way in these longer queries, unless a grammar leads them.
enum class Shape { Any, Share, Difference, Choice, Neighbour };

/// Returns the words for a model. Their beginning is the same for all sheets. The writer of a
/// second query gets other words, or an equal model would only repeat the first.
[[nodiscard]] prompt::Conversation conversation_for(const Question& question, bool is_second,
                                                    std::string_view advice);

/// Returns the grammar of queries, in llama.cpp's notation. It always allows NONE, and the
/// beginnings of other calculations, which parse_query() refuses: a model that was forced away from
/// the one that it wants would give a wrong number.
[[nodiscard]] std::string grammar_for(const Question& question, bool is_second, Shape shape);

/// Describes a column to a model, with all of its texts if it has at most so many.
[[nodiscard]] std::string column_line(const Column& column, std::size_t texts_max);

/// A judgement of a model's query. Each rule returns one, and so does the whole review.
struct Verdict {
  Sentence fault = {};       ///< why it gives no number; empty: it gives one
  std::string advice = {};   ///< for the model's second attempt; empty: that would not help
  Shape shape = Shape::Any;  ///< likewise
  bool is_declined = false;  ///< the model asks for something that the sheet lacks
  std::vector<Sentence> notes = {};
  /// Words of the question that it may have misread. A second opinion that agrees clears them.
  std::vector<Sentence> doubts = {};
  /// A rule sets it to replace the query. The review returns the query that it has run.
  Formula formula = {};
  Outcome outcome = {};             ///< only of the review
  std::vector<Verdict> rival = {};  ///< at most one other query that fits the question as well
};

/// Runs a model's reply, and holds it against every rule. A note says so if a rule has changed the
/// result, or if another reading of the sheet or the query gives another one.
[[nodiscard]] Verdict review(const Question& question, std::string_view reply);

/// Returns whether two queries without a fault give one result. Its signs may differ only if one
/// takes the sizes of the other's amounts, as spending does, and of the same rows.
[[nodiscard]] bool agree(const Verdict& one, const Verdict& other);

/// Returns why a result cannot be the mean or the share that a comparable() text calls it, in words
/// for a model; else an empty text.
[[nodiscard]] std::string misnomer_in(std::string_view text, const Formula& formula,
                                      const Outcome& outcome, const Sheet& sheet);

}  // namespace murmur::table
