// The rules that hold a query against the names and numbers of its question.
#include "answers/language/words.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "answers/language/focus.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/reading/table/review/rules.h"
#include "answers/votes/number_words.h"
#include "answers/votes/vocabulary.h"

namespace murmur::table {
namespace {

/// Returns the ways in which a question may give a factor: 1.19 and 0.19 may both be 19 percent.
std::array<double, 3> forms_of(double factor) {
  return {std::abs(factor), 100 * std::abs(factor), 100 * std::abs(factor - 1)};
}

std::vector<double> factors_in(const Formula& formula) {
  std::vector<double> all = formula.numbers;
  all.insert(all.end(), formula.factors.begin(), formula.factors.end());
  return all;
}

/// "5" may be followed by a word for thousands or millions.
bool may_stand_for(double written, double meant) {
  return std::ranges::any_of(std::array{1.0, 1e3, 1e4, 1e6, 1e8, 1e9}, [&](double factor) {
    return std::abs((written * factor) - std::abs(meant)) < 1e-6;
  });
}

/// Returns whether a condition has this month, or ends a range just beside it in a month that is
/// not `named` itself.
bool uses_month(const Formula& formula, unsigned month, const std::set<unsigned>& named) {
  return std::ranges::any_of(conditions_in(formula.queries), [&](const Condition* it) {
    const bool is_date = it->column->kind == Column::Kind::Day;
    if (!is_date && !it->column->sql.starts_with("MONTH")) { return false; }
    const auto its =
        static_cast<unsigned>(std::abs(std::fmod(it->number / (is_date ? 100 : 1), 100)));
    const bool is_beside = (its % 12) + 1 == month || (month % 12) + 1 == its;
    return its == month || (is_beside && !named.contains(its) && it->test != Condition::Test::Is &&
                            it->test != Condition::Test::IsNot);
  });
}

/// Returns whether the question gives a reason for a condition. `words` are those that count.
bool is_asked_for(const Condition& condition, std::string_view words, const Case& it) {
  const Question& question = it.question;
  const Column& column = *condition.column;
  const std::string key = condition.key();
  const std::vector<double> numbers = plain_numbers_in(question.meant);
  const bool skips_failed =
      !column.failed.empty() &&
      column.failed.contains(key) == (condition.test == Condition::Test::IsNot);
  // One of several kinds of spending is not all of it.
  const auto takes_debit = [&](const std::string& debit) {
    return std::ranges::any_of(conditions_in(it.formula.queries), [&](const Condition* one) {
      return one->column == &column && one->key() == debit;
    });
  };
  const bool takes_debits = question.cues.spending && column.debits.contains(key) &&
                            std::ranges::all_of(column.debits, takes_debit);
  if (key.empty() || skips_failed || takes_debits) { return true; }
  // People have many words for "yes" or for an empty cell, but "Who has paid?" is not "no".
  if (const auto state = moa::as_yes_or_no(key)) {
    return state != "no" || condition.test != Condition::Test::Is ||
           !stands_in(document::comparable(column.name), question.own) ||
           moa::has_denial(question.own) || question.own.find("n't") != std::string::npos;
  }
  if (it.sheet.origin_of(column).kind == Column::Kind::Day || column.sql.starts_with("MONTH")) {
    return !numbers.empty() || !month_in(question.meant).empty();
  }
  if (column.kind == Column::Kind::Number) {
    return condition.number == 0 || std::ranges::any_of(numbers, [&](double one) {
             return may_stand_for(one, condition.number);
           });
  }
  return is_named_in(words, key) ||
         (column.keys.size() == 3 && is_named_in(question.meant, column.name));
}

/// Returns the cells of the question that the query lacks. `used` has a value in each line.
std::vector<Question::Mention> unused_cells(const Case& it, const std::string& used,
                                            const std::string& names) {
  std::vector<Question::Mention> unused;
  const Query& last = it.formula.queries.back();
  const Rows rows = it.formula.is_one_query() ? it.outcome.rows : outcome_of(last, it.sheet).rows;
  for (const Question::Mention& mention : it.question.mentions) {
    const std::string& key = mention.key();
    // It may be a part of a longer value that the question names, or of a column's name.
    const bool is_used =
        used.find("\n" + key + "\n") != used.npos || stands_in(key, names) ||
        std::ranges::any_of(conditions_in(it.formula.queries), [&](const Condition* one) {
          return one->key().find(key) != key.npos && stands_in(one->key(), it.question.key);
        });
    // A comparison of groups has all their names, and a month's name may be used by its number.
    const unsigned month = document::month_named(key);
    const bool is_implied =
        (last.limit == 0 && std::ranges::count(last.groups, mention.column) > 0) ||
        (month > 0 && uses_month(it.formula, month, {})) ||
        (!rows.empty() && !last.order && std::ranges::all_of(rows, [&](auto row) {
          return mention.column->cells[row] == mention.text;
        }));
    if (mention.is_required && !is_used && !is_implied) { unused.push_back(mention); }
  }
  return unused;
}

/// Returns whether a query has a condition on a column, or on another form of it.
bool tests(const Case& it, const Column& column) {
  return std::ranges::any_of(conditions_in(it.formula.queries), [&](const Condition* one) {
    return &it.sheet.origin_of(*one->column) == &it.sheet.origin_of(column);
  });
}

/// Returns whether "in total" may only by chance have the name of the payee TOTAL: the question
/// spells it differently, it is one name among many, and the query has no other in its place.
bool may_be_chance(const Question::Mention& mention, const Case& it) {
  constexpr std::size_t kRowsForOne = 12;
  constexpr std::size_t kKindsMax = 30;
  const Column& column = *mention.column;
  const auto rows = static_cast<std::size_t>(std::ranges::count(column.cells, mention.text));
  const bool is_rare =
      kRowsForOne * rows < column.cells.size() && (rows <= 2 || column.keys.size() > kKindsMax);
  const auto is_rival = [&](const Condition* one) {
    return one->column == &column && !is_named_in(it.question.own, one->key());
  };
  return !it.question.text.contains(column.texts[mention.text]) &&
         words_of_key(mention.key()).size() == 1 &&
         (is_rare || stands_in(mention.key(), "max min sum avg")) &&
         std::ranges::none_of(conditions_in(it.formula.queries), is_rival);
}

/// Returns a month of the question that the query lacks, or an empty text.
std::string_view unused_month(const Case& it, const std::string& used) {
  const std::string& text = it.question.text;
  std::set<unsigned> months;
  for (const std::string_view word : words_of_key(it.question.meant)) {
    months.insert(document::month_named(word));
  }
  for (const document::Span span : document::words_in(text)) {
    const std::string_view word = span.in(text);
    const bool is_clear = word.size() > 4 || (span.begin > 0 && word[0] >= 'A' && word[0] <= 'Z');
    if (is_clear && document::month_named(word, document::language_of(text)) > 0 &&
        !uses_month(it.formula, document::month_named(word), months) &&
        !stands_in(document::comparable(word), used)) {
      return word;
    }
  }
  return {};
}

/// A year that no column could have is likely what the whole table is about.
bool is_year_of_table(double number, const Sheet& sheet) {
  const auto is_year = [](double it) { return it > 1800 && it < 2100 && it == std::floor(it); };
  return is_year(number) && std::ranges::none_of(sheet.columns, [&](const Column& it) {
           return it.kind == Column::Kind::Number &&
                  (is_money(it.style) || std::ranges::any_of(it.values, is_year));
         });
}

}  // namespace

Verdict unknown_value(const Case& it) {
  for (const Condition* const one : conditions_in(it.formula.queries)) {
    const Column& column = *one->column;
    if (column.kind != Column::Kind::Text || one->value.empty()) { continue; }
    // If every row says yes, then none says no.
    const auto state = moa::as_yes_or_no(one->key());
    const auto usual = moa::as_yes_or_no(column.keys.back());
    const bool is_opposite = state && usual && state != usual && column.keys.size() == 2 &&
                             std::ranges::count(column.cells, 0U) == 0;
    const Condition equal{
        &column, one->test == Condition::Test::Like ? one->test : Condition::Test::Is, one->value};
    if (is_opposite || std::ranges::count(texts_that_fit(equal), true) > 0) { continue; }
    // A value that the question does not have is the model's own word for something.
    return {.fault = say("table_value_unknown", one->text(), column.name),
            .advice = is_named_in(it.question.key, one->key()) ? "" : column_line(column, 40),
            .is_declined = true};
  }
  return {};
}

Verdict unnamed_year(const Case& it) {
  for (const Condition* const one : conditions_in(it.formula.queries)) {
    const double year = std::floor(one->number / 10000);
    // A range may end on the first day of the next year.
    const auto is_near = [year](double named) { return std::abs(named - year) <= 1; };
    const auto is_other = [year](double day) {
      return !std::isnan(day) && std::floor(day / 10000) != year;
    };
    if (one->column->kind == Column::Kind::Day && year != 0 &&
        std::ranges::none_of(plain_numbers_in(it.question.key), is_near) &&
        std::ranges::any_of(one->column->values, is_other)) {
      return {say("table_value_unknown", one->value, one->column->name),
              "The question names no year. Use MONTH()."};
    }
  }
  return {};
}

Verdict unnamed_day(const Case& it) {
  const auto is_day = [&](const std::vector<Condition>& list) {
    const double day = std::fmod(list[0].number, 100);
    return list.size() == 1 && list[0].column->kind == Column::Kind::Day &&
           list[0].test == Condition::Test::Is && !list[0].value.empty() &&
           std::ranges::count(plain_numbers_in(it.question.key), day) == 0;
  };
  Formula month = it.formula;
  Where& where = month.queries[0].where;
  const auto found = std::ranges::find_if(where, is_day);
  if (found == where.end()) { return {}; }
  const Column* const column = found->at(0).column;
  const auto first = static_cast<Date>(found->at(0).number);
  Verdict made{.advice = "I name no day. For a month, use MONTH(" + column->sql + ")."};
  if (first % 100 != 1 || month_in(it.question.text).empty()) { return made; }
  const Date next = first + (first / 100 % 100 == 12 ? 8900 : 100);
  found->at(0).test = Condition::Test::AtLeast;
  where.push_back({{column, Condition::Test::Below, iso_date(next), 1.0 * next}});
  if (it.outcome.lines.empty()) { return {.formula = month}; }
  const std::vector<Sentence> other = difference_of(it.outcome, outcome_of(month, it.sheet));
  if (!other.empty()) { made.notes = {say("table_other_reading", other)}; }
  return made;
}

Verdict unnamed_value(const Case& it) {
  Verdict made;
  for (const Query& query : it.formula.queries) {
    Query needed{.items = query.items, .where = query.where};
    for (const std::vector<Condition>& list : query.where) {
      // A follow-up keeps or replaces a condition. It rarely adds an alternative to an earlier one.
      const bool is_new = std::ranges::any_of(list, [&](const Condition& one) {
        return one.column != list[0].column || is_named_in(it.question.own, one.key());
      });
      const auto guess = std::ranges::find_if_not(list, [&](const Condition& one) {
        return is_asked_for(one, is_new ? it.question.own : it.question.meant, it);
      });
      if (guess == list.end()) { continue; }
      Query without = needed;
      std::erase(without.where, list);
      if (const Rows rows = outcome_of(needed, it.sheet).rows;
          !rows.empty() && rows == outcome_of(without, it.sheet).rows) {
        needed = std::move(without);  // it leaves out no row
      } else {
        made.doubts.push_back(say("table_name_guessed", guess->text()));
      }
    }
  }
  return made;
}

Verdict unnamed_factor(const Case& it) {
  // Those of the calendar and of units are only doubted.
  constexpr std::array kCommon{0.25, 0.5,  2.0,  3.0,  4.0,   7.0,   12.0,
                               24.0, 30.0, 52.0, 60.0, 100.0, 365.0, 1000.0};
  const std::string& key = it.question.key;
  const std::vector<double> named =
      plain_numbers_in(key + " " + moa::spelled_number(key, {moa::Tongue::Any}).value_or(""));
  const bool has_percent =
      key.find('%') != key.npos || names_share(key) ||
      (it.formula.queries.size() > 1 && it.formula.steps.find('/') != key.npos);
  Verdict made;
  for (const double number : factors_in(it.formula)) {
    const auto is_close = [](double a, double b) { return std::abs(a - b) < 1e-9; };
    if (std::abs(number) == 1 || (number == 100 && has_percent) ||
        std::ranges::find_first_of(named, forms_of(number), is_close) != named.end()) {
      continue;
    }
    if (std::ranges::count(kCommon, number) == 0) {
      return {say("table_senseless"), "Use no number that I have not given."};
    }
    made.doubts.push_back(say("table_name_guessed", plain_number(number, 6)));
  }
  return made;
}

Verdict unused_value(const Case& it) {
  const auto lacks = [](std::string_view value) {
    return Verdict{say("table_value_unused", value),
                   "The query must also use " + std::string(value) + "."};
  };
  std::string used = "\n";
  for (const Condition* const one : conditions_in(it.formula.queries)) {
    used += one->key() + "\n";
  }
  for (const double number : factors_in(it.formula)) {
    for (const double form : forms_of(number)) { used += plain_number(form, 6) + "\n"; }
  }
  std::string names;
  for (const Column& column : it.sheet.columns) {
    names += document::comparable(column.name) + "\n";
  }
  Verdict made;
  for (const Question::Mention& mention : unused_cells(it, used, names)) {
    const Column& column = *mention.column;
    const std::string cell(column.texts[mention.text]);
    if (!may_be_chance(mention, it)) { return lacks(cell); }
    made.notes.push_back(say("table_word_unused", cell));
    if (std::ranges::any_of(it.outcome.rows,
                            [&](auto row) { return column.cells[row] == mention.text; })) {
      made.advice = "If I mean the name '" + cell + "', use WHERE " + column.sql + ".";
    }
  }
  const std::vector<double> has =
      plain_numbers_in(used + names + std::to_string(it.formula.queries.back().limit) + "\n" +
                       std::to_string(it.outcome.line_count));
  for (const double number : plain_numbers_in(document::without_places(it.question.text))) {
    if (std::ranges::any_of(has, [&](double one) { return may_stand_for(number, one); })) {
      continue;
    }
    if (!is_year_of_table(number, it.sheet)) { return lacks(plain_number(number, 6)); }
    made.doubts.push_back(say("table_word_ignored", plain_number(number, 6)));
  }
  const std::string_view month = it.sheet.dates() == nullptr ? "" : unused_month(it, used + names);
  return month.empty() ? made : lacks(month);
}

Verdict unused_word(const Case& it) {
  const std::string words = document::comparable(in_words(it.formula));
  Verdict made;
  // Such a word may stand in a cell by chance, so it is no fault to leave it out. A result that is
  // one of the cells shows by itself whether it was meant.
  for (const Question::Part& part : it.question.parts) {
    const bool matters = it.formula.queries[0].measures() || stands_in(part.word, it.question.text);
    if (!part.is_recent || !matters ||
        has_word(words_of_key(words), document::comparable(part.word)) ||
        words.find(document::comparable(part.word)) != words.npos) {
      continue;
    }
    made.doubts.push_back(say("table_word_unused", part.word));
    made.advice =
        "If I mean only some rows, use WHERE " + part.column->sql + " LIKE '%" + part.word + "%'.";
  }
  return made;
}

Verdict unused_column(const Case& it) {
  const std::string words = document::comparable(in_words(it.formula));
  const auto is_named = [&](const Column& column) {
    return column.kind == Column::Kind::Number &&
           stands_in(document::comparable(column.name), it.question.own);
  };
  // One such name alone may be an ordinary word, as in "the total of".
  const auto is_used = [&](const Column& column) {
    return is_named(column) && stands_in(document::comparable(column.name), words);
  };
  // "How many crates" asks for that column, and not for the number of rows.
  const bool counts = it.formula.is_one_query() && it.formula.queries[0].items.size() == 1 &&
                      it.formula.queries[0].items[0].function == Item::Function::Count;
  for (const Column& column : it.sheet.columns) {
    if (is_named(column) && !is_used(column) &&
        (counts || std::ranges::any_of(it.sheet.columns, is_used))) {
      return {.advice = "I also name " + column.sql + ".",
              .doubts = {say("table_word_ignored", column.name)}};
    }
  }
  return {};
}

Verdict dropped_value(const Case& it) {
  Verdict made;
  Query narrow = it.formula.queries[0];
  narrow.order = {};
  narrow.limit = 0;
  for (const auto& [word, condition] : it.question.kept) {
    if (tests(it, *condition.column) || std::ranges::count(narrow.groups, condition.column) > 0) {
      continue;
    }
    const std::size_t all = outcome_of(narrow, it.sheet).rows.size();
    narrow.where.push_back({condition});
    // Without a row in common, the new value replaces the old one, as a shop does a category.
    if (const std::size_t rows = outcome_of(narrow, it.sheet).rows.size(); rows > 0 && rows < all) {
      made.advice += (made.advice.empty() ? "As before, the query must also use " : " and ") + word;
      made.doubts.push_back(say("table_word_ignored", word));
    }
    narrow.where.pop_back();
  }
  return made;
}

Verdict longer_value(const Case& it) {
  Verdict made;
  for (const Query& query : it.formula.queries) {
    for (const std::vector<Condition>& list : query.where) {
      const Column& column = *list[0].column;
      const std::string key = list[0].key();
      if (list.size() > 1 || list[0].test != Condition::Test::Is) { continue; }
      const auto other = std::ranges::find_if(
          column.keys, [&](std::string_view one) { return one != key && stands_in(key, one); });
      if (other == column.keys.end()) { continue; }
      const std::string text(column.texts[other.index]);
      made.notes.push_back(say("table_word_unused", text));
    }
  }
  return made;
}

}  // namespace murmur::table
