#include "answers/reading/table/run/query.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <utility>

#include "answers/language/words.h"
#include "answers/votes/plain_text.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

using Function = Item::Function;
using Test = Condition::Test;

constexpr std::size_t kTermsMax = 4;

constexpr std::size_t kConditionsMax = 400;

bool settle(Query& query);

std::size_t weight_of(const Where& where) {
  const std::array<Query, 1> one{{{{}, where}}};
  return conditions_in(one).size();
}

Column column_of_numbers(Sentence name, const Sheet& sheet) {
  return {.name = std::move(name),
          .sql = {},
          .kind = Column::Kind::Number,
          .values = {kUnread},
          .cells = std::vector<std::uint32_t>(sheet.rows.size()),
          .mark = sheet.mark,
          .origin = SIZE_MAX};
}

/// Reads a query. After a fault it takes nothing more.
class QueryParser {
 public:
  QueryParser(std::string_view text, const Sheet& sheet, Dialect dialect)
      : rest_(trimmed(text)),
        sheet_(sheet),
        dialect_(dialect) {}

  ParsedQuery parse() {
    if (!take("SELECT")) { return {.is_declined = rest_.starts_with("NONE")}; }
    const std::string_view start = rest_;
    whole_query();
    add_query();
    if (!has_ended()) {
      has_failed_ = false;
      rest_ = start;
      formula_ = {};
      query_ = {};
      costs_ = 0;
      arithmetic();
    }
    return has_ended() && !formula_.queries.empty() ? ParsedQuery{formula_} : failure_;
  }

 private:
  [[nodiscard]] bool has_ended() const { return !has_failed_ && (rest_.empty() || rest_ == ";"); }

  void require(bool fits, const Column* column) {
    if (!fits && !std::exchange(has_failed_, true) && column->origin < sheet_.columns.size()) {
      failure_.unfit = &sheet_.origin_of(*column);
    }
  }

  /// Limits the steps that take memory, time or depth.
  void pay() { has_failed_ = has_failed_ || ++costs_ > 4 * kTermsMax; }

  void add_query() {
    // Spending leaves out the rows of income, which another measure would then lack.
    const auto spending =
        std::ranges::find_if(query_.items, [](Item it) { return it.column->is_spending; });
    const auto is_other = [&](Item it) { return it.is_measure() && it.column != spending->column; };
    has_failed_ = has_failed_ || formula_.queries.size() == kTermsMax ||
                  (spending != query_.items.end() && std::ranges::any_of(query_.items, is_other)) ||
                  !settle(query_);
    formula_.queries.push_back(std::exchange(query_, {}));
    formula_.steps += 'q';
  }

  /// Reads terms and signs by Dijkstra's shunting yard. The conditions after them hold for the
  /// terms that are not queries of their own.
  void arithmetic() {
    std::vector<std::size_t> open;
    std::string signs;
    const auto close = [&](std::string_view those) {
      for (; !signs.empty() && those.find(signs.back()) != those.npos; signs.pop_back()) {
        formula_.steps += signs.back();
      }
    };
    for (std::size_t terms = 0; terms < 2 * kTermsMax; ++terms) {
      while (!rest_.starts_with("(SELECT") && take("(")) { signs += '('; }
      term(open);
      while (signs.find('(') != signs.npos && take(")")) {
        close("+-*/");
        signs.pop_back();
      }
      const char sign = terms + 1 < 2 * kTermsMax ? take_sign("+-*/") : '\0';
      close(sign == '*' || sign == '/' ? "*/" : "+-*/");
      if (sign == 0) { break; }
      signs += sign;
    }
    has_failed_ = has_failed_ || !signs.empty();
    skip_alias();
    if (take("FROM t") && take("WHERE")) {
      has_failed_ = open.empty();
      const Where where = conditions();
      for (const std::size_t index : open) {
        std::ranges::copy(where, std::back_inserter(formula_.queries[index].where));
      }
    }
  }

  void term(std::vector<std::size_t>& open) {
    if (is_at_number()) {
      formula_.numbers.push_back(number());
      formula_.steps += 'n';
      return;
    }
    if (take("(SELECT")) {
      whole_query();
      add_query();
      return expect(")");
    }
    if (take("SUM(CASE WHEN")) {
      query_.where = conditions();
      expect("THEN");
      query_.items = {take("1") ? Item{Function::Count, sheet_.columns.data()}
                                : measure(Function::Sum)};
      take("ELSE 0");
      expect("END)");
    } else {
      query_.items = {item()};
      has_failed_ = has_failed_ || !query_.measures();
    }
    open.push_back(formula_.queries.size());
    add_query();
  }

  void skip_alias() {
    if (take("AS ")) {
      rest_ = trimmed(rest_.substr(std::min(rest_.find_first_of(" ,;"), rest_.size())));
    }
  }

  [[nodiscard]] bool is_at_number() const { return rest_.find_first_of("-0123456789") == 0; }

  /// Returns 0 if none of these signs comes next.
  char take_sign(std::string_view signs) {
    for (const char& sign : signs) {
      if (take({&sign, 1})) { return sign; }
    }
    return 0;
  }

  void whole_query() {
    const bool is_distinct = take("DISTINCT");
    for (bool has_more = !take("*"); has_more; has_more = take(",")) {
      query_.items.push_back(item());
      skip_alias();
    }
    if (is_distinct && !query_.items.empty()) { query_.groups = {query_.items.front().column}; }
    expect("FROM t");
    if (take("WHERE")) { query_.where = conditions(); }
    if (take("GROUP BY")) {
      query_.groups = {column()};
      while (take(",")) { query_.groups.push_back(column()); }
    }
    if (take("ORDER BY")) {
      query_.order = item();
      query_.descends = take("DESC");
      take("ASC");
    }
    if (take("LIMIT")) { query_.limit = static_cast<std::size_t>(std::clamp(number(), 0.0, 1e6)); }
  }

  bool take(std::string_view word) {
    // "ORDER BY" begins like "OR".
    if (has_failed_ || !rest_.starts_with(word) || (word == "OR" && rest_.starts_with("ORD"))) {
      return false;
    }
    rest_ = trimmed(rest_.substr(word.size()));
    return true;
  }

  void expect(std::string_view word) { has_failed_ = !take(word); }

  const Column* keep(Column made) {
    for (const auto& it : formula_.derived) {
      if (it->name == made.name) { return it.get(); }
    }
    return formula_.derived.emplace_back(std::make_shared<const Column>(std::move(made))).get();
  }

  /// One name may begin with another, so the longest counts.
  const Column* column() {
    const Column* found = sheet_.columns.data();
    std::string longest;
    for (const Column& it : sheet_.columns) {
      for (const std::string& name : {it.sql, it.bare_sql(), other_name(it, sheet_)}) {
        if (name.size() > longest.size() && rest_.starts_with(name)) {
          longest = name;
          found = &it;
        }
      }
    }
    if (longest.size() < 5 && take("rowid")) {
      Column rows = column_of_numbers(say("table_row_number"), sheet_);
      for (std::uint32_t row = 0; row < sheet_.rows.size(); ++row) {
        rows.set(row, row + 1, std::to_string(row + 1));
      }
      return keep(std::move(rows));
    }
    if (longest.empty() && !has_failed_) {
      failure_.is_declined = failure_.is_declined || rest_.starts_with('"');
      if (take("MONTH(") || take("YEAR(")) { require(false, column()); }
    }
    has_failed_ = longest.empty() || !take(longest);
    if (!dialect_.takes_sizes || !found->has_signs) { return found; }
    Column sizes = *found;
    sizes.guess = {};
    for (double& value : sizes.values) { value = std::abs(value); }
    return keep(std::move(sizes));
  }

  Column constant_column() {
    const double value = formula_.factors.emplace_back(number());
    Column made = column_of_numbers(plain_number(value, 6), sheet_);
    made.texts.push_back(made.name.text());
    made.values.push_back(value);
    std::ranges::fill(made.cells, 1U);
    made.style = amount_in(made.name.text(), '.').value_or(Amount());
    return made;
  }

  /// Reads a column, or derives one. That goes from left to right, so no product may follow a sum.
  const Column* cell() {
    const Column* first = column();
    for (char sign = take_sign("+-*/"); sign != 0;
         sign = take_sign(sign == '+' || sign == '-' ? "+-" : "+-*/")) {
      first = derive(first, sign);
    }
    return first;
  }

  /// Reads a number or a column, and returns `first` joined with it.
  const Column* derive(const Column* first, char sign) {
    const Column second = is_at_number() ? constant_column() : *column();
    for (const Column* const it : {first, &second}) {
      // A model may take "19 %" for 19 or for 0.19.
      require(it->kind == Column::Kind::Number && !it->style.after.ends_with('%'), it);
    }
    pay();
    return has_failed_ ? first : keep(calculated(*first, sign, second));
  }

  Item measure(Function function) {
    const Item made{function, cell()};
    require(made.column->kind == Column::Kind::Number || made.counts() ||
                (made.is_extreme() && made.column->kind == Column::Kind::Day),
            made.column);
    return made;
  }

  Item item() {
    constexpr std::array<std::pair<std::string_view, Function>, 6> kFunctions{
        {{"COUNT(DISTINCT", Function::Distinct},
         {"SUM(", Function::Sum},
         {"AVG(", Function::Mean},
         {"MEDIAN(", Function::Median},
         {"MIN(", Function::Least},
         {"MAX(", Function::Most}}};
    if (take("COUNT(*)")) { return {Function::Count, sheet_.columns.data()}; }
    for (const auto& [name, function] : kFunctions) {
      if (!take(name)) { continue; }
      const Item made = measure(function);
      expect(")");
      return made;
    }
    return {Function::None, cell()};
  }

  double number() {
    const std::optional<double> value = take_leading<double>(rest_);
    has_failed_ = has_failed_ || !value;
    rest_ = trimmed(rest_);
    return value.value_or(0);
  }

  std::string text() {
    std::string value;
    std::size_t at = 1;
    for (; at < rest_.size() && (rest_[at] != '\'' || rest_.substr(at).starts_with("''")); ++at) {
      value += rest_[at];
      at += rest_[at] == '\'' ? 1U : 0U;
    }
    has_failed_ = has_failed_ || !rest_.starts_with('\'') || at >= rest_.size();
    if (!has_failed_) { rest_ = trimmed(rest_.substr(at + 1)); }
    return value;
  }

  /// Reads an inner query, as in "above the mean" or "the row after".
  Condition against_query(const Column* column, Test test) {
    pay();
    Query outer = std::exchange(query_, {});
    if (!has_failed_) { whole_query(); }
    expect(")");
    Condition made{
        .column = column, .test = test, .inner = {std::exchange(query_, std::move(outer))}};
    if (const char sign = column->kind == Column::Kind::Number ? take_sign("+-") : '\0') {
      made.number = (sign == '+' ? 1 : -1) * formula_.factors.emplace_back(number());
    }
    Query& inner = made.inner[0];
    has_failed_ = has_failed_ || !settle(inner) || inner.items.empty() ||
                  column->kind != (inner.items[0].counts() ? Column::Kind::Number
                                                           : inner.items[0].column->kind);
    return made;
  }

  Condition against_value(const Column* column, Test test) {
    const Column::Kind kind = column->kind;
    require(kind != Column::Kind::Text || test == Test::Is || test == Test::IsNot, column);
    if (take("(SELECT")) { return against_query(column, test); }
    if (kind == Column::Kind::Text) { return {column, test, text()}; }
    if (kind == Column::Kind::Day) { return against_date(column, test, text()); }
    require(!rest_.starts_with('\''), column);
    if (!is_at_number()) { return {derive(column, '-'), test, "0"}; }
    const double value = number();
    return {column, test, plain_number(value, 6), value};
  }

  /// Models end each month on the 31st.
  Condition against_date(const Column* column, Test test, std::string digits) {
    std::erase(digits, '-');
    Date date = digits.size() == 8 ? number_or(digits, 0U) : 0;
    has_failed_ = has_failed_ || date == 0;
    if (std::ranges::none_of(column->values, [](double it) { return it > 10000; })) {
      date %= 10000;
    }
    return {column, test, iso_date(date), static_cast<double>(date)};
  }

  Where condition() {
    constexpr std::array<std::pair<std::string_view, Test>, 7> kSigns{{{"=", Test::Is},
                                                                       {"<>", Test::IsNot},
                                                                       {"!=", Test::IsNot},
                                                                       {"<=", Test::AtMost},
                                                                       {">=", Test::AtLeast},
                                                                       {"<", Test::Below},
                                                                       {">", Test::Above}}};
    if (take("(")) {
      pay();
      Where inner = conditions();
      expect(")");
      return inner;
    }
    const Column* const tested = column();
    for (const auto& [sign, test] : kSigns) {
      if (take(sign)) { return {{against_value(tested, test)}}; }
    }
    if (take("IS NULL")) { return {{{tested, Test::Is, ""}}}; }
    if (take("IS NOT NULL")) { return {{{tested, Test::IsNot, ""}}}; }
    if (tested->kind == Column::Kind::Text && take("LIKE")) {
      return {{{tested, Test::Like, text()}}};
    }
    if (tested->kind == Column::Kind::Day && take("LIKE")) {
      std::string month = text();
      std::erase(month, '%');
      return {{against_date(tested, Test::AtLeast, month + "01")},
              {against_date(tested, Test::AtMost, month + "31")}};
    }
    if (take("BETWEEN")) {
      Condition from = against_value(tested, Test::AtLeast);
      expect("AND");
      return {{std::move(from)}, {against_value(tested, Test::AtMost)}};
    }
    const bool is_negated = take("NOT");
    expect("IN (");
    Where lists;
    for (bool has_more = true; has_more; has_more = take(",")) {
      if (is_negated || lists.empty()) { lists.emplace_back(); }
      lists.back().push_back(against_value(tested, is_negated ? Test::IsNot : Test::Is));
    }
    expect(")");
    has_failed_ = has_failed_ || weight_of(lists) > kConditionsMax;
    return lists;
  }

  /// Reads the outer or the inner level of AND and OR. "a OR b AND c" becomes "(a OR b) AND (a OR
  /// c)".
  Where conditions(bool is_outer = true) {
    const auto next = [&] { return is_outer ? conditions(false) : condition(); };
    const bool is_or = is_outer != dialect_.or_binds_first;
    Where all = next();
    while (take(is_or ? "OR" : "AND")) {
      const Where more = next();
      has_failed_ = has_failed_ || (weight_of(all) * (is_or ? more.size() : 1)) +
                                           (weight_of(more) * (is_or ? all.size() : 1)) >
                                       kConditionsMax;
      if (has_failed_) { break; }
      if (!is_or) { all.insert(all.end(), more.begin(), more.end()); }
      for (const std::vector<Condition>& list : is_or ? std::exchange(all, {}) : Where()) {
        for (const std::vector<Condition>& other : more) {
          std::ranges::copy(other, std::back_inserter(all.emplace_back(list)));
        }
      }
    }
    return all;
  }

  std::string_view rest_;
  const Sheet& sheet_;
  Dialect dialect_;
  Formula formula_;
  Query query_;  // the one that is being read
  ParsedQuery failure_;
  std::size_t costs_ = 0;
  bool has_failed_ = false;
};

/// Gives one meaning to the queries that SQL leaves open. Returns false if there is none.
bool settle(Query& query) {
  std::vector<Item>& items = query.items;
  const auto measure = std::ranges::find_if(items, &Item::is_measure);
  const auto measures = std::ranges::count_if(items, &Item::is_measure);
  // A name beside MAX() is that of the row with the greatest value.
  if (query.groups.empty() && measures == 1 && items.size() > 1 && measure->is_extreme()) {
    query.descends = std::exchange(measure->function, Function::None) == Function::Most;
    query.order = *measure;
    query.limit = 1;
    return true;
  }
  if (query.order && query.order->is_measure() && std::ranges::count(items, *query.order) == 0) {
    items.push_back(*query.order);
  }
  if (!query.measures() && query.groups.empty()) { return true; }
  const bool is_grouped = !query.groups.empty();
  for (const Item item : items) {
    if (item.is_measure() || std::ranges::count(query.groups, item.column) > 0) { continue; }
    if (is_grouped) { return false; }
    query.groups.push_back(item.column);
  }
  std::erase_if(items, [](Item item) { return !item.is_measure(); });
  for (std::size_t i = query.groups.size(); i-- > 0;) {
    items.insert(items.begin(), {Function::None, query.groups[i]});
  }
  if (query.groups.empty()) {
    // "The sum of the largest three" would be the sum of all.
    const bool is_cut = query.order && query.limit > 0;
    query.order.reset();
    query.limit = 0;
    return !is_cut;
  }
  return !query.order || std::ranges::count(items, *query.order) > 0;
}

Sentence condition_words(const Condition& condition) {
  const Sentence& name = condition.column->name;
  Sentence value = condition.value.empty() ? say("table_empty") : Sentence(condition.value);
  if (!condition.inner.empty()) {
    value = say("table_bracket", in_words(condition.inner[0]));
    const std::string step = plain_number(std::abs(condition.number), 6);
    if (step != "0") { value = in_words(value, condition.number < 0 ? '-' : '+', step); }
  }
  switch (condition.test) {
    case Test::Is: return say("table_is", name, value);
    case Test::IsNot: return say("table_is_not", name, value);
    case Test::Like: {
      std::string pattern;
      for (const char c : condition.value) { pattern += c == '%' ? "…" : std::string(1, c); }
      const std::size_t size = condition.value.size();
      return size > 2 && condition.value[0] == '%' && condition.value.find('%', 1) == size - 1
                 ? say("table_contains", name, condition.value.substr(1, size - 2))
                 : say("table_is", name, pattern);
    }
    case Test::Below: return say("table_compared", name, "<", value);
    case Test::AtMost: return say("table_compared", name, "≤", value);
    case Test::Above: return say("table_compared", name, ">", value);
    case Test::AtLeast: break;
  }
  return say("table_compared", name, "≥", value);
}

/// Joins halves, so that a long list gives no deep sentence. Requires one.
Sentence joined_by(SentenceCode<2> code, std::span<const Sentence> all) {
  const std::size_t half = all.size() / 2;
  return half == 0
             ? all[0]
             : say(code, joined_by(code, all.first(half)), joined_by(code, all.subspan(half)));
}

}  // namespace

bool Query::measures() const { return std::ranges::any_of(items, &Item::is_measure); }

std::string Condition::text() const {
  if (test != Test::Like) { return value; }
  const std::string_view start = std::string_view(value).substr(0, value.find_last_not_of('%') + 1);
  return std::string(trimmed(start.substr(std::min(start.find_first_not_of('%'), start.size()))));
}

std::string Condition::key() const { return document::comparable(text()); }

bool Query::uses(const Column& column) const {
  return std::ranges::count(items, Item{.column = &column}) > 0 ||
         std::ranges::any_of(where, [&](const std::vector<Condition>& list) {
           return std::ranges::any_of(list, [&](const Condition& it) {
             return it.column == &column &&
                    (it.test != Test::IsNot || !column.failed.contains(it.key()));
           });
         });
}

std::string other_name(const Column& column, const Sheet& sheet) {
  const std::string& own = column.sql;
  if (column.is_spending) { return "ABS(" + own + ")"; }
  const std::size_t quote = std::min(own.find('"'), own.size());
  const std::string lower = own.substr(0, quote) + moa::without_case(own.substr(quote));
  return std::ranges::count(sheet.columns, lower, &Column::sql) > 0 ? own : lower;
}

ParsedQuery parse_query(std::string_view text, const Sheet& sheet, Dialect dialect) {
  // A server without grammars may send a block of code.
  if (const std::size_t fence = text.find("```"); fence != text.npos) {
    text.remove_prefix(std::min(text.find('\n', fence), text.size()));
    text = text.substr(0, text.find("```"));
  }
  text = trimmed(text);
  if (text.starts_with("--")) { take_before(text, "\n"); }
  const std::string line = folded(text);
  return sheet.columns.empty() ? ParsedQuery() : QueryParser(line, sheet, dialect).parse();
}

Sentence in_words(Item item) {
  const Sentence& name = item.column->name;
  switch (item.function) {
    case Function::Count: return say("table_count");
    case Function::Distinct: return say("table_distinct", name);
    case Function::Sum: return say("table_sum", name);
    case Function::Mean: return say("table_mean", name);
    case Function::Median: return say("table_median", name);
    case Function::Least: return say("table_least", name);
    case Function::Most: return say("table_most", name);
    case Function::None: break;
  }
  return name;
}

Sentence in_words(const Query& query) {
  std::vector<Sentence> parts;
  for (const Item item : query.items) {
    if (item.is_measure() || !query.measures()) { parts.push_back(in_words(item)); }
  }
  Sentence words = parts.empty() ? say("table_rows") : joined_by("table_and", parts);
  parts.clear();
  for (const std::vector<Condition>& list : query.where) {
    std::vector<Sentence> each;
    each.reserve(list.size());
    for (const Condition& condition : list) { each.push_back(condition_words(condition)); }
    parts.push_back(joined_by("table_or", each));
  }
  if (!parts.empty()) { words = say("table_where", words, joined_by("table_and", parts)); }
  parts.clear();
  for (const Column* const group : query.groups) { parts.push_back(group->name); }
  if (!parts.empty() && query.measures()) { words = say("table_each", words, parts); }
  if (query.order) {
    if (!query.order->is_measure()) { words = say("table_sorted", words, in_words(*query.order)); }
    words = query.descends ? say("table_highest", words) : say("table_lowest", words);
  }
  return query.limit > 0 ? say("table_first", words, query.limit) : words;
}

Sentence in_words(const Formula& formula) {
  using Part = std::pair<Sentence, bool>;  // and whether it needs brackets beside a sign
  const auto closed = [](const Part& it) {
    return it.second ? say("table_bracket", it.first) : it.first;
  };
  return formula
      .fold([&](const Query& it) { return Part(in_words(it), true); },
            [](double it) { return Part(plain_number(it, 6), false); },
            [&](const Part& a, char sign, const Part& b) {
              return Part(in_words(closed(a), sign, closed(b)), true);
            })
      .first;
}

}  // namespace murmur::table
