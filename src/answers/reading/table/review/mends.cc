// The rules that put another query in the place of the model's.
#include <algorithm>
#include <cmath>

#include "answers/language/words.h"
#include "answers/reading/table/review/rules.h"

namespace murmur::table {
namespace {

/// Returns the formula after a change to each of its queries.
Verdict with_queries(const Case& it, const auto& change) {
  Verdict made{.formula = it.formula};
  for (Query& query : made.formula.queries) { change(query); }
  for (Condition* const condition : conditions_in(made.formula.queries)) {
    for (Query& inner : condition->inner) { change(inner); }
  }
  return made;
}

std::ptrdiff_t texts_with(const Condition& condition) {
  return std::ranges::count(texts_that_fit(condition), true);
}

Condition containing(const Column* column, std::string_view word) {
  return {column, Condition::Test::Like, "%" + std::string(word) + "%"};
}

bool is_word_of_cell(const std::string& key, const Column& column) {
  return std::ranges::any_of(column.keys, [&](const auto& it) { return stands_in(key, it); });
}

/// Returns the formula after a change to each condition that selects rows by a text.
Verdict with_selections(const Case& it, const auto& change) {
  Verdict made{.formula = it.formula};
  for (Condition* const one : conditions_in(made.formula.queries)) {
    const bool selects = one->test == Condition::Test::Is || one->test == Condition::Test::Like;
    if (selects && one->column->kind == Column::Kind::Text && !one->key().empty()) { change(*one); }
  }
  return made;
}

/// Dates each step of a meter by the middle of its period. So a month is whole, whether it is read
/// on its last day or on the next.
void date_by_periods(Query& query, const Sheet& sheet) {
  const Meter* meter = nullptr;
  if (query.order) { meter = query.order->column->meter.get(); }
  for (const Item item : query.items) {
    meter = item.column->meter ? item.column->meter.get() : meter;
  }
  if (meter == nullptr) { return; }
  const auto move = [&](const Column*& column) {  // to its namesake after the steps
    const auto found = std::ranges::find(sheet.columns.begin() + static_cast<int>(meter->use),
                                         sheet.columns.end(), column->sql, &Column::sql);
    if (found != sheet.columns.end() && found->origin == meter->time) { column = &*found; }
  };
  for (Item& item : query.items) { move(item.column); }
  if (query.order) { move(query.order->column); }
  std::ranges::for_each(query.groups, move);
  for (std::vector<Condition>& list : query.where) {
    for (Condition& it : list) { move(it.column); }
  }
}

}  // namespace

Verdict skip_copies(const Case& it) {
  const bool has_copies = std::ranges::any_of(it.sheet.rows, &Sheet::Row::is_copy);
  return with_queries(it, [&](Query& query) { query.skips_copies = has_copies; });
}

Verdict skip_failed(const Case& it) {
  return with_queries(it, [&](Query& query) {
    for (const Column& column : it.sheet.columns) {
      const auto asks = [&](const Query& other) { return other.uses(column); };
      if (!column.failed.empty() && !query.items.empty() && !asks(query) &&
          std::ranges::none_of(it.formula.queries, asks)) {
        query.skips_failed.push_back(&column);
      }
    }
  });
}

Verdict keep_ties(const Case& it) {
  return with_queries(it, [](Query& query) { query.keeps_ties = query.order && query.limit > 0; });
}

Verdict move_value(const Case& it) {
  return with_selections(it, [&](Condition& one) {
    const auto named = std::ranges::find(it.question.mentions, one.key(), &Question::Mention::key);
    if (named == it.question.mentions.end() || texts_with(one) > 0) { return; }
    if (!is_word_of_cell(one.key(), *one.column) || named->column->sql == R"("group")") {
      one.column = named->column;
    }
  });
}

Verdict widen_to_word(const Case& it) {
  const std::vector<double> asked = plain_numbers_in(it.question.text);
  return with_selections(it, [&](Condition& one) {
    const std::string key = one.key();
    if (texts_with(one) == 0 && is_word_of_cell(key, *one.column)) {
      one = containing(one.column, one.text());
    }
    std::vector<Condition> wider;
    for (const Question::Part& part : it.question.parts) {
      if (part.column != one.column ||
          !has_word(words_of_key(key), document::comparable(part.word))) {
        continue;
      }
      wider.push_back(containing(part.column, part.word));
    }
    // A pattern such as 'A%' is the model's own, and "invoice 17" singles out one cell.
    const bool is_pattern =
        one.test == Condition::Test::Like && one.value != "%" + one.text() + "%";
    const std::vector<double> own = plain_numbers_in(key);
    if (wider.empty() || is_pattern || std::ranges::find_first_of(own, asked) != own.end()) {
      return;
    }
    one = std::ranges::max(one, std::ranges::min(wider, {}, texts_with), {}, texts_with);
  });
}

Verdict split_value(const Case& it) {
  std::vector<Sentence> notes;
  Verdict made = with_selections(it, [&](Condition& one) {
    const std::string value = one.text();
    std::vector<std::string_view> words = words_of_key(value);
    const auto is_own = [&](std::string_view word) { return !is_named_in(it.question.key, word); };
    const auto asked = std::stable_partition(words.begin(), words.end(), is_own);
    if (texts_with(one) == 0 && asked != words.end() && asked - words.begin() == 1 &&
        words[0].size() > 2 && is_word_of_cell(document::comparable(words[0]), *one.column)) {
      one = containing(one.column, words[0]);
      notes.push_back(say("table_word_ignored", *asked));
    }
  });
  return {.notes = notes, .formula = made.formula};
}

Verdict keep_whole_words(const Case& it) {
  constexpr std::size_t kNamedMax = 3;
  std::vector<Sentence> longer;
  std::vector<Sentence> guessed;
  Verdict made = with_selections(it, [&](Condition& one) {
    if (one != containing(one.column, one.text()) ||
        one.text().find_first_of("%_") != one.value.npos) {
      return;
    }
    Condition word = one;
    word.is_word = true;
    const std::vector<bool> loose = texts_that_fit(one);
    std::vector<bool> is_known = texts_that_fit(word);
    // If no cell has the whole word, the model wants a part of one, such as a stem.
    const bool is_part = std::ranges::count(is_known, true) == 0;
    if (is_part && !stands_in(one.key(), it.question.key)) { return; }
    for (const std::uint32_t row : it.outcome.rows) {
      const auto text = one.column->cells[row];
      if (!loose[text] || is_known[text]) { continue; }
      is_known[text] = true;
      const std::string cell = one.column->line(row);
      if (is_part && guessed.size() < kNamedMax) {
        guessed.push_back(say("table_name_guessed", cell));
      }
      if (!is_part && longer.size() < kNamedMax) { longer.emplace_back("“" + cell + "”"); }
    }
    if (!is_part && loose != texts_that_fit(word)) { one = word; }
  });
  made.notes = std::move(guessed);
  if (longer.empty()) { return made; }
  const auto with_them = difference_of(outcome_of(made.formula, it.sheet), it.outcome);
  if (!with_them.empty()) { made.notes.push_back(say("table_longer_words", longer, with_them)); }
  return made;
}

Verdict undo_own_refunds(const Case& it) {
  const Query& first = it.formula.queries[0];
  const Column* const spending = it.sheet.spending();
  const auto is_alike = [&](const Query& query) {
    return query.where == first.where && query.items.size() == 1 &&
           (query.items[0].function == Item::Function::Count ||
            (query.items[0].function == Item::Function::Sum &&
             query.items[0].column->origin == spending->origin));
  };
  // Income less spending has the other sign, and a factor belongs to another calculation.
  if (spending == nullptr || !it.formula.steps.ends_with('-') || !it.formula.numbers.empty() ||
      !it.formula.factors.empty() || !std::ranges::all_of(it.formula.queries, is_alike) ||
      first.items[0].counts() ||
      (first.items[0].column->is_spending && first.items[0].column != spending)) {
    return {};
  }
  Formula plain{.steps = "q", .queries = {first}, .derived = it.formula.derived};
  plain.queries[0].items[0].column = spending;
  const Verdict tried =
      subtract_refunds({it.question, it.sheet, it.comment, plain, outcome_of(plain, it.sheet)});
  return {.formula = tried.formula.queries.empty() ? Formula() : plain};
}

Verdict use_meter_steps(const Case& it) {
  using enum Item::Function;
  Verdict made{.formula = it.formula};
  std::string& steps = made.formula.steps;
  auto query = made.formula.queries.begin();
  for (std::size_t at = steps.find('q'); at != steps.npos; at = steps.find('q', at + 1), ++query) {
    const Column* const read = query->items.empty() ? nullptr : query->items[0].column;
    const bool names_days = std::ranges::any_of(query->where, [](const auto& list) {
      return list.size() > 1 && list[0].column->kind == Column::Kind::Day;
    });
    if (read != nullptr && read->use && !names_days && steps.substr(at, 3) == "qq-" &&
        query[0].where == query[1].where && query[0].items == std::vector{Item{Most, read}} &&
        query[1].items == std::vector{Item{Least, read}}) {
      query = made.formula.queries.erase(query);
      query->items = {{Sum, &it.sheet.columns[*read->use]}};
      steps.erase(at + 1, 2);
    }
    const auto sum_steps = [&](Item& item) {
      if (item.function == Sum && item.column->is_meter) {
        item.column = &it.sheet.columns[*item.column->use];
      }
    };
    std::ranges::for_each(query->items, sum_steps);
    if (query->order) { sum_steps(*query->order); }
    date_by_periods(*query, it.sheet);
  }
  return made;
}

Verdict take_last_balance(const Case& it) {
  const auto says = [&](std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words,
                               [&](std::string_view word) { return stands_in(word, it.comment); });
  };
  return with_queries(it, [&](Query& query) {
    if (query.items.size() != 1 || !query.groups.empty() || it.sheet.dates() == nullptr) { return; }
    Item& item = query.items[0];
    const bool is_for_end = item.is_extreme() && says({"end"}) &&
                            !says({"highest", "lowest", "max", "min", "maximum", "minimum"});
    const int order = is_for_end || !item.is_measure() ? balance_order(*item.column, it.sheet) : 0;
    if (order == 0) { return; }
    item.function = Item::Function::None;
    if ((it.question.cues.calculates || is_for_end) && !query.order &&
        !says({"start", "beginning", "opening", "first"}) &&
        outcome_of(query, it.sheet).line_count > 1) {
      query.order = {.column = it.sheet.dates()};
      for (const std::vector<Condition>& list : query.where) {  // there may be two dates
        const Column& tested = it.sheet.origin_of(*list[0].column);
        if (tested.kind == Column::Kind::Day) { query.order->column = &tested; }
      }
      query.descends = true;
      query.limit = 1;
    }
    if (query.order && query.order->column->kind == Column::Kind::Day) { query.row_order = order; }
  });
}

Verdict part_currencies(const Case& it) {
  const Column* const unit = it.outcome.mixed_unit;
  Verdict made{.formula = it.formula};
  if (Query& query = made.formula.queries[0];
      unit != nullptr && !query.order && std::ranges::count(query.groups, unit) == 0) {
    query.groups.push_back(unit);
    query.items.push_back({.column = unit});
  }
  return made;
}

Verdict subtract_refunds(const Case& it) {
  Query back = it.formula.queries[0];
  if (back.items.empty() || back.items.back() != Item{Item::Function::Sum, it.sheet.spending()}) {
    return {};
  }
  const Column& amount = it.sheet.origin_of(*it.sheet.spending());
  constexpr std::size_t kKindsMax = 4;  // with the empty cell
  const bool names_payee = std::ranges::any_of(back.where, [&](const std::vector<Condition>& list) {
    const Column& column = *list[0].column;
    return column.keys.size() > kKindsMax && column.values.empty() && column.failed.empty() &&
           list[0].test != Condition::Test::IsNot;
  });
  // A model adds the kind or the state of payments by itself, and refunds have their own.
  for (std::vector<Condition>& list : back.where) {
    const Column& column = *list[0].column;
    if (!names_payee || !column.values.empty() || list[0].test != Condition::Test::Is ||
        (column.keys.size() > kKindsMax && column.failed.empty())) {
      continue;
    }
    std::vector<bool> is_paid(column.texts.size());
    for (std::size_t row = 0; row < column.cells.size(); ++row) {
      if (amount.value(row) < 0) { is_paid[column.cells[row]] = true; }
    }
    for (std::size_t text = 1; text < column.keys.size(); ++text) {
      if (!is_paid[text] && !column.failed.contains(column.keys[text])) {
        list.push_back({&column, Condition::Test::Is, std::string(column.texts[text])});
      }
    }
  }
  back.items = {{Item::Function::Sum, &amount}};
  back.groups = {};
  back.order = {};
  back.where.push_back({{&amount, Condition::Test::Above, "0"}});
  const double paid = it.formula.is_one_query() ? it.outcome.number : kUnread;
  const double got = outcome_of(back, it.sheet).number;
  const auto shown = [&](double value) { return amount.shown(value, amount.style.decimals); };
  if (std::isnan(got)) { return {}; }
  if (!names_payee || !(got <= paid)) { return {.notes = {say("table_income_apart", shown(got))}}; }
  Verdict made{.notes = {say("table_refunds", shown(paid), shown(got))}, .formula = it.formula};
  made.formula.queries.push_back(std::move(back));
  made.formula.steps = "qq-";
  return made;
}

}  // namespace murmur::table
