#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "answers/reading/table/query.h"
#include "answers/reading/table/sheet.h"
#include "base/say.h"

namespace murmur::table {

/// The result of a query.
struct Outcome {
  static constexpr std::size_t kLinesMax = 100;

  struct Value {
    std::string shown;  ///< as the sheet would write it
    std::string
        plain;  ///< a number with a point and nothing else, a date as in ISO 8601, or a text

    friend bool operator==(const Value&, const Value&) = default;
  };

  /// The first kLinesMax lines, with a value for each of the query's items, or for each column.
  std::vector<std::vector<Value>> lines;
  std::size_t line_count = 0;
  std::vector<std::uint32_t> rows;             ///< from which the lines came
  std::vector<Sentence> notes;                 ///< about cells that were left out or guessed
  std::optional<std::size_t> mixed_unit = {};  ///< the column by which its amounts are not alike
  bool is_extreme = false;  ///< it is a least or greatest value, which its first row has
};

/// Returns for each of a column's texts whether the condition holds.
[[nodiscard]] std::vector<bool> texts_that_fit(const Condition& condition, const Sheet& sheet);

/// Returns the one number or date that a query gives, without rounding; else NaN.
[[nodiscard]] double value_of(const Query& query, const Sheet& sheet);

/// Takes time in proportion to the sheet's size. It has no lines if a term has no single number.
[[nodiscard]] Outcome outcome_of(const Formula& formula, const Sheet& sheet);

/// Returns what a result is made of: its subtotals by each column of few values that the query does
/// not use, and the result without repeated rows.
[[nodiscard]] std::vector<Sentence> parts_of(const Formula& formula, const Sheet& sheet);

/// Returns the first thing that `other` says differently, apart from signs; empty if there is none.
[[nodiscard]] std::vector<Sentence> difference_of(const Outcome& outcome, const Outcome& other);

/// Returns whether two outcomes differ at most in their order, in signs, and by further columns.
[[nodiscard]] bool agree(const Outcome& one, const Outcome& other);

/// Returns the lines, or else the first `count` of the rows, as a table in Markdown.
[[nodiscard]] std::string lines_text(const Outcome& outcome, const Query& query, const Sheet& sheet,
                                     std::string_view language = {});
[[nodiscard]] std::string rows_text(const Outcome& outcome, std::size_t count, const Sheet& sheet);

}  // namespace murmur::table
