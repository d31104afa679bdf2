#include "answers/reading/table/query.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <utility>

#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

using Function = Item::Function;
using Test = Condition::Test;

constexpr std::size_t kTermsMax = 4;

/// The columns and values are added to it.
constexpr std::string_view kQueryGrammar =
    R"x(free ::= query ";" | formula ";" | unfit
share ::= "SUM(CASE WHEN " all " THEN " (cell " ELSE 0 END) / SUM(" cell ")" | "1 ELSE 0 END) / COUNT(*)") whole
whole ::= " FROM t" where? ";"
difference ::= "(SELECT " single ") - (SELECT " single ");"
single ::= item " FROM t" (" WHERE " condition (" AND " condition)?)? (order " LIMIT 1")?
query ::= items " FROM t" where? group? order? (" LIMIT " [1-9] [0-9]?)?
items ::= "*" | "DISTINCT " column | item (", " item){0,3}
item ::= cell | measure
cell ::= column (operator (column | number)){0,2}
measure ::= "COUNT(*)" | "COUNT(DISTINCT " column ")" | function cell ")"
function ::= "SUM(" | "AVG(" | "MEDIAN(" | "MIN(" | "MAX("
formula ::= ([0-9]{1,9} ("." [0-9]{1,6})? operator)? term (operator (term | number)){0,3} (" FROM t" where?)?
term ::= value | "(" value (operator (value | number)){1,2} ")"
value ::= measure | "(SELECT " query ")" | "SUM(CASE WHEN " all " THEN " summand " ELSE 0 END)"
where ::= " WHERE " all
all ::= any (" AND " any){0,3}
any ::= either | "(" either ")"
either ::= condition (" OR " condition){0,3}
group ::= " GROUP BY " column (", " column)?
order ::= " ORDER BY " item (" DESC" | " ASC")?
sign ::= " = " | " <> " | " != " | " < " | " <= " | " > " | " >= "
is ::= " = " | " <> " | " != "
in ::= " IN (" | " NOT IN ("
number ::= "-"? [0-9]{1,15} ("." [0-9]{1,6})?
of-number ::= sign number | " BETWEEN " number " AND " number | in number (", " number){0,5} ")"
date ::= "'" [0-9]{4} "-" [0-9]{2} "-" [0-9]{2} "'"
of-date ::= sign date | " BETWEEN " date " AND " date | " LIKE '" [0-9]{4} "-" [0-9]{2} "-"? "%'"
of-any ::= " IS NULL" | " IS NOT NULL"
operator ::= " * " | " / " | " - " | " + "
unfit ::= (item ", ")? other | items " FROM t" (where " AND " | " WHERE ") strange | long
other ::= function? "\"" word "\"" | unknown
unknown ::= "PERCENT" | "STD" | "VAR"
strange ::= "\"" word "\"" | column sign "("
long ::= items " FROM t" where? group " HAVING"
)x";

std::string grammar_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) { quoted.append(c == '"' || c == '\\' ? "\\" : "") += c; }
  return quoted + '"';
}

std::string sql_text(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) { quoted.append(c == '\'' ? 2 : 1, c); }
  return quoted + "'";
}

bool settle(Query& query);

/// Reads a query. After a fault it takes nothing more.
class QueryParser {
 public:
  QueryParser(std::string_view text, Sheet& sheet) : rest_(trimmed(text)), sheet_(sheet) {}

  std::optional<Formula> parse() {
    expect("SELECT");
    if (has_failed_) { return std::nullopt; }
    const std::string_view start = rest_;
    whole_query();
    if (!has_ended()) {
      has_failed_ = false;
      rest_ = start;
      formula_ = {};
      arithmetic();
    }
    return has_ended() && !formula_.queries.empty() ? std::optional(formula_) : std::nullopt;
  }

 private:
  [[nodiscard]] bool has_ended() const { return !has_failed_ && (rest_.empty() || rest_ == ";"); }

  void add_query() {
    has_failed_ = has_failed_ || !settle(query_) || formula_.queries.size() == kTermsMax;
    // Spending leaves out the rows of income, which another measure would then lack.
    const auto is_spending = [&](Item it) { return sheet_.columns[it.column].is_spending; };
    has_failed_ = has_failed_ || (std::ranges::any_of(query_.items, is_spending) &&
                                  std::ranges::any_of(query_.items, [&](Item it) {
                                    return it.is_measure() && !is_spending(it);
                                  }));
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
      conditions();
    }
    for (const std::size_t index : open) {
      std::ranges::copy(query_.where, std::back_inserter(formula_.queries[index].where));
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
      return expect(")");
    }
    if (take("SUM(CASE WHEN")) {
      conditions();
      expect("THEN");
      query_.items = {take("1") ? Item{Function::Count} : measure(Function::Sum)};
      take("ELSE 0");
      expect("END)");
    } else {
      query_.items = {item()};
      has_failed_ = has_failed_ || !query_.measures();
    }
    open.push_back(formula_.queries.size());
    add_query();
  }

  void conditions() {
    for (bool has_more = true; has_more; has_more = take("AND")) { alternatives(); }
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
    if (take("WHERE")) { conditions(); }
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
    add_query();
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

  /// One name may begin with another, so the longest counts.
  std::size_t column() {
    std::size_t found = 0;
    std::string longest;
    for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
      for (const std::string& name : {sheet_.columns[i].sql, sheet_.columns[i].bare_sql()}) {
        if (name.size() > longest.size() && rest_.starts_with(name)) {
          longest = name;
          found = i;
        }
      }
    }
    has_failed_ = longest.empty() || !take(longest);
    return found;
  }

  Column constant_column() {
    const double value = formula_.factors.emplace_back(number());
    const std::string text = plain_number(value, 6);
    return {.name = text,
            .sql = {},
            .kind = Column::Kind::Number,
            .texts = {"", text},
            .values = {NAN, value},
            .cells = std::vector<std::uint32_t>(sheet_.rows.size(), 1),
            .style = amount_in(text, '.').value_or(Amount()),
            .mark = sheet_.mark};
  }

  /// Reads a column, or derives one. That goes from left to right, so no product may follow a sum.
  std::size_t cell() {
    std::size_t index = column();
    for (char sign = take_sign("+-*/"); sign != 0;
         sign = take_sign(sign == '+' || sign == '-' ? "+-" : "+-*/")) {
      const Column second = is_at_number() ? constant_column() : sheet_.columns[column()];
      // A model may take "19 %" for 19 or for 0.19.
      const auto is_unfit = [](const Column& it) {
        return it.kind != Column::Kind::Number || it.style.after.ends_with('%');
      };
      has_failed_ = has_failed_ || is_unfit(sheet_.columns[index]) || is_unfit(second) ||
                    ++derived_ > 2 * kTermsMax;
      if (has_failed_) { break; }
      Column made = calculated(sheet_.columns[index], sign, second);
      index = static_cast<std::size_t>(std::ranges::find(sheet_.columns, made.name, &Column::name) -
                                       sheet_.columns.begin());
      if (index == sheet_.columns.size()) { sheet_.columns.push_back(std::move(made)); }
    }
    return index;
  }

  Item measure(Function function) {
    const Item made{function, cell()};
    const Column::Kind kind = sheet_.columns[made.column].kind;
    const bool compares = function == Function::Least || function == Function::Most;
    const bool fits = kind == Column::Kind::Number || function == Function::Distinct ||
                      (compares && kind == Column::Kind::Day);
    has_failed_ = has_failed_ || !fits;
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
    if (take("COUNT(*)")) { return {Function::Count}; }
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

  Condition against_value(std::size_t index, Test test) {
    const Column& its = sheet_.columns[index];
    if (its.kind == Column::Kind::Number) {
      const double value = number();
      return {index, test, plain_number(value, 6), value};
    }
    Condition condition{index, test, text()};
    if (its.kind == Column::Kind::Text) {
      has_failed_ = has_failed_ || (test != Test::Is && test != Test::IsNot);
      return condition;
    }
    return against_date(index, test, condition.value);
  }

  /// Models end each month on the 31st.
  Condition against_date(std::size_t index, Test test, std::string digits) {
    const Column& its = sheet_.columns[index];
    std::erase(digits, '-');
    Date date = digits.size() == 8 ? number_or(digits, 0U) : 0;
    has_failed_ = has_failed_ || date == 0;
    if (std::ranges::none_of(its.values, [](double it) { return it > 10000; })) { date %= 10000; }
    return {index, test, iso_date(date), static_cast<double>(date)};
  }

  /// Returns lists as in Query::where.
  std::vector<std::vector<Condition>> condition() {
    constexpr std::array<std::pair<std::string_view, Test>, 7> kSigns{{{"=", Test::Is},
                                                                       {"<>", Test::IsNot},
                                                                       {"!=", Test::IsNot},
                                                                       {"<=", Test::AtMost},
                                                                       {">=", Test::AtLeast},
                                                                       {"<", Test::Below},
                                                                       {">", Test::Above}}};
    const std::size_t index = column();
    for (const auto& [sign, test] : kSigns) {
      if (take(sign)) { return {{against_value(index, test)}}; }
    }
    if (take("IS NULL")) { return {{{index, Test::Is, ""}}}; }
    if (take("IS NOT NULL")) { return {{{index, Test::IsNot, ""}}}; }
    if (sheet_.columns[index].kind == Column::Kind::Text && take("LIKE")) {
      std::string part = text();
      std::erase(part, '%');
      return {{{index, Test::Contains, std::move(part)}}};
    }
    if (sheet_.columns[index].kind == Column::Kind::Day && take("LIKE")) {
      std::string month = text();
      std::erase(month, '%');
      return {{against_date(index, Test::AtLeast, month + "01")},
              {against_date(index, Test::AtMost, month + "31")}};
    }
    if (take("BETWEEN")) {
      Condition from = against_value(index, Test::AtLeast);
      expect("AND");
      return {{std::move(from)}, {against_value(index, Test::AtMost)}};
    }
    const bool is_negated = take("NOT");
    expect("IN (");
    std::vector<std::vector<Condition>> lists;
    for (bool has_more = true; has_more; has_more = take(",")) {
      if (is_negated || lists.empty()) { lists.emplace_back(); }
      lists.back().push_back(against_value(index, is_negated ? Test::IsNot : Test::Is));
    }
    expect(")");
    return lists;
  }

  /// Unlike in SQL, an OR on one column binds before AND, as in "in March, and in the North or the
  /// South".
  void alternatives() {
    const bool has_brackets = take("(");
    std::vector<std::vector<Condition>> lists = condition();
    while (take("OR")) {
      const std::vector<std::vector<Condition>> more = condition();
      has_failed_ = has_failed_ || lists.size() > 1 || more.size() > 1;
      lists[0].insert(lists[0].end(), more[0].begin(), more[0].end());
    }
    if (has_brackets) { expect(")"); }
    const bool mixes_columns = std::ranges::any_of(
        lists[0], [&](const Condition& it) { return it.column != lists[0][0].column; });
    has_failed_ = has_failed_ || (mixes_columns && !has_brackets &&
                                  (!query_.where.empty() || rest_.starts_with("AND")));
    query_.where.insert(query_.where.end(), lists.begin(), lists.end());
  }

  std::string_view rest_;
  Sheet& sheet_;
  Formula formula_;
  Query query_;  // the one that is being read
  std::size_t derived_ = 0;
  bool has_failed_ = false;
};

/// Gives one meaning to the queries that SQL leaves open. Returns false if there is none.
bool settle(Query& query) {
  std::vector<Item>& items = query.items;
  const auto measure = std::ranges::find_if(items, &Item::is_measure);
  const auto measures = std::ranges::count_if(items, &Item::is_measure);
  // A name beside MAX() is that of the row with the greatest value.
  if (query.groups.empty() && measures == 1 && items.size() > 1 &&
      (measure->function == Function::Least || measure->function == Function::Most)) {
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

Sentence condition_words(const Condition& condition, const Sheet& sheet) {
  const Sentence& name = sheet.columns[condition.column].name;
  const Sentence value = condition.value.empty() ? say("table_empty") : Sentence(condition.value);
  switch (condition.test) {
    case Test::Is: return say("table_is", name, value);
    case Test::IsNot: return say("table_is_not", name, value);
    case Test::Contains: return say("table_contains", name, value);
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

bool is_offered(std::size_t column, const Sheet& sheet, Cues cues) {
  const auto spending = std::ranges::find_if(sheet.columns, &Column::is_spending);
  const bool is_replaced =
      cues.spending && spending != sheet.columns.end() && spending->origin == column &&
      std::ranges::count(sheet.columns, std::optional(column), &Column::signs_of) == 0;
  return !is_replaced && !sheet.columns[column].sql.empty();
}

std::string grammar_of(const Sheet& sheet, const Vocabulary& vocabulary) {
  std::string grammar(kQueryGrammar);
  const Cues cues = vocabulary.cues;
  const char* const unless_share = cues.difference ? "difference" : "free";
  grammar.append(R"(root ::= "NONE" | "SELECT " )").append(cues.share ? "share" : unless_share) +=
      '\n';
  // A model that wants the amounts, which are not offered, must not be left with counting.
  grammar += cues.spending ? "summand ::= cell\n" : "summand ::= cell | \"1\"\n";
  std::string columns;
  std::string conditions = "column of-any";
  for (std::size_t i = 0; i < sheet.columns.size(); ++i) {
    const Column& column = sheet.columns[i];
    if (!is_offered(i, sheet, cues)) { continue; }
    const std::string name =
        "(" + grammar_text(column.sql) + " | " + grammar_text(column.bare_sql()) + ")";
    columns += (columns.empty() ? "" : " | ") + name;
    if (column.kind != Column::Kind::Text) {
      conditions += " | " + name + (column.kind == Column::Kind::Day ? " of-date" : " of-number");
      continue;
    }
    const std::string value = "v" + std::to_string(i);
    grammar += value + R"( ::= "'" word "'")";
    for (const std::string& text : vocabulary.values[i]) {
      grammar += " | " + grammar_text(sql_text(text));
    }
    grammar += "\n";
    conditions.append(" | ").append(name).append(" (is ").append(value).append(" | in ").append(
        value);
    conditions.append(R"( (", " )").append(value).append(R"x(){0,5} ")" | " LIKE '%" word "%'"))x");
  }
  grammar += R"(word ::= "?")";
  for (const std::string& word : vocabulary.words) { grammar += " | " + grammar_text(word); }
  return grammar + "\ncolumn ::= " + columns + "\ncondition ::= " + conditions;
}

std::optional<Formula> parse_query(std::string_view text, Sheet& sheet) {
  // A server without grammars may send a block of code.
  if (const std::size_t fence = text.find("```"); fence != text.npos) {
    text.remove_prefix(std::min(text.find('\n', fence), text.size()));
    text = text.substr(0, text.find("```"));
  }
  const std::string line = folded(text);
  return sheet.columns.empty() ? std::nullopt : QueryParser(line, sheet).parse();
}

Sentence in_words(Item item, const Sheet& sheet) {
  const Sentence& name = sheet.columns[item.column].name;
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

Sentence in_words(const Query& query, const Sheet& sheet) {
  std::vector<Sentence> parts;
  for (const Item item : query.items) {
    if (item.is_measure() || !query.measures()) { parts.push_back(in_words(item, sheet)); }
  }
  Sentence words = parts.empty() ? say("table_rows") : joined_by("table_and", parts);
  parts.clear();
  for (const std::vector<Condition>& list : query.where) {
    std::vector<Sentence> each;
    each.reserve(list.size());
    for (const Condition& condition : list) { each.push_back(condition_words(condition, sheet)); }
    parts.push_back(joined_by("table_or", each));
  }
  if (!parts.empty()) { words = say("table_where", words, joined_by("table_and", parts)); }
  parts.clear();
  for (const std::size_t group : query.groups) { parts.push_back(sheet.columns[group].name); }
  if (!parts.empty() && query.measures()) { words = say("table_each", words, parts); }
  if (query.order) {
    if (!query.order->is_measure()) {
      words = say("table_sorted", words, in_words(*query.order, sheet));
    }
    words = query.descends ? say("table_highest", words) : say("table_lowest", words);
  }
  return query.limit > 0 ? say("table_first", words, query.limit) : words;
}

Sentence in_words(const Formula& formula, const Sheet& sheet) {
  using Part = std::pair<Sentence, bool>;  // and whether it needs brackets beside a sign
  const auto closed = [](const Part& it) {
    return it.second ? say("table_bracket", it.first) : it.first;
  };
  return formula
      .fold([&](const Query& it) { return Part(in_words(it, sheet), true); },
            [](double it) { return Part(plain_number(it, 6), false); },
            [&](const Part& a, char sign, const Part& b) {
              return Part(in_words(closed(a), sign, closed(b)), true);
            })
      .first;
}

}  // namespace murmur::table
