#include "answers/reading/table/statement.h"

#include <algorithm>
#include <array>
#include <set>

#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/translations.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kStatedValuesMax = 8;
constexpr std::size_t kStatedBytesMax = 200;
constexpr std::array kCurrencySigns{"$", "€", "£", "¥", "￥", "₹"};

/// Returns a row's cell in the first column of texts, which usually has names.
std::string label_of_row(std::size_t row, const Sheet& sheet) {
  const auto column = std::ranges::find(sheet.columns, Column::Kind::Text, &Column::kind);
  return column == sheet.columns.end() ? "" : folded(without_ditto(column->text(row)));
}

/// Returns the names of the rows that have a least or greatest number, because "who" may be asked.
std::string holders_of(const Verdict& verdict, const Sheet& sheet) {
  const Query& query = verdict.formula.queries[0];
  if (!verdict.formula.is_one_query() || query.items.size() != 1) { return {}; }
  const auto [function, index] = query.items[0];
  const bool is_extreme = function == Item::Function::Least || function == Item::Function::Most ||
                          (query.order == query.items[0] && query.limit == 1);
  const Column& column = sheet.columns[index];
  if (!is_extreme || (verdict.outcome.is_extreme && verdict.outcome.rows.size() == 1) ||
      column.kind == Column::Kind::Text) {
    return {};
  }
  std::set<std::string> names;
  for (const std::uint32_t row : verdict.outcome.rows) {
    if (column.value(row) == column.value(verdict.outcome.rows[0])) {
      names.insert(label_of_row(row, sheet));
    }
  }
  std::string list;
  for (const std::string& it : names) { list += (list.empty() ? "" : ", ") + it; }
  return list.size() > kStatedBytesMax / 2 ? "" : list;
}

/// Removes a value and all before it from the start of `rest`. A number keeps its digits and its
/// sign, but its unit may be spelled out.
bool take_value(std::string_view& rest, const Outcome::Value& value) {
  const std::string key = document::comparable(value.shown);
  const std::vector<std::string_view> own = document::figures_in(key);
  if (own.size() != 1 || !as_number<double>(value.plain)) {
    const std::size_t at = rest.find(key);
    rest.remove_prefix(at == rest.npos ? 0 : at + key.size());
    return at != rest.npos;
  }
  for (const std::string_view figure : document::figures_in(rest)) {
    const std::string_view before(rest.begin(), figure.begin());
    const bool is_negative = before.find('-', before.rfind(' ') + 1) != before.npos;
    if (figure != own[0] || is_negative != value.plain.starts_with('-')) { continue; }
    rest.remove_prefix(before.size() + figure.size());
    return true;
  }
  return false;
}

}  // namespace

Statement::Statement(std::string question, std::string_view language, const Verdict& verdict,
                     const Sheet& sheet)
    : question_(std::move(question)),
      language_(language) {
  const std::vector<Item>& items = verdict.formula.queries[0].items;
  const Outcome& outcome = verdict.outcome;
  for (const std::vector<Outcome::Value>& line : outcome.lines) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      const Column& column = sheet.columns[items.empty() ? i : items[i].column];
      Outcome::Value value = line[i];
      if (value.shown.empty()) { value.shown = translated(say("table_empty"), language); }
      const bool counts = !items.empty() && (items[i].function == Item::Function::Count ||
                                             items[i].function == Item::Function::Distinct);
      const bool is_cell = !counts && verdict.formula.is_one_query();
      if (const auto month = as_number_within(value.plain, 1U, 12U);
          month && is_cell && column.sql.starts_with("MONTH")) {
        value.shown = document::name_of_month(*month, language);
      }
      const char* const joint = result_.empty() ? "" : (i == 0 && line.size() > 1 ? "; " : ", ");
      result_ += joint + value.shown;
      facts_ += joint + value.shown;
      if (!counts && column.kind == Column::Kind::Number && !column.sql.starts_with("MONTH") &&
          !value.shown.ends_with('%')) {
        facts_ += " [" + translated(column.name, language) + "]";
      }
      values_.push_back(std::move(value));
    }
  }
  if (items.empty() || values_.size() > kStatedValuesMax || result_.size() > kStatedBytesMax) {
    values_.clear();
    if (result_.size() > kStatedBytesMax) {
      result_ = std::string(utf8_prefix(result_, kStatedBytesMax));
      result_ = result_.substr(0, result_.rfind(' ')) + " …";
    }
    return;
  }
  // The name of a winner answers the question. Its number may be added.
  if (outcome.line_count == 1 && items.size() == 2 &&
      verdict.formula.queries[0].order == items[1]) {
    values_.pop_back();
  }
  const std::string holders = holders_of(verdict, sheet);
  if (document::comparable(question_).find(document::comparable(holders)) == std::string::npos) {
    result_ += " (" + holders + ")";
    holders_ = document::comparable(holders);
    facts_ = holders + ", " + facts_;
  }
}

prompt::Conversation Statement::conversation() const {
  using enum prompt::Role;
  return {
      {System,
       "Answer in one short sentence, in the language of the question. Copy the result exactly."},
      {User, "Result: Emma, 12 [copies]\nWhich book did we lend most?"},
      {Assistant, "You lent Emma most, with 12 copies."},
      {User, "Result: 8,5 [Gewicht (kg)]\nWas wiegen meine Pakete zusammen?"},
      {Assistant, "Deine Pakete wiegen zusammen 8,5 kg."},
      {User, "Result: 2021-08-02\nWhen did I last water the fern?"},
      {Assistant, "You last watered the fern on 2021-08-02."},
      {User, "Result: " + facts_ + "\n" + question_}};
}

std::string Statement::grammar() const {
  const std::string given = facts_ + " " + question_;
  std::string grammar = "root ::= ([^0-9\\n\\[";
  for (const char* sign : kCurrencySigns) { grammar += given.find(sign) == given.npos ? sign : ""; }
  grammar += "]";
  for (const std::string_view figure : document::figures_in(given)) {
    if (figure.find('\\') == figure.npos) { grammar.append(" | \"").append(figure) += '"'; }
  }
  return grammar + ")+";
}

bool Statement::gives_result(std::string_view reply) const {
  const std::string said = document::comparable(reply);
  const std::string given = document::comparable(facts_ + " " + question_);
  const std::vector<std::string_view> figures = document::figures_in(given);
  const auto is_given = [&](std::string_view it) { return std::ranges::count(figures, it) > 0; };
  const auto is_new = [&](const char* it) {
    return said.find(it) != said.npos && given.find(it) == given.npos;
  };
  std::string_view rest = said;
  const bool only_names =
      !holders_.empty() && said.find(holders_) != said.npos && document::figures_in(said).empty();
  return (only_names ||
          std::ranges::all_of(values_, [&](const auto& it) { return take_value(rest, it); })) &&
         std::ranges::all_of(document::figures_in(said), is_given) &&
         std::ranges::none_of(kCurrencySigns, is_new);
}

std::string Statement::sentence(std::string_view reply) const {
  reply = trimmed(reply);
  const bool is_sentence = reply.find('\n') == reply.npos && !reply.starts_with("SELECT") &&
                           !reply.starts_with("Result") &&
                           document::language_of(reply, language_) == language_;
  return is_sentence && gives_result(reply) ? std::string(reply)
                                            : translated(say("table_answer", result_), language_);
}

}  // namespace murmur::table
