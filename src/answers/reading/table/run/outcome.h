#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "answers/reading/table/run/query.h"

namespace murmur::table {

using Rows = std::vector<std::uint32_t>;

/// The result of a query.
struct Outcome {
  static constexpr std::size_t kLinesMax = 100;

  struct Value {
    std::string shown;  ///< as the sheet would write it
    std::string plain;  ///< a number with only a point, a date as in ISO 8601, or a text
  };

  /// The first kLinesMax lines, with a value for each of the query's items, or for each column.
  std::vector<std::vector<Value>> lines;
  std::size_t line_count = 0;
  double number = kUnread;             ///< without rounding, if it is one number or date
  Rows rows;                           ///< from which the lines came
  std::vector<Sentence> notes;         ///< about cells that were left out or guessed
  const Column* mixed_unit = nullptr;  ///< by which its amounts are not alike
  bool is_extreme = false;             ///< it is a least or greatest value, which its first row has
};

/// Returns for each of a column's texts whether the condition holds. Requires no inner query.
[[nodiscard]] std::vector<bool> texts_that_fit(const Condition& condition);

/// Take time in proportion to the sheet's size. An outcome has no lines if an inner query or a term
/// has no single value.
[[nodiscard]] Outcome outcome_of(const Query& query, const Sheet& sheet);
[[nodiscard]] Outcome outcome_of(const Formula& formula, const Sheet& sheet);

/// Returns the value of an item for some rows, each of which has a value.
[[nodiscard]] Outcome::Value value_of(Item item, const Rows& rows, const Sheet& sheet);

/// Returns the first thing that `other` says differently, apart from signs; empty if there is none.
[[nodiscard]] std::vector<Sentence> difference_of(const Outcome& outcome, const Outcome& other);

/// Returns whether two outcomes differ at most in their order, and by further columns.
[[nodiscard]] bool agree(const Outcome& one, const Outcome& other, bool ignores_signs);

}  // namespace murmur::table
