#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/question.h"

// Checks the operations of a query. They reject or doubt one, and never choose another.
namespace murmur::table {

/// Returns why no question can mean this calculation, in words for its model; else an empty text.
[[nodiscard]] std::string nonsense_in(const Formula& formula, const Sheet& sheet);

/// Returns whether a condition has this month, or ends a range just beside it in a month that is
/// not `named` itself.
[[nodiscard]] bool uses_month(const Query& query, unsigned month, const std::set<unsigned>& named,
                              const Sheet& sheet);

/// Returns a condition on a date whose year the model has chosen, unless that is the sheet's only
/// one; else null.
[[nodiscard]] const Condition* with_unnamed_year(const Query& query,
                                                 const std::vector<double>& named,
                                                 const Sheet& sheet);

/// Takes all of a month where a query has only its first day, or nearly all of it.
void widen_to_month(Query& query, unsigned month, const Sheet& sheet);

/// Returns why a result cannot be the mean or the share that a comparable() text calls it, in words
/// for a model; else an empty text.
[[nodiscard]] std::string misnomer_in(std::string_view text, const Formula& formula,
                                      const Sheet& sheet);

/// Returns advice if a query does not do what the question or the model's comment says; else the
/// verdict's own.
[[nodiscard]] std::string likely_slip(std::string_view comment, const Verdict& verdict, Cues cues,
                                      const Sheet& sheet);

/// Returns whether a comparable() question has a word for a share ('/'), a mean ('A') or '-'.
[[nodiscard]] bool names_operation(std::string_view question, char sign);

struct IgnoredWord {
  std::string word;      ///< empty: there is none
  std::string_view sql;  ///< that it asks for
};
/// Returns a word such as "average" or "except", if the query does something else in its place.
/// Requires the comparable() form of the question.
[[nodiscard]] IgnoredWord word_ignored(std::string_view question, const Formula& formula,
                                       const Sheet& sheet);

}  // namespace murmur::table
