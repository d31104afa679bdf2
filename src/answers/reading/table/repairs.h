#pragma once

#include <cstdint>
#include <vector>

#include "answers/reading/table/query.h"

// Makes a query mean what its writer meant.

namespace murmur::table {

/// Numbers alone, without their rows, answer nothing. Their sum is shown with the rows.
void add_up_bare_numbers(Formula& formula, const Sheet& sheet);

/// The product of two sums over the same rows means nothing. Models write it for that of each row.
void multiply_by_row(Formula& formula, Sheet& sheet);

/// Returns whether a column of signs has made the amounts of all these rows negative.
[[nodiscard]] bool are_debits(const std::vector<std::uint32_t>& rows, const Sheet& sheet);

/// Returns whether each query filters or groups by the column that has given the amounts signs.
[[nodiscard]] bool parts_sides(const Formula& formula, const Sheet& sheet);

/// Gives such amounts their signs, or takes them away.
void set_signs(Sheet& sheet, bool is_signed);

}  // namespace murmur::table
