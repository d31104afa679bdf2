#include "answers/reading/table/sense.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "answers/language/words.h"
#include "answers/reading/table/outcome.h"
#include "answers/reading/table/sides.h"
#include "answers/votes/vocabulary.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

/// An operation, those that a model confuses with it, and the words that ask for it. An operation
/// is a letter of operations_in(). A space stands for the edge of a word.
struct OperationWords {
  std::string_view fitting;
  std::string_view confused;
  std::string_view sql;
  std::string_view words;
};

// clang-format off
constexpr auto kOperationWords = std::to_array<OperationWords>({
    {"M", "SALH", "MEDIAN()", "median|médian|mediaan|медиан|中位|中央値"},
    {"AM/", "SLH", "AVG()", "average| the mean |durchschnitt|im schnitt|mittelwert| moyen|promedio"
        "|média |gemiddeld|средн|平均"},
    {"/", "SC", "a division", "percent|what share|prozent|anteil|pourcent|porcent|процент|百分"},
    {"-", "", "a subtraction", " than | als |difference|unterschied|比|相差"},
    {"<", ">", "<", "less than|fewer than|cheaper than| under | below | before |weniger als| unter "
        "|moins de|menos de|meno di|minder dan|меньше|少于|低于|小于"},
    {">", "<", ">", "more than| over | above | after |mehr als| über |plus de|más de|mais de"
        "|più di|meer dan|больше|多于|高于|大于|超过"},
    {"!-", "=", "<>", " except|excluding|apart from|other than| ausser |abgesehen| sauf "
        "| without | ohne |exceto|tranne|behalve|кроме|除了|以外"},
    {"L", "H", "MIN() or ASC", "lowest|smallest|cheapest|fewest|niedrigst|kleinst|billigst"
        "|am wenigsten|最低|最少|最小|最便宜"},
    {"H", "L", "MAX() or DESC", "highest|largest|biggest|most expensive|höchste |grösst|teuerst"
        "|am meisten|最高|最多|最大|最贵"},
});
// clang-format on

std::string operations_in(const Formula& formula, const Sheet& sheet) {
  // With negative amounts, "more" and "highest" may go either way.
  const auto has_sides = [&](std::size_t column) {
    return !sheet.columns[column].is_spending &&
           std::ranges::any_of(sheet.columns[column].values, [](double it) { return it < 0; });
  };
  std::string letters = formula.steps;
  for (const Query& query : formula.queries) {
    for (const Item item : query.items) {
      letters += std::string_view(has_sides(item.column) ? " CCSAM  " : " CCSAMLH")
                     .at(static_cast<std::size_t>(item.function));
    }
    if (query.order && !has_sides(query.order->column)) { letters += query.descends ? 'H' : 'L'; }
    for (const std::vector<Condition>& list : query.where) {
      if (!list[0].source.empty()) { letters += "AM"; }
      // A list of the others, an empty cell or a "no" may leave something out too.
      if (list.size() > 1 || list[0].value.empty() ||
          moa::as_yes_or_no(document::comparable(list[0].value))) {
        letters += '!';
      }
      if (!has_sides(list[0].column)) {
        letters += std::string_view("=!<<>>=").at(static_cast<std::size_t>(list[0].test));
      }
    }
  }
  return letters;
}

/// Returns whether no value can meet both conditions, where `low` is the lower bound.
bool exclude_each_other(const Condition& low, const Condition& high, const Sheet& sheet) {
  using enum Condition::Test;
  if (low.column != high.column) { return false; }
  const bool are_equal = document::comparable(low.value) == document::comparable(high.value);
  if (low.test == Is && high.test == (are_equal ? IsNot : Is)) { return true; }
  const bool are_bounds = sheet.columns[low.column].kind != Column::Kind::Text &&
                          (low.test == Is || low.test == Above || low.test == AtLeast) &&
                          (high.test == Is || high.test == Below || high.test == AtMost);
  return are_bounds &&
         (are_equal ? low.test == Above || high.test == Below : low.number > high.number);
}

std::set<std::size_t> columns_tested(const Query& query) {
  std::set<std::size_t> columns;
  for (const std::vector<Condition>& list : query.where) { columns.insert(list[0].column); }
  return columns;
}

}  // namespace

std::string nonsense_in(const Formula& formula, const Sheet& sheet) {
  for (const Query& query : formula.queries) {
    for (const Item it : query.items) {
      const Column& column = sheet.columns[it.column];
      if (it.function == Item::Function::Sum && balance_order(column, sheet) != 0 &&
          outcome_of({"q", {query}}, sheet).rows.size() > 1) {
        return column.sql + " is a running balance. Take it without SUM, or sum another column.";
      }
    }
    for (const std::vector<Condition>& low : query.where) {
      if (std::ranges::any_of(query.where, [&](const std::vector<Condition>& high) {
            return low.size() + high.size() == 2 && exclude_each_other(low[0], high[0], sheet);
          })) {
        return "To compare two, use IN and GROUP BY, or subtract two queries.";
      }
    }
  }
  if (formula.queries.size() != 2) { return {}; }
  const Query& one = formula.queries[0];
  const Query& other = formula.queries[1];
  const auto rows_of = [&](const Query& it) {
    std::vector<std::uint32_t> rows = outcome_of({"q", {it}}, sheet).rows;
    std::ranges::sort(rows);
    return rows;
  };
  const std::vector<std::uint32_t> rows = rows_of(one);
  const std::vector<std::uint32_t> others = rows_of(other);
  if (one.items.empty() || other.items.empty() || rows.empty()) { return {}; }
  const bool is_whole_by_part =
      one.items == other.items && rows != others && std::ranges::includes(rows, others);
  if (formula.numbers == std::vector{100.0} &&
      (is_whole_by_part || other.items[0].function == Item::Function::Distinct)) {
    return "A share is the part divided by the whole.";
  }
  if (rows != others) { return {}; }
  const auto is_sum = [](const Query& it) { return it.items[0].function == Item::Function::Sum; };
  if (formula.steps == "qq*" && is_sum(one) && is_sum(other) && rows.size() > 1) {
    return "Multiply within SUM().";
  }
  // A part may truly be the whole, but not because both have the same conditions.
  const bool is_same_value = one.items == other.items ||
                             (rows.size() == 1 && one.items[0].column == other.items[0].column);
  const bool compares =
      formula.steps.find('+') == std::string::npos && !formula.steps.ends_with("*-");
  return compares && is_same_value && columns_tested(one) == columns_tested(other)
             ? "The two parts of the calculation need different rows."
             : "";
}

bool uses_month(const Query& query, unsigned month, const std::set<unsigned>& named,
                const Sheet& sheet) {
  return std::ranges::any_of(query.where, [&](const std::vector<Condition>& list) {
    return std::ranges::any_of(list, [&](const Condition& it) {
      const Column& column = sheet.columns[it.column];
      const bool is_date = column.kind == Column::Kind::Day;
      if (!is_date && !column.sql.starts_with("MONTH")) { return false; }
      const auto its = static_cast<unsigned>(
          std::abs(is_date ? std::fmod(it.number / 100, 100) : std::fmod(it.number, 100)));
      const bool is_beside = (its % 12) + 1 == month || (month % 12) + 1 == its;
      return its == month || (is_beside && !named.contains(its) && it.test != Condition::Test::Is &&
                              it.test != Condition::Test::IsNot);
    });
  });
}

const Condition* with_unnamed_year(const Query& query, const std::vector<double>& named,
                                   const Sheet& sheet) {
  for (const std::vector<Condition>& list : query.where) {
    for (const Condition& condition : list) {
      const Column& column = sheet.columns[condition.column];
      const double year = std::floor(condition.number / 10000);
      // A range may end on the first day of the next year.
      const auto is_near = [year](double it) { return std::abs(it - year) <= 1; };
      if (column.kind != Column::Kind::Day || year == 0 || !condition.source.empty() ||
          std::ranges::any_of(named, is_near)) {
        continue;
      }
      if (std::ranges::any_of(column.values, [year](double it) {
            return !std::isnan(it) && std::floor(it / 10000) != year;
          })) {
        return &condition;
      }
    }
  }
  return nullptr;
}

void widen_to_month(Query& query, unsigned month, const Sheet& sheet) {
  const auto is_day = [&](const std::vector<Condition>& it) {
    return sheet.columns[it[0].column].kind == Column::Kind::Day && it.size() == 1 &&
           it[0].source.empty() && static_cast<Date>(it[0].number) / 100 % 100 == month;
  };
  const auto found = std::ranges::find_if(query.where, is_day);
  if (found == query.where.end()) { return; }
  const Condition from = found->front();
  const auto first = static_cast<Date>(from.number);
  const double last = std::find_if(query.where.rbegin(), query.where.rend(), is_day)->at(0).number;
  const bool is_one_day = from.test == Condition::Test::Is && query.measures();
  if (first % 100 != 1 || (!is_one_day && last < first + 27)) { return; }
  const Date next = first + (month == 12 ? 8900 : 100);
  std::erase_if(query.where, is_day);
  query.where.push_back({{from.column, Condition::Test::AtLeast, from.value, from.number}});
  query.where.push_back({{from.column, Condition::Test::Below, iso_date(next), 1.0 * next}});
}

std::string misnomer_in(std::string_view text, const Formula& formula, const Sheet& sheet) {
  using enum Item::Function;
  const std::string used = operations_in(formula, sheet);
  const bool is_mean = names_operation(text, 'A');
  if ((!is_mean && !names_operation(text, '/')) || used.find('-') != used.npos) { return {}; }
  const Query& first = formula.queries[0];
  const Outcome outcome = outcome_of(formula, sheet);
  if (!first.measures() || outcome.lines.size() != 1) { return {}; }
  if (!is_mean) {
    const Query& whole = formula.queries.back();
    const auto rows = [&](const Query& it) { return outcome_of({"q", {it}}, sheet).rows.size(); };
    const bool are_nested =
        (rows(first) == outcome.rows.size()) != (rows(whole) == outcome.rows.size());
    return are_nested && used.find('/') != used.npos &&
                   std::abs(value_of(first, sheet) / value_of(whole, sheet)) > 1
               ? "A share is the part divided by the whole."
               : "";
  }
  // A rate such as "a month" may lie anywhere. The word may also belong to a name or a condition.
  const Item item = first.items.back();
  const std::string words = document::comparable(in_words(formula, sheet));
  const bool is_plain = item.function == Sum ? used.find_first_of("/A") == used.npos
                                             : item.function == Mean && used.find('*') == used.npos;
  if (!is_plain || names_operation(words, 'A')) { return {}; }
  std::vector<double> cells;
  for (const Query& query : formula.queries) {
    for (const Item::Function it : {Least, Most}) {
      const std::size_t column =
          query.items.back().function == item.function ? query.items.back().column : item.column;
      cells.push_back(value_of({{{it, column}}, query.where}, sheet));
    }
  }
  const auto [least, most] = std::ranges::minmax(cells);
  const double value = number_or(outcome.lines[0].back().plain, least);
  return value < least - 0.01 || value > most + 0.01 ? "A mean needs AVG() alone." : "";
}

std::string likely_slip(std::string_view comment, const Verdict& verdict, Cues cues,
                        const Sheet& sheet) {
  const auto nets = [](auto& it) {
    return it.coded() && it.coded()->wording->code == "table_both_signs";
  };
  if ((cues.spending || stands_in("income", comment)) &&
      std::ranges::any_of(sheet.columns, &Column::is_spending) &&
      std::ranges::any_of(verdict.outcome.notes, nets)) {
    return R"(Use the column "spending" or "income".)";
  }
  if (!verdict.outcome.is_extreme) { return verdict.advice; }
  const Item item = verdict.formula.queries[0].items[0];
  const Column& column = sheet.columns[item.column];
  if (column.kind == Column::Kind::Day && item.function == Item::Function::Least &&
      stands_in("last", comment) && !stands_in("first", comment)) {
    return "The last time needs MAX().";
  }
  return verdict.advice;
}

bool names_operation(std::string_view question, char sign) {
  const std::string text = " " + std::string(question) + " ";
  const auto* const it =
      std::ranges::find(kOperationWords, sign, [](const auto& one) { return one.fitting[0]; });
  for (std::string_view words = it->words; !words.empty();) {
    if (text.find(take_before(words, "|")) != text.npos) { return true; }
  }
  return false;
}

IgnoredWord word_ignored(std::string_view question, const Formula& formula, const Sheet& sheet) {
  if (moa::has_denial(question)) { return {}; }  // "not more than"
  const std::string text = " " + std::string(question) + " ";
  const std::string used = operations_in(formula, sheet);
  // The word may belong to the name of a column, or to a value.
  const std::string own = " " + document::comparable(in_words(formula, sheet)) + " ";
  std::string asked;
  std::vector<std::pair<const OperationWords*, std::string_view>> found;
  for (const OperationWords& it : kOperationWords) {
    for (std::string_view words = it.words; !words.empty();) {
      const std::string_view word = take_before(words, "|");
      if (text.find(word) == text.npos) { continue; }
      asked += it.fitting;
      if (own.find(word) == own.npos) { found.emplace_back(&it, word); }
    }
  }
  for (const auto& [it, word] : found) {
    const bool is_replaced = std::ranges::any_of(it->confused, [&](char letter) {
      return used.find(letter) != used.npos && asked.find(letter) == asked.npos;
    });
    if (is_replaced && used.find_first_of(it->fitting) == used.npos) {
      return {std::string(trimmed(word)), it->sql};
    }
  }
  return {};
}

}  // namespace murmur::table
