#include "answers/reading/table/sides.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "answers/reading/table/outcome.h"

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

Sentence subtract_refunds(Formula& formula, const Sheet& sheet) {
  const Query& paying = formula.queries[0];
  if (paying.items.empty() || paying.items.back().function != Item::Function::Sum) { return {}; }
  Query back{{paying.items.back()}, paying.where};
  const Column& spending = sheet.columns[back.items[0].column];
  const Column& amount = sheet.columns[spending.origin];
  if (!spending.is_spending || spending.sql != R"("spending")" ||
      (!amount.signed_values.empty() &&
       std::ranges::none_of(amount.values, [](double it) { return it < 0; }))) {
    return {};
  }
  const bool names_payee = std::ranges::any_of(back.where, [&](const std::vector<Condition>& it) {
    const Column& column = sheet.columns[it[0].column];
    return column.keys.size() > 4 && column.values.empty() && column.failed.empty() &&
           it[0].test != Condition::Test::IsNot;
  });
  back.items[0].column = spending.origin;
  back.where.push_back({{spending.origin, Condition::Test::Above, "0"}});
  const double paid = formula.is_one_query() ? value_of(paying, sheet) : kUnread;
  const double got = value_of(back, sheet);
  const auto shown = [&](double it) { return amount.shown(it, amount.style.decimals); };
  if (std::isnan(got)) { return {}; }
  if (!names_payee || !(got <= paid)) { return say("table_income_apart", shown(got)); }
  formula.queries.push_back(std::move(back));
  formula.steps = "qq-";
  return say("table_refunds", shown(paid), shown(got));
}

std::string values_subtracted(Formula formula, const Sheet& sheet) {
  if (!formula.is_one_query() || subtract_refunds(formula, sheet).empty() ||
      formula.is_one_query()) {
    return {};
  }
  const Query& back = formula.queries.back();
  const Column& amount = sheet.columns[back.items[0].column];
  const std::vector<std::uint32_t> rows = outcome_of({"q", {back}}, sheet).rows;
  std::string values;
  for (const Column& column : sheet.columns) {
    if (column.keys.empty()) { continue; }
    std::set<std::uint32_t> texts;
    for (const std::uint32_t row : rows) { texts.insert(column.cells[row]); }
    for (std::size_t row = 0; row < sheet.rows.size(); ++row) {
      if (amount.value(row) < 0) { texts.erase(column.cells[row]); }
    }
    for (const std::uint32_t text : texts) { values += column.keys[text] + "\n"; }
  }
  return values;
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
