#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "answers/reading/table/query.h"

// Amounts whose sign stands in another column, as debit or credit.

namespace murmur::table {

/// Returns whether a column of signs has made the amounts of all these rows negative.
[[nodiscard]] bool are_debits(const std::vector<std::uint32_t>& rows, const Sheet& sheet);

/// Returns whether each query filters or groups by the column that has given the amounts signs.
[[nodiscard]] bool parts_sides(const Formula& formula, const Sheet& sheet);

/// Subtracts refunds from the spending on one of many payees or purposes. Returns a note on them,
/// or on other money that came in; else nothing.
[[nodiscard]] Sentence subtract_refunds(Formula& formula, const Sheet& sheet);

/// Returns the comparable() texts, a line each, that the refunds subtracted there have and no
/// payment has. A question may name them although its query does not.
[[nodiscard]] std::string values_subtracted(Formula formula, const Sheet& sheet);

/// Gives such amounts their signs, or takes them away.
void set_signs(Sheet& sheet, bool is_signed);

}  // namespace murmur::table
