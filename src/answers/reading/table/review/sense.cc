// The rules that look at the operations of a query.
#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "answers/language/words.h"
#include "answers/reading/table/review/rules.h"
#include "answers/votes/asked.h"
#include "answers/votes/vocabulary.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

/// A set of operations has a bit for each.
namespace does {
constexpr unsigned kCount = 1, kSum = 2, kMean = 4, kMedian = 8, kLeast = 16, kMost = 32,
                   kDivide = 64, kMultiply = 128, kSubtract = 256, kBelow = 512, kAbove = 1024,
                   kEqual = 2048, kExclude = 4096;
}  // namespace does

/// The words that ask for an operation. A space stands for the edge of a word.
struct OperationWords {
  unsigned fitting;
  unsigned confused;  ///< a model writes these in its place
  std::string_view sql;
  std::string_view words;
  std::string_view of_order = {};  ///< further ones, which may also mean the next row
};

// clang-format off
constexpr OperationWords kMeanWords{does::kMean | does::kMedian | does::kDivide,
    does::kSum | does::kLeast | does::kMost, "AVG()",
    "average| the mean |durchschnitt|im schnitt|mittelwert| moyen|promedio"
    "|média |gemiddeld|средн|平均"};
constexpr OperationWords kShareWords{does::kDivide, does::kSum | does::kCount, "a division",
    "percent|what share|prozent|anteil|pourcent|porcent|процент|百分"};
constexpr OperationWords kDifferenceWords{does::kSubtract, 0, "a subtraction",
    " than | als |difference|unterschied|比|相差"};
constexpr auto kOperationWords = std::to_array<OperationWords>({
    {does::kMedian, does::kSum | does::kMean | does::kLeast | does::kMost, "MEDIAN()",
        "median|médian|mediaan|медиан|中位|中央値"},
    kMeanWords, kShareWords, kDifferenceWords,
    {does::kBelow, does::kAbove, "<", "less than|fewer than|cheaper than| under |weniger als"
        "| unter |moins de|menos de|meno di|minder dan|меньше|少于|低于|小于", " below | before "},
    {does::kAbove, does::kBelow, ">", "more than| over |mehr als| über |plus de|más de|mais de"
        "|più di|meer dan|больше|多于|高于|大于|超过", " above | after "},
    {does::kExclude | does::kSubtract, does::kEqual, "<>", " except|excluding|apart from|other than"
        "| ausser |abgesehen| sauf | without | ohne |exceto|tranne|behalve|кроме|除了|以外"},
    {does::kLeast, does::kMost, "MIN() or ASC", "lowest|smallest|cheapest|fewest|niedrigst|kleinst"
        "|billigst|am wenigsten|最低|最少|最小|最便宜"},
    {does::kMost, does::kLeast, "MAX() or DESC", "highest|largest|biggest|most expensive|höchste "
        "|grösst|teuerst|am meisten|最高|最多|最大|最贵"},
});
// clang-format on

/// Returns the first of these words that a comparable() text has, or an empty text.
std::string_view first_in(std::string_view text, std::string_view words) {
  const std::string spaced = " " + std::string(text) + " ";
  while (!words.empty()) {
    if (const std::string_view word = take_before(words, "|"); spaced.find(word) != spaced.npos) {
      return word;
    }
  }
  return {};
}

bool names(std::string_view text, const OperationWords& it) {
  return !first_in(text, it.words).empty();
}

unsigned operations_in(const Formula& formula) {
  using namespace does;
  constexpr std::array kOfFunctions{0U, kCount, kCount, kSum, kMean, kMedian, kLeast, kMost};
  constexpr std::array kOfTests{kEqual, kExclude, kBelow, kBelow, kAbove, kAbove, kEqual};
  // With negative amounts, "more" and "highest" may go either way.
  const auto has_sides = [](const Column* it) { return !it->is_spending && it->has_negative(); };
  const auto if_step = [&](char sign, unsigned it) {
    return formula.steps.find(sign) == std::string::npos ? 0 : it;
  };
  unsigned all = if_step('/', kDivide) | if_step('*', kMultiply) | if_step('-', kSubtract);
  for (const Query& query : formula.queries) {
    for (const Item it : query.items) {
      if (!it.is_extreme() || !has_sides(it.column)) {
        all |= kOfFunctions.at(static_cast<std::size_t>(it.function));
      }
    }
    if (query.order && !has_sides(query.order->column)) { all |= query.descends ? kMost : kLeast; }
    for (const std::vector<Condition>& list : query.where) {
      if (!list[0].inner.empty()) { all |= kMean | kMedian; }
      // A list of the others, an empty cell or a "no" may leave something out too.
      if (list.size() > 1 || list[0].value.empty() || moa::as_yes_or_no(list[0].key())) {
        all |= kExclude;
      }
      if (!has_sides(list[0].column)) {
        all |= kOfTests.at(static_cast<std::size_t>(list[0].test));
      }
    }
  }
  return all;
}

/// Returns whether no value can meet both conditions, where `low` is the lower bound.
bool exclude_each_other(const Condition& low, const Condition& high) {
  using enum Condition::Test;
  if (low.column != high.column || !low.inner.empty() || !high.inner.empty()) { return false; }
  const bool are_equal = low.key() == high.key();
  if (low.test == Is && high.test == (are_equal ? IsNot : Is)) { return true; }
  const bool are_bounds = low.column->kind != Column::Kind::Text &&
                          (low.test == Is || low.test == Above || low.test == AtLeast) &&
                          (high.test == Is || high.test == Below || high.test == AtMost);
  return are_bounds &&
         (are_equal ? low.test == Above || high.test == Below : low.number > high.number);
}

std::set<const Column*> columns_tested(const Query& query) {
  std::set<const Column*> columns;
  for (const std::vector<Condition>& list : query.where) { columns.insert(list[0].column); }
  return columns;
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
  const auto has_order = [&](const OperationWords& one) {
    return !first_in(words, one.of_order).empty();
  };
  const auto adds_up = [](const Query& one) {
    return one.measures() && !one.items.back().is_extreme();
  };
  const auto places = [](const Condition* one) { return one->column->kind != Column::Kind::Text; };
  return std::ranges::any_of(kOperationWords, has_order) && !it.question.single_rows().empty() &&
         !it.question.cues.calculates && !it.question.cues.difference &&
         it.formula.queries.size() < 2 &&
         std::ranges::none_of(it.formula.derived,
                              [](const auto& one) { return one->origin != SIZE_MAX; }) &&
         std::ranges::none_of(it.formula.queries, adds_up) &&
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

Verdict contradiction(const Case& it) {
  for (const Query& query : it.formula.queries) {
    const auto exclude = [](const auto& low, const auto& high) {
      return low.size() + high.size() == 2 && exclude_each_other(low[0], high[0]);
    };
    if (std::ranges::find_first_of(query.where, query.where, exclude) != query.where.end()) {
      return senseless("To compare two, use IN and GROUP BY, or subtract two queries.");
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
  const auto others = rows_of(other);
  if (one.items.empty() || other.items.empty() || rows.empty()) { return {}; }
  const bool is_whole_by_part =
      one.items == other.items && rows != others && std::ranges::includes(rows, others);
  if (formula.numbers == std::vector{100.0} &&
      (is_whole_by_part || other.items[0].function == Item::Function::Distinct)) {
    return senseless("A share is the part divided by the whole.");
  }
  if (rows != others) { return {}; }
  const auto is_sum = [](const Query& query) {
    return query.items[0].function == Item::Function::Sum;
  };
  if (formula.steps == "qq*" && is_sum(one) && is_sum(other) && rows.size() > 1) {
    return senseless("Multiply within SUM().");
  }
  // A part may truly be the whole, but not because both have the same conditions.
  const bool is_same_value = one.items == other.items ||
                             (rows.size() == 1 && one.items[0].column == other.items[0].column);
  const bool compares =
      formula.steps.find('+') == std::string::npos && !formula.steps.ends_with("*-");
  return senseless(compares && is_same_value && columns_tested(one) == columns_tested(other)
                       ? "The two parts of the calculation need different rows."
                       : "");
}

Verdict no_result(const Case& it) {
  if (!it.outcome.lines.empty()) {
    const bool counts_nothing = it.outcome.rows.empty() && it.formula.queries[0].where.size() > 1;
    return counts_nothing ? Verdict{.doubts = {say("table_nothing_counted")}} : Verdict();
  }
  Verdict made = it.formula.is_one_query() ? Verdict{say("table_no_rows", in_words(it.formula))}
                                           : Verdict{with_columns("table_unfit", it.sheet),
                                                     "Each part must give one number."};
  if (!unnamed_value(it).doubts.empty()) { made.advice = "Use as few conditions as you can."; }
  return made;
}

Verdict echo(const Case& it) {
  const Item item = only_item(it.formula);
  const auto fixes = [&](const std::vector<Condition>& list) {
    return list.size() == 1 && list[0].column == item.column &&
           list[0].test == Condition::Test::Is && list[0].inner.empty();
  };
  const bool repeats =
      !item.is_measure() && std::ranges::any_of(it.formula.queries[0].where, fixes);
  return senseless(repeats ? "Select another column than " + item.column->sql + "." : "");
}

std::string misnomer_in(std::string_view text, const Formula& formula, const Outcome& outcome,
                        const Sheet& sheet) {
  using enum Item::Function;
  const unsigned used = operations_in(formula);
  const bool is_mean = names(text, kMeanWords);
  const Query& first = formula.queries[0];
  const Item item = first.items.empty() ? Item() : first.items.back();
  if (is_mean && item.column != nullptr && (used & does::kDivide) == 0 &&
      item.column->sql.empty()) {
    const auto terms = std::ranges::count(item.column->name.text(), '+') + 1;
    if (terms > (item.function == Mean && outcome.rows.size() > 1 ? 2 : 1)) {
      return "For the mean of columns, divide their SUM() by their number.";
    }
  }
  if ((!is_mean && !names_share(text)) || (used & does::kSubtract) != 0 || !first.measures() ||
      outcome.lines.size() != 1) {
    return {};
  }
  if (!is_mean) {
    const Outcome part = outcome_of(first, sheet);
    const Outcome whole = outcome_of(formula.queries.back(), sheet);
    const bool are_nested =
        (part.rows.size() == outcome.rows.size()) != (whole.rows.size() == outcome.rows.size());
    return are_nested && (used & does::kDivide) != 0 && std::abs(part.number / whole.number) > 1
               ? "A share is the part divided by the whole."
               : "";
  }
  // A rate such as "a month" may lie anywhere. The word may also belong to a name or a condition.
  const bool is_plain = item.function == Sum
                            ? (used & (does::kDivide | does::kMean)) == 0
                            : item.function == Mean && (used & does::kMultiply) == 0;
  if (!is_plain || names(document::comparable(in_words(formula)), kMeanWords)) { return {}; }
  std::vector<double> cells;
  for (const Query& query : formula.queries) {
    const Column* const column =
        query.items.back().function == item.function ? query.items.back().column : item.column;
    for (const Item::Function end : {Least, Most}) {
      cells.push_back(outcome_of(Query{{{end, column}}, query.where}, sheet).number);
    }
  }
  const auto [least, most] = std::ranges::minmax(cells);
  const double value = number_or(outcome.lines[0].back().plain, least);
  return value < least - 0.01 || value > most + 0.01 ? "A mean needs AVG() alone." : "";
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

Verdict ignored_operation(const Case& it) {
  if (moa::has_denial(it.question.own)) { return {}; }  // "not more than"
  const auto word_for = [&](const OperationWords& one) {
    const std::string_view word = first_in(it.question.own, one.words);
    return word.empty() ? first_in(it.question.own, one.of_order) : word;
  };
  const unsigned used = operations_in(it.formula);
  unsigned asked = 0;
  for (const OperationWords& one : kOperationWords) {
    asked |= word_for(one).empty() ? 0 : one.fitting;
  }
  for (const OperationWords& one : kOperationWords) {
    // The word may belong to the name of a column, or to a value.
    const std::string_view word = word_for(one);
    if (!word.empty() && (used & one.confused & ~asked) != 0 && (used & one.fitting) == 0 &&
        first_in(document::comparable(in_words(it.formula)), word).empty()) {
      return {.advice = "'" + std::string(trimmed(word)) + "' needs " + std::string(one.sql) + ".",
              .notes = {say("table_word_ignored", trimmed(word))}};
    }
  }
  return {};
}

Verdict several_numbers(const Case& it) {
  const Item item = only_item(it.formula);
  const Query& query = it.formula.queries[0];
  const bool is_bare = item.column != nullptr && !item.is_measure() &&
                       item.column->kind == Column::Kind::Number && query.groups.empty() &&
                       !query.order;
  const bool differ =
      is_bare && it.outcome.lines.front()[0].plain != it.outcome.lines.back()[0].plain;
  return {.advice = differ && it.question.cues.calculates
                        ? "Several rows fit, and I need one number."
                        : ""};
}

Verdict counted_instead(const Case& it) {
  if (only_item(it.formula).function != Item::Function::Count) { return {}; }
  for (const Column& column : it.sheet.columns) {
    const auto tests = [&](const Condition* one) {
      return &it.sheet.origin_of(*one->column) == &column;
    };
    if (column.kind == Column::Kind::Number && &it.sheet.origin_of(column) == &column &&
        std::ranges::none_of(conditions_in(it.formula.queries), tests) &&
        stands_in(document::comparable(column.name), it.question.meant)) {
      return {.advice = "Unless I mean the number of rows, use SUM(" + column.sql + ")."};
    }
  }
  return {};
}

Verdict netted_sides(const Case& it) {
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
    auto [first, last] = std::ranges::minmax(rows, {}, [&](auto row) { return time.value(row); });
    if (item.column->meter && meter.previous.contains(first)) {
      first = meter.previous.at(first);
      made.notes.push_back(say("table_use_period", time.text(first), time.text(last)));
    }
    const auto fall = std::ranges::find_if(meter.falls, [&](std::uint32_t row) {
      return time.value(row) >= time.value(first) &&
             time.value(meter.previous.at(row)) <= time.value(last);
    });
    if (fall == meter.falls.end()) { continue; }
    made.notes.push_back(say("table_meter_falls", reading.name,
                             reading.text(meter.previous.at(*fall)), reading.text(*fall),
                             time.text(*fall)));
  }
  return made;
}

/// Among dated amounts or money, a column of a few values may mark refunds or failed payments.
Verdict parts_of_sum(const Case& it) {
  Verdict made;
  for (const Query& query : it.formula.queries) {
    const auto sum = std::ranges::find(query.items, Item::Function::Sum, &Item::function);
    if (sum == query.items.end() || it.outcome.mixed_unit != nullptr ||
        (it.sheet.dates() == nullptr && !is_money(sum->column->style) &&
         sum->column->style.decimals != 2)) {
      continue;
    }
    const Rows rows = outcome_of(query, it.sheet).rows;
    for (const Column& column : it.sheet.columns) {
      if (column.keys.empty() || column.keys.size() > kFewValues + 1 || column.is_category ||
          !column.repeats() || query.uses(column)) {
        continue;
      }
      std::map<std::uint32_t, Rows> groups;  // by the first text with their key
      for (const std::uint32_t row : rows) {
        groups[static_cast<std::uint32_t>(
                   std::ranges::find(column.keys, column.keys[column.cells[row]]) -
                   column.keys.begin())]
            .push_back(row);
      }
      std::vector<Sentence> parts;
      for (const auto& [text, own] : groups) {
        const Sentence name = text == 0
                                  ? say("table_empty")
                                  : Sentence(std::string(utf8_prefix(column.line(own[0]), 60)));
        parts.push_back(say("table_compared", name, "=", value_of(*sum, own, it.sheet).shown));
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
  const std::string words = has_failed ? "" : in_words(it.formula).text();
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != text.npos;
  };
  if (misses_neighbour(it, so_far)) {
    return {.advice =
                "Find the row that I name. The next one has its rowid + 1, the one before it - 1.",
            .shape = Shape::Neighbour};
  }
  // The share may stand in the table.
  const bool wants_share = (question.cues.share || names_share(question.own)) &&
                           std::ranges::none_of(it.sheet.columns, [&](const Column& one) {
                             return has(one.sql + one.style.after, "%");
                           });
  const std::vector<Query>& queries = it.formula.queries;
  const bool is_one_measure = !has_failed && only_item(it.formula).is_measure();
  const bool are_unlike = !has_failed && queries.size() == 2 &&
                          queries[0].items[0].function != queries[1].items[0].function;
  const bool is_too_large = !has_failed && it.formula.steps == "qq/" &&
                            queries[0].items == queries[1].items && it.outcome.number > 1;
  if (wants_share && (has_failed || are_unlike || is_too_large ||
                      (is_one_measure && !has(words, " / ") && it.formula.factors.empty()))) {
    return {.advice = "Divide the part by all rows, without WHERE.", .shape = Shape::Share};
  }
  if (moa::has_alternatives(question.own)) {
    const bool misses_choice = is_one_measure && !it.outcome.is_extreme &&
                               moa::asked_by(question.text).wanted != moa::Wanted::Number;
    return {.advice = "Which of the two? Use IN and GROUP BY.",
            .shape = has_failed || misses_choice ? Shape::Choice : Shape::Any};
  }
  const bool misses_difference =
      !has(words, " - ") &&
      (question.cues.difference || (has_failed && names(question.own, kDifferenceWords)));
  return {.advice = "Subtract one query from another.",
          .shape = misses_difference ? Shape::Difference : Shape::Any};
}

}  // namespace murmur::table
