#include "answers/reading/table/word/statement.h"

#include <algorithm>
#include <array>
#include <set>

#include "answers/language/characters.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/review/rules.h"
#include "answers/reading/table/word/translations.h"
#include "answers/votes/asked.h"
#include "answers/votes/number_words.h"
#include "answers/votes/plain_text.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kStatedValuesMax = 8;
constexpr std::size_t kStatedBytesMax = 300;
constexpr std::array kCurrencySigns{"$", "€", "£", "¥", "￥", "₹"};

/// Returns the labels of the rows that have a least or greatest number, because "who" or "when"
/// may be asked.
std::set<std::string> holders_of(const Verdict& verdict, const Column& labels, bool wants_name) {
  const Query& query = verdict.formula.queries[0];
  const std::vector<std::uint32_t>& rows = verdict.outcome.rows;
  if (!verdict.formula.is_one_query() || query.items.size() != 1) { return {}; }
  const bool is_extreme = verdict.outcome.is_extreme
                              ? rows.size() > 1
                              : query.order == query.items[0] && query.limit == 1;
  const Column& column = *query.items[0].column;
  const bool is_dated_balance = query.row_order != 0 && labels.kind == Column::Kind::Day;
  const bool is_one_cell = wants_name && !query.measures() && rows.size() == 1;
  if (!(is_extreme || is_dated_balance || is_one_cell) || column.kind == Column::Kind::Text ||
      column.kind == labels.kind) {
    return {};
  }
  std::set<std::string> names;
  for (const std::uint32_t row : rows) {
    if (column.value(row) == column.value(rows[0])) { names.insert(labels.line(row)); }
  }
  std::erase_if(names, [](auto& it) { return it.empty() || it.size() > kStatedBytesMax; });
  return names.size() > kStatedValuesMax ? std::set<std::string>() : names;
}

/// Removes a value and all before it from the start of `rest`. A number keeps its digits and its
/// sign, but its unit may be spelled out.
bool take_value(std::string_view& rest, const Outcome::Value& value) {
  const std::string key = document::comparable(value.shown);
  const std::vector<std::string_view> own = document::figures_in(key);
  if (own.size() != 1 || !as_number<double>(value.plain)) {
    const std::size_t at = stands_in(key, rest) ? rest.find(key) : rest.npos;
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

/// Requires a header.
std::string markdown_table(std::vector<std::vector<std::string>> lines) {
  constexpr std::size_t kShownCellBytes = 400;
  lines.insert(lines.begin() + 1, std::vector<std::string>(lines[0].size(), "---"));
  std::string text = "\n";
  for (const std::vector<std::string>& line : lines) {
    text += "\n|";
    for (const std::string& cell : line) {
      text += ' ';
      for (const char c : utf8_prefix(cell, kShownCellBytes)) {
        text.append(c == '|' ? "\\" : "") += c;
      }
      text += cell.size() > kShownCellBytes ? "… |" : " |";
    }
  }
  return text;
}

}  // namespace

Statement::Statement(std::string question, std::string_view language, const Verdict& verdict,
                     const Sheet& sheet)
    : question_(std::move(question)),
      language_(language),
      known_(question_ + rows_text(verdict.outcome, kStatedValuesMax, sheet)),
      may_be_share_(question_.contains('%') || names_share(document::comparable(question_)) ||
                    in_words(verdict.formula).text().contains(" / ")) {
  const Query& query = verdict.formula.queries[0];
  for (const std::vector<Outcome::Value>& line : verdict.outcome.lines) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      const Item item = query.items.empty() ? Item{.column = &sheet.columns[i]} : query.items[i];
      const bool is_other = item.counts() || (!verdict.formula.is_one_query() &&
                                              &sheet.origin_of(*item.column) != item.column);
      // Shown the word "negative", a model says that money was saved.
      const Column* const named =
          item.column->is_spending ? &sheet.origin_of(*item.column) : item.column;
      add(line[i], is_other ? nullptr : named, i == 0 && line.size() > 1 ? "; " : ", ",
          line.size() > 1 ? in_words(item) : "");
    }
  }
  if (query.items.empty() || values_.size() > kStatedValuesMax ||
      result_.size() > kStatedBytesMax) {
    values_.clear();
    if (result_.size() > kStatedBytesMax) {
      result_.resize(result_.rfind(' ', kStatedBytesMax) + 1);
      result_ += "…";
    }
    return;
  }
  const auto add_holder = [&](const std::string& holder) {
    result_.append(" (").append(holder) += ')';
    facts_.insert(0, holder + ", ");
  };
  // The column with the most different texts usually has names.
  const auto size = [](const Column& it) { return it.keys.size(); };
  const Column& labels = *std::ranges::max_element(sheet.columns, {}, size);
  const bool wants_name = moa::asked_by(question_).wanted != moa::Wanted::Number;
  for (const std::string& holder : holders_of(verdict, labels, wants_name)) {
    const auto is_its = [&](auto row) { return labels.text(row) == holder; };
    const bool is_asked =
        verdict.outcome.is_extreme
            ? std::ranges::all_of(verdict.outcome.rows, is_its)
            : !query.order && is_named_in(document::comparable(question_), holder);
    if (is_asked || moa::as_yes_or_no(document::comparable(holder)) || labels.keys.empty()) {
      continue;
    }
    rivals_ = labels.keys;
    names_.push_back(document::comparable(holder));
    add_holder(holder);
  }
  // "Who" may mean another column than that.
  const auto is_text = [](const Column& it) { return it.kind == Column::Kind::Text; };
  if (wants_name && names_.size() == 1 && verdict.outcome.is_extreme &&
      std::ranges::count_if(sheet.columns, is_text) == 2) {
    const Column& other = *std::ranges::find_if(
        sheet.columns, [&](const Column& it) { return is_text(it) && &it != &labels; });
    for (const std::string& holder : holders_of(verdict, other, true)) {
      if (is_named_in(document::comparable(question_), holder)) { continue; }
      result_.insert(result_.size() - 1, ", " + holder);
      facts_.insert(0, holder + ", ");
    }
  }
  if (names_.empty() && sheet.dates() != nullptr) {
    std::ranges::for_each(holders_of(verdict, *sheet.dates(), false), add_holder);
  }
}

void Statement::add(Outcome::Value value, const Column* column, const char* joint,
                    const Sentence& name) {
  if (value.shown.empty()) { value.shown = translated(say("table_empty"), language_); }
  std::string label;
  if (column != nullptr && column->sql.starts_with("MONTH")) {
    if (const auto month = as_number_within(value.plain, 1U, 12U)) {
      value.shown = document::name_of_month(*month, language_);
    }
    names_.push_back(document::comparable(value.shown));
  } else if (column != nullptr && column->kind == Column::Kind::Text) {
    if (names_.empty()) { rivals_ = column->keys; }
    names_.push_back(document::comparable(value.shown));
  } else if (column != nullptr && column->kind == Column::Kind::Number) {
    label = " [" + translated(column->name, language_) + "]";
  }
  facts_.append(facts_.empty() ? "" : joint).append(value.shown) += label;
  result_.append(result_.empty() ? "" : joint);
  result_ += name.empty() ? value.shown : translated(name, language_) + " = " + value.shown;
  values_.push_back(std::move(value));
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
      {User, "Result: 3\n我去了几次？"},
      {Assistant, "你去了3次。"},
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
  const moa::Notation notation{language_ == "eng" ? moa::Tongue::English : moa::Tongue::Any};
  const auto spelled = moa::spelled_number(said, notation, moa::words_of(given));
  // "Ann owes more than Bob" is no sentence for the result "Bob".
  const std::string opening = said.substr(0, names_.empty() ? 0 : said.find(names_[0]));
  const auto leads = [&](std::string_view it) {
    return it.size() > 1 && stands_in(it, opening) && std::ranges::count(names_, it) == 0;
  };
  if (!std::ranges::all_of(document::figures_in(said), is_given) ||
      std::ranges::any_of(kCurrencySigns, is_new) || is_new("=") ||
      (!may_be_share_ && (is_new("%") || names_share(said))) || spelled ||
      std::ranges::any_of(rivals_, leads)) {
    return false;
  }
  // Names may be the whole answer, and one number may stand before or after its name.
  const bool has_names = !names_.empty() && std::ranges::all_of(names_, [&](const std::string& it) {
    return stands_in(it, said);
  });
  if (has_names &&
      std::ranges::all_of(document::figures_in(said),
                          [&](auto it) { return stands_in(it, question_); }) &&
      moa::asked_by(question_).wanted != moa::Wanted::Number) {
    return true;
  }
  std::string_view rest = said;
  return std::ranges::all_of(values_, [&](const auto& it) {
    if (values_.size() == 2 && names_.size() == 1) { rest = said; }
    return take_value(rest, it);
  });
}

/// A name has a capital or several ideographs, and a unit follows its number. So do some small
/// words, and German nouns. Three new words without a frequent one are in another language.
bool Statement::has_foreign_word(std::string_view reply) const {
  // The examples begin with these two words.
  const std::string known = known_ + document::comparable(known_ + " you deine " + facts_);
  const std::vector<std::string_view> given = words_of_key(known);
  bool follows_number = false;
  bool is_own_language = document::script_of(reply) != document::Script::Latin;
  int new_words = 0;
  for (const document::Span span : document::words_in(reply)) {
    const std::string word = document::comparable(span.in(reply));
    const char32_t first = first_code_point(span.in(reply)).code;
    const bool is_number = first >= '0' && first <= '9';
    const bool is_marked = (moa::is_capital(first) && word.size() > 2) || follows_number ||
                           (moa::is_han(first) && word.size() > 3);
    follows_number = is_number && reply.substr(span.end).find_first_of(".,;:") != 0;
    const auto is_in_it = [&](std::string_view it) {
      const bool may_be_part = moa::is_han(first) || (it.size() > 3 && word.size() > it.size() + 3);
      return are_one_word(it, word.substr(0, word.find('\''))) ||
             (may_be_part && word.find(it) != word.npos);
    };
    const bool is_frequent = document::is_frequent(word, language_);
    is_own_language = is_own_language || is_frequent;
    if (is_number || is_frequent || stands_in(word, known) ||
        std::ranges::any_of(given, is_in_it)) {
      continue;
    }
    if (is_marked) { return true; }
    ++new_words;
  }
  return new_words > 2 && !is_own_language;
}

std::string Statement::sentence(std::string_view reply) const {
  reply = trimmed(reply);
  const bool is_sentence = reply.find('\n') == reply.npos && !reply.starts_with("SELECT") &&
                           !reply.starts_with("Result") &&
                           document::language_of(reply, language_) == language_;
  return is_sentence && gives_result(reply) && !has_foreign_word(reply)
             ? std::string(reply)
             : translated(say("table_answer", result_), language_);
}

std::string lines_text(const Outcome& outcome, const Query& query, const Sheet& sheet,
                       std::string_view language) {
  if (query.items.empty()) { return rows_text(outcome, Outcome::kLinesMax, sheet); }
  std::vector<std::vector<std::string>> lines(1);
  for (const Item item : query.items) { lines[0].push_back(translated(in_words(item), language)); }
  for (const std::vector<Outcome::Value>& line : outcome.lines) {
    lines.emplace_back();
    for (const Outcome::Value& value : line) { lines.back().push_back(value.shown); }
  }
  return markdown_table(std::move(lines));
}

std::string rows_text(const Outcome& outcome, std::size_t count, const Sheet& sheet) {
  std::vector<std::vector<std::string>> lines(1 + std::min(count, outcome.rows.size()));
  for (std::size_t i = 0; i < sheet.columns.size() && sheet.columns[i].origin == i; ++i) {
    lines[0].push_back(sheet.columns[i].name);
    for (std::size_t line = 1; line < lines.size(); ++line) {
      lines[line].push_back(sheet.columns[i].line(outcome.rows[line - 1]));
    }
  }
  return outcome.rows.empty() ? "" : markdown_table(std::move(lines));
}

}  // namespace murmur::table
