#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/table/query.h"

// The money of an account: debits and credits, refunds, and the running balance.

namespace murmur::table {

/// Returns whether a column of signs has made the amounts of all these rows negative.
[[nodiscard]] bool are_debits(const std::vector<std::uint32_t>& rows, const Sheet& sheet);

/// Returns whether each query filters or groups by the column that has given the amounts signs.
[[nodiscard]] bool parts_sides(const Formula& formula, const Sheet& sheet);

/// Replaces a model's own attempt to subtract refunds by the plain spending, of which
/// subtract_refunds() takes them. Such a formula subtracts from the very rows that it has summed.
void leave_refunds_to_code(Formula& formula, const Sheet& sheet);

/// Subtracts refunds from the spending on one of many payees or purposes. Returns a note on them,
/// or on other money that came in; else nothing.
[[nodiscard]] Sentence subtract_refunds(Formula& formula, const Sheet& sheet);

/// Returns the comparable() texts, a line each, that the refunds subtracted there have and no
/// payment has. A question may name them although its query does not.
[[nodiscard]] std::string values_subtracted(Formula formula, const Sheet& sheet);

/// Returns 0 unless a column mostly changes by the amount in another one. Then it is 1 if the
/// oldest row is first, and -1 if the newest is.
[[nodiscard]] int balance_order(const Column& column, const Sheet& sheet);

/// Lets a query for the balance of several rows give the one at their end. So does one for the
/// least or greatest, if the model's comment says that it looked for the end.
void take_last_balance(Query& query, bool wants_one, std::string_view comment, const Sheet& sheet);

/// Gives amounts the signs that another column says, or takes them away.
void set_signs(Sheet& sheet, bool is_signed);

}  // namespace murmur::table
