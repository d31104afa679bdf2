// The rules that look at the operations of a query.
#include <algorithm>
#include <cmath>
#include <set>

#include "answers/language/words.h"
#include "answers/reading/table/review/rules.h"
#include "answers/votes/asked.h"
#include "answers/votes/vocabulary.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::table {
namespace {

// The words that ask for an operation. A space stands for the edge of a word.
constexpr std::string_view kMeanWords =
    "average| the mean |durchschnitt|im schnitt|mittelwert| moyen|promedio|média "
    "|gemiddeld|средн|平均";
constexpr std::string_view kShareWords =
    "percent|what share|prozent|anteil|pourcent|porcent|процент|百分";
constexpr std::string_view kDifferenceWords = " than | als |difference|unterschied|比|相差";
constexpr std::string_view kOrderWords = " below | before | above | after ";

/// Returns whether a comparable() text has one of these words.
bool names(std::string_view text, std::string_view words) {
  const std::string spaced = " " + std::string(text) + " ";
  while (!words.empty()) {
    if (spaced.find(take_before(words, "|")) != spaced.npos) { return true; }
  }
  return false;
}

bool has_step(const Formula& formula, char sign) {
  return formula.steps.find(sign) != std::string::npos;
}

std::set<const Column*> columns_tested(const Query& query) {
  std::set<const Column*> columns;
  for (const std::vector<Condition>& list : query.where) { columns.insert(list[0].column); }
  return columns;
}

/// Returns whether a list allows a column only one value.
bool fixes(const std::vector<Condition>& list, const Column* column) {
  return list.size() == 1 && list[0].column == column && list[0].test == Condition::Test::Is &&
         list[0].inner.empty();
}

Verdict senseless(std::string advice) {
  return advice.empty() ? Verdict() : Verdict{say("table_senseless"), std::move(advice)};
}

/// Returns the one item of the one query, or else one without a column.
Item only_item(const Formula& formula) {
  return formula.is_one_query() && formula.queries[0].items.size() == 1
             ? formula.queries[0].items[0]
             : Item();
}

/// Returns whether the question is about the row beside one that it names, and the query is not.
bool misses_neighbour(const Case& it, const Verdict& so_far) {
  const std::string words = it.question.own + " " + document::comparable(folded(it.comment));
  // "What did it cost after the refund?" is about no other row.
  const auto is_amount = [](Item one) {
    const Column& column = *one.column;
    return (one.is_measure() && !one.is_extreme()) || column.is_spending ||
           is_money(column.style) || column.style.decimals == 2;
  };
  const auto has_amount = [&](const Query& one) {
    return std::ranges::any_of(one.items, is_amount);
  };
  const auto places = [](const Condition* one) { return one->column->kind != Column::Kind::Text; };
  return names(words, kOrderWords) && !it.question.single_rows().empty() &&
         !it.question.cues.difference &&
         (it.formula.queries.size() == 1 ||
          (it.formula.queries.empty() &&
           moa::asked_by(it.question.text).wanted != moa::Wanted::Number)) &&
         std::ranges::none_of(it.formula.queries, has_amount) &&
         (!so_far.fault.empty() || !so_far.doubts.empty() ||
          std::ranges::none_of(conditions_in(it.formula.queries), places));
}

}  // namespace

bool names_share(std::string_view text) { return names(text, kShareWords); }

Verdict sum_of_balance(const Case& it) {
  for (const Query& query : it.formula.queries) {
    for (const Item item : query.items) {
      if (item.function == Item::Function::Sum && balance_order(*item.column, it.sheet) != 0 &&
          outcome_of(query, it.sheet).rows.size() > 1) {
        return senseless(item.column->sql +
                         " is a running balance. Take it without SUM, or sum another column.");
      }
    }
  }
  return {};
}

Verdict senseless_pair(const Case& it) {
  const Formula& formula = it.formula;
  if (formula.queries.size() != 2) { return {}; }
  const Query& one = formula.queries[0];
  const Query& other = formula.queries[1];
  const auto rows_of = [&](const Query& query) {
    const Rows rows = outcome_of(query, it.sheet).rows;
    return std::set(rows.begin(), rows.end());
  };
  const auto rows = rows_of(one);
  if (one.items.empty() || other.items.empty() || rows.empty() || rows != rows_of(other)) {
    return {};
  }
  const auto is_sum = [](const Query& query) {
    return query.items[0].function == Item::Function::Sum;
  };
  if (formula.steps == "qq*" && is_sum(one) && is_sum(other) && rows.size() > 1) {
    return senseless("Multiply within SUM().");
  }
  // A part may truly be the whole, but not because both have the same conditions.
  const bool is_same_value = one.items == other.items ||
                             (rows.size() == 1 && one.items[0].column == other.items[0].column);
  const bool compares = !has_step(formula, '+') && !formula.steps.ends_with("*-");
  return senseless(compares && is_same_value && columns_tested(one) == columns_tested(other)
                       ? "The two parts of the calculation need different rows."
                       : "");
}

Verdict no_result(const Case& it) {
  const Query& query = it.formula.queries[0];
  const bool has_none = it.outcome.rows.empty() && query.where.size() > 1;
  if (has_none && std::ranges::any_of(columns_tested(query), [&](const Column* column) {
        return std::ranges::count_if(query.where, [&](auto& list) { return fixes(list, column); }) >
               1;
      })) {
    return senseless("To compare two, use IN and GROUP BY, or subtract two queries.");
  }
  if (!it.outcome.lines.empty()) {
    return has_none ? Verdict{.doubts = {say("table_nothing_counted")}} : Verdict();
  }
  Verdict made = it.formula.is_one_query() ? Verdict{say("table_no_rows", in_words(it.formula))}
                                           : Verdict{with_columns("table_unfit", it.sheet),
                                                     "Each part must give one number."};
  if (!unnamed_value(it).doubts.empty()) { made.advice = "Use as few conditions as you can."; }
  return made;
}

Verdict echo(const Case& it) {
  const Item item = only_item(it.formula);
  const auto is_its = [&](const auto& list) { return fixes(list, item.column); };
  const bool repeats =
      !item.is_measure() && std::ranges::any_of(it.formula.queries[0].where, is_its);
  return senseless(repeats ? "Select another column than " + item.column->sql + "." : "");
}

Verdict many_for_one(const Case& it) {
  const Item item = only_item(it.formula);
  const bool is_list = item.column != nullptr && item.column->kind == Column::Kind::Number &&
                       !item.is_measure() && !it.formula.queries[0].order &&
                       it.outcome.line_count > 1;
  const bool is_slip = is_list && (it.question.cues.calculates ||
                                   moa::asked_by(it.question.text).wanted == moa::Wanted::Number);
  return {.advice = is_slip ? "Several rows fit. If I want their total, use SUM()." : ""};
}

Verdict unsorted_first(const Case& it) {
  const auto is_slip = [&](const Query& query) {
    Query whole = query;
    whole.limit = 0;
    return query.limit > 0 && !query.order && !query.groups.empty() && query.measures() &&
           outcome_of(whole, it.sheet).line_count > query.limit;
  };
  return senseless(std::ranges::any_of(it.formula.queries, is_slip) ? "LIMIT needs ORDER BY." : "");
}

std::string misnomer_in(std::string_view text, const Formula& formula, const Outcome& outcome,
                        const Sheet& sheet) {
  using enum Item::Function;
  const Query& first = formula.queries[0];
  if (first.items.empty() || has_step(formula, '-') || outcome.lines.size() != 1) { return {}; }
  const bool divides = has_step(formula, '/');
  const auto [function, column] = first.items.back();
  const Outcome part = outcome_of(first, sheet);
  if (!names(text, kMeanWords)) {
    const Outcome whole = outcome_of(formula.queries.back(), sheet);
    const bool are_nested =
        (part.rows.size() == outcome.rows.size()) != (whole.rows.size() == outcome.rows.size());
    const bool is_too_large = are_nested && divides && std::abs(part.number / whole.number) > 1;
    return is_too_large && names_share(text) ? "A share is the part divided by the whole." : "";
  }
  const auto sums = column->sql.empty() ? std::ranges::count(column->name.text(), '+') : 0;
  if (!divides && sums > (function == Mean && part.rows.size() > 1 ? 1 : 0)) {
    return "For the mean of columns, divide their SUM() by their number.";
  }
  // A rate such as "a month" may lie anywhere. The word may also belong to a name or a condition.
  const bool is_plain = function == Sum ? !divides : function == Mean && !has_step(formula, '*');
  if (!is_plain || names(document::comparable(in_words(formula)), kMeanWords) ||
      formula.queries.size() > 1 ||
      std::ranges::any_of(conditions_in(formula.queries),
                          [](auto* it) { return !it->inner.empty(); })) {
    return {};
  }
  const auto [least, most] = std::ranges::minmax(
      part.rows, {}, [&](auto row) { return first.items.back().column->value(row); });
  const bool is_outside =
      outcome.number < column->value(least) - 0.01 || outcome.number > column->value(most) + 0.01;
  return is_outside ? "A mean needs AVG() alone." : "";
}

Verdict misnomer(const Case& it) {
  return senseless(misnomer_in(it.question.own, it.formula, it.outcome, it.sheet));
}

Verdict sum_of_readings(const Case& it) {
  const Query& query = it.formula.queries[0];
  for (const auto [function, column] : query.items) {
    if (function != Item::Function::Sum || !column->use) { continue; }
    const Column& steps = it.sheet.columns[*column->use];
    const double rise = outcome_of(Query{{{function, &steps}}, query.where}, it.sheet).number;
    if (std::isnan(rise)) { continue; }
    return {.advice = "If " + column->sql + " is a meter, take SUM(" + steps.sql + ").",
            .notes = {say("table_sum_of_readings", column->name,
                          column->shown(rise, column->style.decimals))}};
  }
  return {};
}

Verdict netted_sides(const Case& it) {
  const auto sums = [&](bool is_income) {
    return std::ranges::any_of(it.formula.queries, [&](const Query& query) {
      const Column* const column = query.items.empty() ? nullptr : query.items[0].column;
      return column != nullptr && query.items[0].function == Item::Function::Sum &&
             column->is_spending && (column != it.sheet.spending()) == is_income;
    });
  };
  if (it.question.cues.spending && it.formula.steps == "qq+" && sums(true) && sums(false)) {
    return senseless(R"(Income is no spending. Use only "spending".)");
  }
  const auto nets = [](const Sentence& note) {
    return note.coded() != nullptr && note.coded()->wording->code == "table_both_signs";
  };
  const bool is_slip = (it.question.cues.spending || stands_in("income", it.comment)) &&
                       it.sheet.spending() != nullptr &&
                       std::ranges::any_of(it.outcome.notes, nets);
  return {.advice = is_slip ? R"(Use the column "spending" or "income".)" : ""};
}

Verdict first_for_last(const Case& it) {
  const Item item = only_item(it.formula);
  const bool is_slip = item.function == Item::Function::Least &&
                       item.column->kind == Column::Kind::Day && stands_in("last", it.comment) &&
                       !stands_in("first", it.comment);
  return {.advice = is_slip ? "The last time needs MAX()." : ""};
}

Verdict period_of_use(const Case& it) {
  Verdict made;
  const Rows& rows = it.outcome.rows;
  for (const Item item : it.formula.queries[0].items) {
    const Column& reading = it.sheet.origin_of(*item.column);
    if (!reading.use || item.counts() || (item.column == &reading && rows.size() == 1)) {
      continue;
    }
    const Meter& meter = *it.sheet.columns[*reading.use].meter;
    const Column& time = it.sheet.columns[meter.time];
    auto ends = std::ranges::minmax(rows, {}, [&](auto row) { return time.value(row); });
    if (item.column->meter && meter.previous[ends.min] != Meter::kFirst) {
      ends.min = meter.previous.at(ends.min);
      made.notes.push_back(say("table_use_period", time.text(ends.min), time.text(ends.max)));
    }
    const auto fall = std::ranges::find_if(meter.falls, [&](std::uint32_t row) {
      return time.value(row) >= time.value(ends.min) &&
             time.value(meter.previous.at(row)) <= time.value(ends.max);
    });
    if (fall == meter.falls.end()) { continue; }
    made.notes.push_back(say("table_meter_falls", reading.name,
                             reading.text(meter.previous.at(*fall)), reading.text(*fall),
                             time.text(*fall)));
  }
  return made;
}

/// A column of two values, or in a ledger of a few, may mark refunds or failed payments.
Verdict parts_of_sum(const Case& it) {
  Verdict made;
  for (const Query& query : it.formula.queries) {
    const auto sum = std::ranges::find(query.items, Item::Function::Sum, &Item::function);
    if (sum == query.items.end() || query.order || it.outcome.mixed_unit != nullptr) { continue; }
    const Amount& style = sum->column->style;
    const bool is_ledger = it.sheet.dates() != nullptr || is_money(style) || style.decimals == 2;
    for (const Column& column : it.sheet.columns) {
      if (column.keys.empty() || column.keys.size() > 1 + (is_ledger ? kFewValues : 2) ||
          column.is_category || !column.repeats() || query.uses(column)) {
        continue;
      }
      Query each = query;
      each.items = {{.column = &column}, *sum};
      each.groups = {&column};
      std::vector<Sentence> parts;
      for (const auto& line : outcome_of(each, it.sheet).lines) {
        const std::string name(utf8_prefix(line[0].shown, 60));
        parts.push_back(say("table_compared", name.empty() ? say("table_empty") : Sentence(name),
                            "=", line[1].shown));
      }
      if (parts.size() < 2 || made.notes.size() == kFewValues) { continue; }
      const Sentence note = say("table_parts", column.name, parts);
      made.notes.push_back(it.formula.is_one_query() ? note : say("about", in_words(query), note));
    }
  }
  return made;
}

Verdict repeated_rows(const Case& it) {
  using enum Item::Function;
  Verdict made;
  for (const Query& query : it.formula.queries) {
    const auto item = std::ranges::find_if(query.items, [](Item one) {
      return one.function == Sum || one.function == Count || one.function == Mean;
    });
    if (item == query.items.end() || item->column->meter || it.outcome.mixed_unit != nullptr) {
      continue;
    }
    Rows once = outcome_of(query, it.sheet).rows;
    const auto repeats =
        std::erase_if(once, [&](auto row) { return it.sheet.rows[row].is_repeat; });
    if (repeats == 0 || once.empty()) { continue; }
    const Sentence what = it.formula.is_one_query() ? in_words(*item) : in_words(query);
    made.notes.push_back(
        say("table_rows_repeated", repeats, what, value_of(*item, once, it.sheet).shown));
  }
  return made;
}

Verdict shape_of_retry(const Case& it, const Verdict& so_far) {
  const Question& question = it.question;
  const bool has_failed = !so_far.fault.empty();
  const auto has = [&](const char* sign) {
    return !has_failed && stands_in(sign, in_words(it.formula));
  };

  if (misses_neighbour(it, so_far)) {
    return {.advice =
                "Find the row that I name. The next one has its rowid + 1, the one before it - 1.",
            .shape = Shape::Neighbour};
  }
  // The share may stand in the table.
  const bool wants_share = (question.cues.share || names_share(question.own)) &&
                           std::ranges::none_of(it.sheet.columns, [&](const Column& one) {
                             return stands_in("%", one.sql + one.style.after);
                           });
  const std::vector<Query>& queries = it.formula.queries;
  const bool is_one_measure = !has_failed && only_item(it.formula).is_measure();
  const bool are_unlike = !has_failed && queries.size() == 2 &&
                          queries[0].items[0].function != queries[1].items[0].function;
  const bool is_too_large = !has_failed && it.formula.steps == "qq/" && it.outcome.number > 1;
  if (wants_share && (has_failed || are_unlike || is_too_large ||
                      (is_one_measure && !has(" / ") && it.formula.factors.empty()))) {
    return {.advice = "Divide the part by all rows, without WHERE.", .shape = Shape::Share};
  }
  if (moa::has_alternatives(question.own)) {
    const bool misses_choice = is_one_measure && !it.outcome.is_extreme &&
                               moa::asked_by(question.text).wanted != moa::Wanted::Number;
    return {.advice = "Which of the two? Use IN and GROUP BY.",
            .shape = has_failed || misses_choice ? Shape::Choice : Shape::Any};
  }
  const bool misses_difference =
      !has(" - ") &&
      (question.cues.difference || (has_failed && names(question.own, kDifferenceWords)));
  return {.advice = "Subtract one query from another.",
          .shape = misses_difference ? Shape::Difference : Shape::Any};
}

}  // namespace murmur::table
