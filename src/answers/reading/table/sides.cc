#include "answers/reading/table/sides.h"

#include <algorithm>
#include <cmath>

namespace murmur::table {

bool are_debits(const std::vector<std::uint32_t>& rows, const Sheet& sheet) {
  return !rows.empty() && std::ranges::any_of(sheet.columns, [&](const Column& side) {
    return side.signs_of && std::ranges::all_of(rows, [&](std::uint32_t row) {
             return sheet.columns[*side.signs_of].value(row) < 0;
           });
  });
}

bool parts_sides(const Formula& formula, const Sheet& sheet) {
  const auto is_side = [&](std::size_t column) {
    return sheet.columns[column].signs_of.has_value();
  };
  return !formula.queries.empty() && std::ranges::all_of(formula.queries, [&](const Query& query) {
    return std::ranges::any_of(query.groups, is_side) ||
           std::ranges::any_of(query.where, [&](const auto& it) {
             return it.size() == 1 && is_side(it[0].column);
           });
  });
}

void set_signs(Sheet& sheet, bool is_signed) {
  for (const Column& side : sheet.columns) {
    if (!side.signs_of) { continue; }
    Column& amount = sheet.columns[*side.signs_of];
    if (amount.signed_values.empty()) { amount.signed_values = amount.values; }
    std::ranges::transform(amount.signed_values, amount.values.begin(),
                           [&](double it) { return is_signed ? it : std::abs(it); });
  }
  for (Sheet& other : sheet.others) { set_signs(other, is_signed); }
}

}  // namespace murmur::table
