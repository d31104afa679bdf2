// The rules that mend a slip in a query's form, where the question leaves little doubt.
#include <algorithm>
#include <cmath>

#include "answers/language/words.h"
#include "answers/reading/table/read/prices.h"
#include "answers/reading/table/review/rules.h"
#include "answers/reading/table/run/outcome.h"
#include "answers/votes/asked.h"
#include "answers/votes/vocabulary.h"

namespace murmur::table {
namespace {

using enum Item::Function;

/// Returns whether a column is `one` and `other` joined by a sign, in either order.
bool joins(const Column& column, const Column& one, char sign, const Column& other) {
  return column.name == in_words(one.name, sign, other.name) ||
         column.name == in_words(other.name, sign, one.name);
}

/// Returns a query that code has chosen over the model's. The user is asked to check it.
Verdict as_other_reading(Formula formula) {
  return {.doubts = {say("table_readings_differ")}, .formula = std::move(formula)};
}

/// Returns whether a condition wants another value of the column, which the question does not have.
bool is_stale(const Condition& old, const Question::Kept& value, const Question& question) {
  return old.inner.empty() && old.column == value.condition.column &&
         old.test == Condition::Test::Is && old.key() != value.condition.key() &&
         !stands_in(old.key(), question.own) &&
         std::ranges::none_of(question.named,
                              [&](const auto& it) { return it.condition.key() == old.key(); });
}

bool is_only_one_of_its_column(const Question::Kept& value, const Question& question) {
  return value.condition.test == Condition::Test::Is &&
         std::ranges::count_if(question.named, [&](const Question::Kept& other) {
           return other.condition.column == value.condition.column || other.word == value.word;
         }) == 1;
}

}  // namespace

Verdict put_values(const Case& it) {
  const Question& question = it.question;
  if (!question.is_last_try || !it.formula.is_one_query() || question.cues.difference ||
      question.cues.share || moa::has_denial(question.own)) {
    return {};
  }
  const std::string fault = unused_value(it).fault;
  Formula formula = it.formula;
  Where& where = formula.queries[0].where;
  for (const Question::Kept& value : question.named) {
    if (!fault.contains(value.word) && !fault.contains("“" + value.condition.value + "”")) {
      continue;
    }
    if (!is_only_one_of_its_column(value, question)) { return {}; }
    const auto tests = [&](const std::vector<Condition>& list) {
      return &it.sheet.origin_of(*list[0].column) == &it.sheet.origin_of(*value.condition.column);
    };
    const auto list = std::ranges::find_if(where, tests);
    if (list == where.end()) {
      where.push_back({value.condition});
      return as_other_reading(formula);
    }
    if (list->size() > 1 || !is_stale(list->front(), value, question)) { return {}; }
    // The model has copied the last calculation, and so has chosen the test itself.
    const bool is_copy = question.cues.continues && is_named_in(question.key, list->front().key());
    *list = {value.condition};
    return is_copy ? Verdict{.formula = formula} : as_other_reading(formula);
  }
  return {};
}

Verdict stale_value(const Case& it) {
  Verdict made;
  std::vector<Question::Kept> values = it.question.kept;
  for (const Question::Kept& value : it.question.named) {
    if (is_only_one_of_its_column(value, it.question)) { values.push_back(value); }
  }
  for (const Condition* const one : conditions_in(it.formula.queries)) {
    const auto is_replaced = [&](const auto& value) { return is_stale(*one, value, it.question); };
    if (it.question.cues.continues && it.formula.is_one_query() && made.doubts.empty() &&
        std::ranges::any_of(values, is_replaced)) {
      made.doubts.push_back(say("table_name_guessed", one->text()));
    }
  }
  return made;
}

Verdict sort_extremes(const Case& it) {
  Formula formula = it.formula;
  Query& query = formula.queries[0];
  if (!it.question.is_last_try || query.limit == 0 || query.order || query.groups.empty() ||
      query.items.empty() || !query.items.back().is_extreme()) {
    return {};
  }
  query.order = query.items.back();
  query.descends = query.order->function == Most;
  return {.formula = formula};
}

Verdict only_spending(const Case& it) {
  const Column* const spending = it.sheet.spending();
  if (spending == nullptr) { return {}; }
  const auto income = std::ranges::find_if(
      it.sheet.columns, [&](const Column& one) { return one.is_spending && &one != spending; });
  Verdict made{.formula = it.formula};
  std::vector<Query>& queries = made.formula.queries;
  for (Condition* const one : conditions_in(queries)) {  // it has no negative values
    if (one->column == spending && one->inner.empty() && one->test == Condition::Test::Below &&
        one->number == 0) {
      one->test = Condition::Test::Above;
    }
  }
  if (income == it.sheet.columns.end() || queries[0].items.size() != 1 ||
      queries.back().items.size() != 1) {
    return made;
  }
  const std::vector<Item> sides{{Sum, spending}, {Sum, &*income}};
  const bool adds_sums =
      it.formula.steps == "qq+" && queries[0].where == queries[1].where &&
      std::ranges::is_permutation(sides, std::vector{queries[0].items[0], queries[1].items[0]});
  const bool adds_cells =
      it.formula.is_one_query() && joins(*queries[0].items[0].column, *spending, '+', *income);
  const bool has_income = !outcome_of(Query{{sides[1]}, queries[0].where}, it.sheet).rows.empty();
  if ((adds_sums || adds_cells) && (it.question.cues.spending || !has_income)) {
    made.formula.steps = "q";
    queries.resize(1);
    queries[0].items[0].column = spending;
  }
  return made;
}

Verdict add_up_list(const Case& it) {
  if (!it.question.is_last_try || many_for_one(it).advice.empty() || !it.question.cues.calculates ||
      moa::asked_by(it.question.text).wanted != moa::Wanted::Number) {
    return {};
  }
  Verdict made{.formula = it.formula};
  Query& query = made.formula.queries[0];
  const Column& column = *query.items[0].column;
  const auto is_year = [&](auto row) {
    return column.value(row) > 1800 && column.value(row) < 2100;
  };
  if (column.use || column.per || query.limit > 0 || !query.groups.empty() ||
      it.sheet.origin_of(column).kind != Column::Kind::Number ||
      std::ranges::all_of(it.outcome.rows, is_year)) {
    return {};
  }
  query.items[0].function = Sum;
  return as_other_reading(made.formula);
}

Verdict count_pieces(const Case& it) {
  Formula product = it.formula;
  bool is_sure = it.outcome.rows.size() > 1;
  const auto multiply = [&](Item& item) {
    if (item.function != Sum || !item.column->per) { return; }
    const Column& count = it.sheet.columns[item.column->per->count];
    const auto has_count = [&](const Query& query) {
      // A sum of prices that is divided by their number is a mean.
      return std::ranges::any_of(query.items,
                                 [&](Item one) { return one.column == &count || one.counts(); });
    };
    if (std::ranges::any_of(it.formula.queries, has_count)) { return; }
    is_sure = is_sure && item.column->per->is_sure;
    product.derived.push_back(std::make_shared<Column>(calculated(count, '*', *item.column)));
    item.column = product.derived.back().get();
  };
  for (Query& query : product.queries) {
    const auto sorted = std::ranges::find(query.items, query.order);
    std::ranges::for_each(query.items, multiply);
    if (sorted != query.items.end()) {
      query.order = *sorted;
    } else if (query.order) {
      multiply(*query.order);
    }
  }
  if (product.queries == it.formula.queries) { return {}; }
  Outcome outcome = outcome_of(product, it.sheet);
  if (difference_of(it.outcome, outcome).empty()) { return {}; }
  if (is_sure) { return {.formula = product}; }
  return {.rival = {{.formula = product, .outcome = std::move(outcome)}}};
}

Verdict rows_for_names(const Case& it) {
  const Query& query = it.formula.queries[0];
  if (!it.formula.is_one_query() || query.items.size() != 1 || query.items[0].function != Count ||
      !query.groups.empty()) {
    return {};
  }
  for (const Column& column : it.sheet.columns) {
    const std::string name = document::comparable(column.name);
    if (column.kind != Column::Kind::Text || query.uses(column) ||
        !(stands_in(name, it.question.own) || has_word(words_of_key(it.question.own), name))) {
      continue;
    }
    Formula names = it.formula;
    names.queries[0].items[0] = {Distinct, &column};
    if (Outcome outcome = outcome_of(names, it.sheet); outcome.number < it.outcome.number) {
      return {.rival = {{.formula = names, .outcome = std::move(outcome)}}};
    }
  }
  return {};
}

Verdict needless_factor(const Case& it) {
  const std::vector<Item>& items = it.formula.queries[0].items;
  if (items.empty() || items.back().function != Sum || !items.back().column->sql.empty()) {
    return {};
  }
  for (const Column& whole : it.sheet.columns) {
    for (const Column& count : it.sheet.columns) {
      if (&whole != &count && whole.kind == Column::Kind::Number && count.kind == whole.kind &&
          joins(*items.back().column, whole, '*', count) && grows_with(whole, count) &&
          !is_named_in(it.question.own, count.name.text())) {
        return {.doubts = {say("table_name_guessed", count.name)}};
      }
    }
  }
  return {};
}

}  // namespace murmur::table
