#include "answers/reading/table/sides.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "answers/reading/table/outcome.h"
#include "answers/reading/table/question.h"

namespace murmur::table {
namespace {

/// Returns for each text of a column whether a row with a negative amount has it.
std::vector<bool> texts_of_payments(const Column& column, const Column& amount) {
  std::vector<bool> found(column.texts.size());
  for (std::size_t row = 0; row < column.cells.size(); ++row) {
    if (amount.value(row) < 0) { found[column.cells[row]] = true; }
  }
  return found;
}

bool has_any(std::string_view comment, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view it) { return stands_in(it, comment); });
}

}  // namespace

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

void leave_refunds_to_code(Formula& formula, const Sheet& sheet) {
  const Query& first = formula.queries[0];
  const auto spending = std::ranges::find_if(sheet.columns, &Column::is_spending);
  const auto is_alike = [&](const Query& it) {
    return it.where == first.where && it.items.size() == 1 &&
           (it.items[0].function == Item::Function::Count ||
            (it.items[0].function == Item::Function::Sum &&
             sheet.columns[it.items[0].column].origin == spending->origin));
  };
  if (spending == sheet.columns.end() || !formula.steps.ends_with('-') ||
      !formula.numbers.empty() || !std::ranges::all_of(formula.queries, is_alike)) {
    return;
  }
  const auto column = static_cast<std::size_t>(spending - sheet.columns.begin());
  // Income less spending has the other sign, and a factor belongs to another calculation.
  const Item lead = first.items[0];
  if (lead.function != Item::Function::Sum || !formula.factors.empty() ||
      (lead.column != column && lead.column != spending->origin)) {
    return;
  }
  const Formula plain{"q", {{{{Item::Function::Sum, column}}, first.where}}};
  Formula tried = plain;
  if (!subtract_refunds(tried, sheet).empty() && !tried.is_one_query()) { formula = plain; }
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
  constexpr std::size_t kKindsMax = 4;  // with the empty cell
  const bool names_payee = std::ranges::any_of(back.where, [&](const std::vector<Condition>& it) {
    const Column& column = sheet.columns[it[0].column];
    return column.keys.size() > kKindsMax && column.values.empty() && column.failed.empty() &&
           it[0].test != Condition::Test::IsNot;
  });
  // A model adds the kind or the state of payments by itself, and refunds have their own.
  for (std::vector<Condition>& list : back.where) {
    const Column& column = sheet.columns[list[0].column];
    if (!names_payee || !column.values.empty() || list[0].test != Condition::Test::Is ||
        (column.keys.size() > kKindsMax && column.failed.empty())) {
      continue;
    }
    const std::vector<bool> is_paid = texts_of_payments(column, amount);
    for (std::size_t text = 1; text < column.keys.size(); ++text) {
      if (is_paid[text] || column.failed.contains(column.keys[text])) { continue; }
      list.push_back({list[0].column, Condition::Test::Is, column.texts[text]});
    }
  }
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
    const std::vector<bool> is_paid = texts_of_payments(column, amount);
    for (const std::uint32_t row : rows) {
      if (!is_paid[column.cells[row]]) { values += column.keys[column.cells[row]] + "\n"; }
    }
  }
  return values;
}

int balance_order(const Column& column, const Sheet& sheet) {
  const std::size_t rows = std::min<std::size_t>(sheet.rows.size(), 200);
  for (const Column& by : sheet.columns) {
    if (column.kind != Column::Kind::Number || by.kind != Column::Kind::Number || by.name.coded() ||
        by.origin == column.origin) {
      continue;
    }
    for (const int order : {1, -1}) {
      std::set<double> sizes;   // a few small numbers fit by chance
      std::size_t amounts = 0;  // debits and credits may have a column each
      std::size_t steps = 0;
      for (std::size_t row = 1; row < rows; ++row) {
        const double size = std::abs(by.value(order > 0 ? row : row - 1));
        amounts += size > 0 ? 1 : 0;
        if (size > 0 &&
            std::abs(std::abs(column.value(row) - column.value(row - 1)) - size) < 1e-4) {
          sizes.insert(size);
          ++steps;
        }
      }
      if (sizes.size() > 3 && 4 * steps > 3 * amounts) { return order; }
    }
  }
  return 0;
}

void take_last_balance(Query& query, bool wants_one, std::string_view comment, const Sheet& sheet) {
  using enum Item::Function;
  const auto dates = std::ranges::find(sheet.columns, Column::Kind::Day, &Column::kind);
  if (query.items.size() != 1 || !query.groups.empty() || dates == sheet.columns.end()) { return; }
  Item& item = query.items[0];
  const bool is_for_end =
      (item.function == Least || item.function == Most) && stands_in("end", comment) &&
      !has_any(comment, {"highest", "lowest", "max", "min", "maximum", "minimum"});
  const int order =
      is_for_end || item.function == None ? balance_order(sheet.columns[item.column], sheet) : 0;
  if (order == 0) { return; }
  item.function = None;
  if ((wants_one || is_for_end) && !query.order &&
      !has_any(comment, {"start", "beginning", "opening", "first"}) &&
      outcome_of({"q", {query}}, sheet).line_count > 1) {
    query.order = {.column = dates->origin};
    for (const std::vector<Condition>& list : query.where) {  // there may be two dates
      const std::size_t tested = sheet.columns[list[0].column].origin;
      if (sheet.columns[tested].kind == Column::Kind::Day) { query.order->column = tested; }
    }
    query.descends = true;
    query.limit = 1;
  }
  if (query.order && sheet.columns[query.order->column].kind == Column::Kind::Day) {
    query.row_order = order;
  }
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
