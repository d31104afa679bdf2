#include "answers/reading/table/repairs.h"

#include <algorithm>
#include <cmath>

#include "answers/reading/table/outcome.h"

namespace murmur::table {

void add_up_bare_numbers(Formula& formula, const Sheet& sheet) {
  Query& query = formula.queries[0];
  const bool is_bare = formula.is_one_query() && query.items.size() == 1 && !query.measures() &&
                       query.groups.empty() && !query.order && query.limit == 0;
  if (is_bare && sheet.columns[query.items[0].column].kind == Column::Kind::Number &&
      outcome_of(formula, sheet).line_count > 1) {
    query.items[0].function = Item::Function::Sum;
  }
}

void multiply_by_row(Formula& formula, Sheet& sheet) {
  if (formula.steps != "qq*") { return; }
  Query first = formula.queries[0];
  const Query second = formula.queries[1];
  const auto is_sum = [](const Query& it) {
    return it.items.size() == 1 && it.items[0].function == Item::Function::Sum;
  };
  if (!is_sum(first) || !is_sum(second) ||
      outcome_of({"q", {first}}, sheet).rows != outcome_of({"q", {second}}, sheet).rows) {
    return;
  }
  sheet.columns.push_back(
      calculated(sheet.columns[first.items[0].column], '*', sheet.columns[second.items[0].column]));
  first.items[0].column = sheet.columns.size() - 1;
  formula.queries = {first};
  formula.steps.resize(1);
}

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
