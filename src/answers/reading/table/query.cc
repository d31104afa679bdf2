#include "answers/reading/table/query.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <utility>

#include "answers/language/words.h"
#include "answers/reading/table/outcome.h"
#include "answers/votes/plain_text.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

using Function = Item::Function;
using Test = Condition::Test;

constexpr std::size_t kTermsMax = 4;

/// The columns are added to it.
constexpr std::string_view kQueryGrammar =
    R"x(free ::= query ";" | formula ";" | unfit
share ::= "SUM(CASE WHEN " all " THEN " (cell " ELSE 0 END) / SUM(" cell ")" | "1 ELSE 0 END) / COUNT(*)") whole
whole ::= " FROM t" where? ";"
difference ::= "(SELECT " single ") - (SELECT " single ");"
single ::= (column | measure) " FROM t" (" WHERE " condition (" AND " condition)?)? (order " LIMIT 1")?
pair ::= " IN (" (text ", " text | number ", " number) ")" (" AND " condition)?
alike ::= "SUM(" cell "), SUM(" cell ")" | "AVG(" cell "), AVG(" cell ")" | "MAX(" cell "), MAX(" cell ")" | "MIN(" cell "), MIN(" cell ")"
winner ::= " ORDER BY " measure (" DESC" | " ASC") " LIMIT 1;"
query ::= items " FROM t" where? group? order? (" LIMIT " [1-9] [0-9]?)?
items ::= "*" | "DISTINCT " column | item (", " item){0,3}
item ::= cell | measure
cell ::= column (operator (column | number)){0,5}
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
inner ::= "(SELECT " (function column ")" | column) " FROM t" (" WHERE " condition)? ")"
of-number ::= sign (number | column | inner) | " BETWEEN " number " AND " number | in number (", " number){0,5} ")"
date ::= "'" [0-9]{4} "-" [0-9]{2} "-" [0-9]{2} "'"
of-date ::= sign (date | inner) | " BETWEEN " date " AND " date | " LIKE '" [0-9]{4} "-" [0-9]{2} "-"? "%'"
text ::= "'" ([^'\n] | "''")* "'"
of-text ::= is text | in text (", " text){0,5} ")" | " LIKE " text
of-any ::= " IS NULL" | " IS NOT NULL"
operator ::= " * " | " / " | " - " | " + "
unfit ::= (item ", " | "(SELECT ")? (other | unknown) | items " FROM t" strange | long
other ::= (function | "MONTH(" | "YEAR(")? "\"" [^"\n]+ "\""
unknown ::= "PERCENT" | "STD" | "VAR"
strange ::= (where " AND " | " WHERE ") (other | column (" >" | " <" | " BETWEEN")) | where? " ORDER BY " other
long ::= items " FROM t" where? group " HAVING"
)x";

bool settle(Query& query);

/// Returns what else models write for a column: its name in the lower case of the examples, unless
/// another column is called so, or the size of what is a size already.
std::string other_name(std::size_t column, const Sheet& sheet) {
  const std::string& own = sheet.columns[column].sql;
  if (sheet.columns[column].is_spending) { return "ABS(" + own + ")"; }
  const std::size_t quote = std::min(own.find('"'), own.size());
  const std::string lower = own.substr(0, quote) + moa::without_case(own.substr(quote));
  return std::ranges::count(sheet.columns, lower, &Column::sql) > 0 ? own : lower;
}

/// Reads a query. After a fault it takes nothing more.
class QueryParser {
 public:
  QueryParser(std::string_view text, Sheet& sheet) : rest_(trimmed(text)), sheet_(sheet) {}

  ParsedQuery parse() {
    if (!take("SELECT")) { return {.is_declined = rest_.starts_with("NONE")}; }
    const std::string_view start = rest_;
    whole_query();
    if (!has_ended()) {
      has_failed_ = false;
      rest_ = start;
      formula_ = {};
      derived_ = 0;
      is_arithmetic_ = true;
      arithmetic();
    }
    return has_ended() && !formula_.queries.empty() ? ParsedQuery{formula_} : failure_;
  }

 private:
  [[nodiscard]] bool has_ended() const { return !has_failed_ && (rest_.empty() || rest_ == ";"); }

  void require(bool fits, std::size_t column) {
    if (!fits && !std::exchange(has_failed_, true)) { failure_.unfit_column = column; }
  }

  void add_query() {
    has_failed_ = has_failed_ || !settle(query_) || formula_.queries.size() == kTermsMax;
    // Spending leaves out the rows of income, which another measure would then lack.
    const auto is_spending = [&](Item it) { return sheet_.columns[it.column].is_spending; };
    has_failed_ = has_failed_ ||
                  (std::ranges::any_of(query_.items, is_spending) &&
                   std::ranges::any_of(query_.items, [&](Item it) {
                     return it.is_measure() &&
                            it.column != std::ranges::find_if(query_.items, is_spending)->column;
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
      const Column& it = sheet_.columns[i];
      for (const std::string& name : {it.sql, it.bare_sql(), other_name(i, sheet_)}) {
        if (name.size() > longest.size() && rest_.starts_with(name)) {
          longest = name;
          found = i;
        }
      }
    }
    if (longest.empty() && !has_failed_) {
      failure_.is_declined = failure_.is_declined || rest_.starts_with('"');
      if (take("MONTH(") || take("YEAR(")) { require(false, column()); }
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
      index = derive(index, sign);
    }
    return index;
  }

  /// Reads a number or a column, and returns the column of `index` joined with it.
  std::size_t derive(std::size_t index, char sign) {
    const Column second = is_at_number() ? constant_column() : sheet_.columns[column()];
    for (const Column* const it : {&std::as_const(sheet_).columns[index], &second}) {
      // A model may take "19 %" for 19 or for 0.19.
      require(it->kind == Column::Kind::Number && !it->style.after.ends_with('%'), it->origin);
    }
    has_failed_ = has_failed_ || ++derived_ > 3 * kTermsMax;
    // Spending has sizes already, though a model may turn their signs to get those.
    const bool is_size =
        !is_arithmetic_ && sheet_.columns[index].is_spending && sign == '*' && second.name == "-1";
    if (has_failed_ || is_size) { return index; }
    Column made = calculated(sheet_.columns[index], sign, second);
    index = static_cast<std::size_t>(std::ranges::find(sheet_.columns, made.name, &Column::name) -
                                     sheet_.columns.begin());
    if (index == sheet_.columns.size()) { sheet_.columns.push_back(std::move(made)); }
    return index;
  }

  Item measure(Function function) {
    const Item made{function, cell()};
    const Column::Kind kind = sheet_.columns[made.column].kind;
    const bool compares = function == Function::Least || function == Function::Most;
    const bool fits = kind == Column::Kind::Number || function == Function::Distinct ||
                      (compares && kind == Column::Kind::Day);
    require(fits, made.column);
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

  /// Reads an inner query, as in "above the mean", and runs it.
  Condition against_query(std::size_t index, Test test) {
    has_failed_ = has_failed_ || ++derived_ > 3 * kTermsMax;
    const Query outer = std::exchange(query_, {});
    query_.items = {item()};
    expect("FROM t");
    if (take("WHERE")) { conditions(); }
    expect(")");
    const Query inner = std::exchange(query_, outer);
    const double value = has_failed_ ? kUnread : value_of(inner, sheet_);
    has_failed_ = std::isnan(value) ||
                  sheet_.columns[inner.items[0].column].kind != sheet_.columns[index].kind;
    if (has_failed_) { return {}; }
    return {index, test, plain_number(value, 6), value, in_words(inner, sheet_)};
  }

  Condition against_value(std::size_t index, Test test) {
    const Column::Kind kind = sheet_.columns[index].kind;
    if (kind == Column::Kind::Text) {
      require(test == Test::Is || test == Test::IsNot, index);
      return {index, test, text()};
    }
    if (take("(SELECT")) { return against_query(index, test); }
    if (kind == Column::Kind::Day) { return against_date(index, test, text()); }
    require(!rest_.starts_with('\''), index);
    if (!is_at_number()) { return {derive(index, '-'), test, "0"}; }
    const double value = number();
    return {index, test, plain_number(value, 6), value};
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
  ParsedQuery failure_;
  std::size_t derived_ = 0;
  bool has_failed_ = false;
  bool is_arithmetic_ = false;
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
  Sentence value = condition.value.empty() ? say("table_empty") : Sentence(condition.value);
  if (!condition.source.empty()) { value = say("table_bracket", condition.source); }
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

bool Query::uses(std::size_t column, const std::set<std::string>& failed) const {
  return std::ranges::count(items, Item{.column = column}) > 0 ||
         std::ranges::any_of(where, [&](const std::vector<Condition>& it) {
           return it[0].column == column && (it[0].test != Test::IsNot ||
                                             !failed.contains(document::comparable(it[0].value)));
         });
}

std::string grammar_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) { quoted.append(c == '"' || c == '\\' ? "\\" : "") += c; }
  return quoted + '"';
}

bool is_offered(std::size_t column, const Sheet& sheet, Cues cues) {
  const auto spending = std::ranges::find_if(sheet.columns, &Column::is_spending);
  const bool is_replaced =
      cues.spending && spending != sheet.columns.end() && spending->origin == column &&
      std::ranges::count(sheet.columns, std::optional(column), &Column::signs_of) == 0;
  return !is_replaced && !sheet.columns[column].sql.empty();
}

std::string grammar_of(const Sheet& sheet, Cues cues, bool has_comment, Shape shape) {
  std::string grammar(kQueryGrammar);
  grammar += has_comment ? "root ::= \"-- \" [^\\n]+ \"\\n\" reply\n" : "root ::= reply\n";
  // A model that wants the amounts, which are not offered, must not be left with counting.
  grammar += cues.spending ? "summand ::= cell\n" : "summand ::= cell | \"1\"\n";
  constexpr std::array kRules{"free", "share", "difference", "choice"};  // by Shape
  grammar.append(R"(reply ::= "NONE" | "SELECT " )")
      .append(kRules.at(static_cast<std::size_t>(shape))) += '\n';
  std::string choices = "alike whole";
  std::string columns;
  std::string conditions = "column of-any";
  for (std::size_t i = 0; i < sheet.columns.size(); ++i) {
    constexpr std::array kTests{" of-text", " of-number", " of-date"};  // by Column::Kind
    if (!is_offered(i, sheet, cues)) { continue; }
    std::string name = grammar_text(sheet.columns[i].sql);
    if (const std::string lower = grammar_text(other_name(i, sheet)); lower != name) {
      name.insert(0, "(").append(" | ").append(lower) += ')';
    }
    columns += (columns.empty() ? "" : " | ") + name;
    conditions += " | " + name + kTests.at(static_cast<std::size_t>(sheet.columns[i].kind));
    if (sheet.columns[sheet.columns[i].origin].kind == Column::Kind::Number ||
        sheet.columns[i].kind == Column::Kind::Day) {
      continue;
    }
    choices.append(" | ").append(name).append(R"( " FROM t WHERE " )").append(name);
    choices.append(R"( pair " GROUP BY " )").append(name).append(" winner");
  }
  return grammar + "choice ::= " + choices + "\ncolumn ::= " + columns +
         "\ncondition ::= " + conditions;
}

ParsedQuery parse_query(std::string_view text, Sheet& sheet) {
  // A server without grammars may send a block of code.
  if (const std::size_t fence = text.find("```"); fence != text.npos) {
    text.remove_prefix(std::min(text.find('\n', fence), text.size()));
    text = text.substr(0, text.find("```"));
  }
  text = trimmed(text);
  if (text.starts_with("--")) { take_before(text, "\n"); }
  const std::string line = folded(text);
  return sheet.columns.empty() ? ParsedQuery() : QueryParser(line, sheet).parse();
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
