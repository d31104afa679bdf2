#include "answers/reading/table/question.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/focus.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/meters.h"
#include "answers/reading/table/sense.h"
#include "answers/reading/table/sides.h"
#include "answers/votes/asked.h"
#include "answers/votes/number_words.h"
#include "answers/votes/vocabulary.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kQuestionBytesMax = 1000;
constexpr std::size_t kValueBytesMax = 80;
constexpr std::size_t kListedMax = 40;  // columns, or texts of one
constexpr std::size_t kMentionsMax = 12;
/// In a column with more texts, only those are found that the question has letter by letter.
constexpr std::size_t kStemmedValuesMax = 2000;

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Writes "1.234,5" as 1234.5 and "15.3.2024" as 2024-03-15, which a model then only copies.
std::string with_plain_figures(std::string_view given, const Sheet& sheet) {
  std::string whole = folded(utf8_prefix(given, kQuestionBytesMax));
  const bool has_dates = std::ranges::count(sheet.columns, Column::Kind::Day, &Column::kind) > 0;
  for (unsigned month = 12; month > 0 && has_dates && whole.find("月") != whole.npos; --month) {
    const std::string name = document::name_of_month(month, "chi_sim");
    if (const std::size_t at = whole.find(name); at != whole.npos) {
      whole.replace(at, name.size(), std::to_string(month) + "月");
    }
  }
  std::string text;
  for (std::string_view rest = whole; !rest.empty();) {
    const std::size_t begin = std::min(rest.find_first_of("0123456789"), rest.size());
    text += rest.substr(0, begin);
    rest.remove_prefix(begin);
    std::string_view figure = rest.substr(0, rest.find_first_not_of("0123456789.,/"));
    figure = figure.substr(0, figure.find_last_of("0123456789") + 1);
    rest.remove_prefix(figure.size());
    if (const auto time = amount_in(std::string(figure).append(rest.substr(0, 3)), '.');
        time && time->is_duration &&
        std::ranges::any_of(sheet.columns, [](const Column& it) { return it.style.is_duration; })) {
      text += plain_number(time->value, 6);
      rest.remove_prefix(std::min<std::size_t>(3, rest.size()));
      continue;
    }
    const auto amount = document::figure_preferring(figure, sheet.mark);
    const auto date = date_in(figure, sheet.is_day_first || figure.find('.') != figure.npos);
    const bool is_code = !text.empty() && (is_ascii_letter(text.back()) || text.back() == '-');
    if (is_code || figure.find_first_of(".,/") == figure.npos || !(date || amount)) {
      text += figure;
    } else {
      text += date ? iso_date(*date) : document::shortest_decimal(amount->plain);
    }
  }
  return text;
}

/// Returns the numbers of a text, but not those of codes such as "Q2".
std::vector<double> plain_numbers_in(std::string_view text) {
  std::vector<double> numbers;
  for (const std::string_view figure : document::figures_in(text)) {
    const auto read = document::figure_preferring(figure, '.');
    if (read && (figure.data() == text.data() || !is_ascii_letter(*(figure.data() - 1)))) {
      numbers.push_back(read->value);
    }
  }
  return numbers;
}

/// Returns the ways in which a question may give a factor: 1.19 and 0.19 may both be 19 percent.
std::array<double, 3> forms_of(double factor) {
  return {std::abs(factor), 100 * std::abs(factor), 100 * std::abs(factor - 1)};
}

/// "5" may be followed by a word for thousands or millions.
bool may_stand_for(double written, double meant) {
  return std::ranges::any_of(std::array{1.0, 1e3, 1e4, 1e6, 1e8, 1e9}, [&](double factor) {
    return std::abs((written * factor) - std::abs(meant)) < 1e-6;
  });
}

/// Returns whether two words differ at most in a short ending: "laptops", "Norden".
bool are_one_word(std::string_view a, std::string_view b) {
  constexpr std::size_t kStemBytes = 4;
  const auto shared = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  const bool has_digit = a.find_first_of("0123456789") != a.npos;
  const bool is_plural = shared > 2 && (a.substr(shared) == "s" || b.substr(shared) == "s") &&
                         shared == std::min(a.size(), b.size());
  return a == b || is_plural ||
         (!has_digit && shared >= kStemBytes && (is_ascii_letter(a[0]) || is_ascii_letter(a[2])) &&
          std::min(a.size(), b.size()) - shared <= 1 && std::max(a.size(), b.size()) - shared <= 3);
}

std::vector<std::string_view> words_of_key(std::string_view key) {
  std::vector<std::string_view> words;
  for (const document::Span word : document::atoms_in(key)) { words.push_back(word.in(key)); }
  return words;
}

bool has_word(const std::vector<std::string_view>& words, std::string_view word) {
  return std::ranges::any_of(words, [&](std::string_view it) { return are_one_word(it, word); });
}

bool is_named_in(std::string_view question, std::string_view text) {
  const std::string key = document::comparable(text);
  const std::vector<std::string_view> asked = words_of_key(question);
  return stands_in(key, question) ||
         std::ranges::any_of(words_of_key(key), [&](std::string_view word) {
           return word.size() > 2 && (has_word(asked, word) ||
                                      (word.size() > 3 && question.find(word) != question.npos));
         });
}

/// Returns whether a name is among the `known` words only with another last vowel. That makes
/// another person, as with Paul and Paula, whereas a plural or a case mostly adds a consonant.
bool is_other_name(std::string_view name, std::string_view known) {
  const auto has_vowel = [](std::string_view it) { return it.ends_with('a') || it.ends_with('o'); };
  return !stands_in(name, known) && std::ranges::any_of(words_of_key(known), [&](auto it) {
    return are_one_word(it, name) && has_vowel(name.size() > it.size() ? name : it);
  });
}

/// Returns the first name of a month, or an empty text.
std::string_view month_in(std::string_view text) {
  for (const std::string_view word : words_of_key(text)) {
    if (document::month_named(word) > 0) { return word; }
  }
  return {};
}

/// Returns whether a question singles a text out by a number in it, as in "invoice 17".
bool shares_figure(std::string_view text, std::string_view question) {
  const std::vector<double> asked = plain_numbers_in(question);
  return std::ranges::any_of(plain_numbers_in(text),
                             [&](double it) { return std::ranges::count(asked, it) > 0; });
}

/// Returns a column of numbers that the question names although the query only counts rows, or
/// null.
const Column* counted_instead(const Query& query, std::string_view question, const Sheet& sheet) {
  if (query.items != std::vector{Item{Item::Function::Count}}) { return nullptr; }
  for (std::size_t i = 0; i < sheet.columns.size(); ++i) {
    const Column& column = sheet.columns[i];
    const bool is_tested = std::ranges::any_of(query.where, [&](const std::vector<Condition>& it) {
      return sheet.columns[it[0].column].origin == i;
    });
    if (column.kind == Column::Kind::Number && column.origin == i && !is_tested &&
        stands_in(document::comparable(column.name), question)) {
      return &column;
    }
  }
  return nullptr;
}

/// Removes some conditions from a query if the others give the same rows, and says whether it did.
bool drop_if_idle(const std::vector<Condition>& list, Query& query, const Sheet& sheet) {
  Query without = query;
  std::erase(without.where, list);
  const std::vector<std::uint32_t> rows = outcome_of({"q", {query}}, sheet).rows;
  if (rows.empty() || rows != outcome_of({"q", {without}}, sheet).rows) { return false; }
  query = std::move(without);
  return true;
}

/// Sets the outcome, and adds to the formula what that shows to be missing.
void calculate(Verdict& verdict, const Sheet& sheet) {
  verdict.outcome = outcome_of(verdict.formula, sheet);
  // Euros and yen get a line each.
  Query& query = verdict.formula.queries[0];
  if (const auto unit = verdict.outcome.mixed_unit;
      unit && !query.order && std::ranges::count(query.groups, *unit) == 0) {
    query.groups.push_back(*unit);
    query.items.push_back({.column = *unit});
    verdict.outcome = outcome_of(verdict.formula, sheet);
  }
  if (const Sentence note = subtract_refunds(verdict.formula, sheet); !note.empty()) {
    verdict.outcome = outcome_of(verdict.formula, sheet);
    verdict.outcome.notes.push_back(note);
  }
}

Verdict without_query(const ParsedQuery& parsed, const Sheet& sheet) {
  if (parsed.unfit_column) {
    const Column& column = sheet.columns[sheet.columns[*parsed.unfit_column].origin];
    const auto odd = std::ranges::find_if(column.texts, [&](const std::string& it) {
      return !it.empty() && !amount_in(it, sheet.mark) && !date_in(it, true);
    });
    const std::string cell =
        folded(utf8_prefix(odd == column.texts.end() ? column.texts.back() : *odd, kValueBytesMax));
    return {say("table_column_unfit", column.name, cell),
            column.sql + " has cells such as '" + cell + "'."};
  }
  std::vector<Sentence> columns;
  for (std::size_t i = 0;
       i < std::min(sheet.columns.size(), kListedMax) && sheet.columns[i].origin == i; ++i) {
    columns.push_back(sheet.columns[i].name);
  }
  if (parsed.is_declined) {
    return {.fault = say("table_lacks_answer", columns), .is_declined = true};
  }
  return {say("table_unfit", columns)};
}

}  // namespace

bool stands_in(std::string_view part, std::string_view text) {
  const auto joins = [](char c) { return is_ascii_letter(c) || (c >= '0' && c <= '9'); };
  for (std::size_t at = text.find(part); at != text.npos && !part.empty();
       at = text.find(part, at + 1)) {
    const std::size_t end = at + part.size();
    const bool goes_back = at > 0 && joins(text[at - 1]) && joins(part.front());
    const bool goes_on = end < text.size() && joins(text[end]) && joins(part.back());
    if (!goes_back && !goes_on) { return true; }
  }
  return false;
}

Question::Question(std::string_view text, std::string_view earlier, Sheet& sheet, Cues cues)
    : sheet_(sheet),
      cues_(cues) {
  take_words(with_plain_figures(text, sheet), with_plain_figures(earlier, sheet));
}

void Question::take_words(std::string text, std::string earlier) {
  text_ = std::move(text);
  earlier_ = std::move(earlier);
  key_ = document::comparable(text_ + "\n" + earlier_);
  meant_ = cues_.refers_back ? key_ : document::comparable(text_);
  find_mentions();
  find_parts();
}

void Question::find_mentions() {
  const std::string own = document::comparable(text_);
  const std::vector<std::string_view> asked = words_of_key(key_);
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    const std::vector<std::string>& keys = sheet_.columns[i].keys;
    for (std::size_t text = 1; text < keys.size() && mentions_.size() < kMentionsMax * (i + 1);
         ++text) {
      const std::string& key = keys[text];
      if (key.empty() || key.size() > kValueBytesMax) { continue; }
      if (stands_in(key, key_)) {
        // A short value, such as "A" or "no", may be an ordinary word of the question.
        const std::string& written = sheet_.columns[i].texts[text];
        const bool is_clear = key.size() > 3 || (key.size() > 1 && written != key &&
                                                 text_.find(written, 1) != text_.npos);
        mentions_.push_back({i, text, is_clear && stands_in(key, own)});
      } else if (keys.size() <= kStemmedValuesMax) {
        const std::vector<std::string_view> words = words_of_key(key);
        const auto is_asked = [&](std::string_view word) { return has_word(asked, word); };
        if (!words.empty() && std::ranges::all_of(words, is_asked)) {
          mentions_.push_back(
              {i, text,
               words.size() == 1 && key.size() > 3 && has_word(words_of_key(own), words[0])});
        }
      }
    }
  }
}

void Question::find_parts() {
  constexpr std::size_t kWordBytesMin = 4;
  std::string taken;  // words that the question uses for something else
  for (const Column& column : sheet_.columns) { taken += document::comparable(column.name) + " "; }
  for (const Mention& it : mentions_) { taken += sheet_.columns[it.column].keys[it.text] + " "; }
  const std::string own = document::comparable(text_);
  std::vector<std::string_view> asked = words_of_key(key_);
  std::erase_if(asked, [others = words_of_key(taken)](std::string_view it) {
    return it.size() < kWordBytesMin || !plain_numbers_in(it).empty() ||
           document::month_named(it) > 0 || has_word(others, it);
  });
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    const std::vector<std::string>& texts = sheet_.columns[i].texts;
    const std::size_t count = std::min(sheet_.columns[i].keys.size(), kStemmedValuesMax);
    std::map<std::string, std::pair<std::string_view, std::size_t>> found;  // and in how many texts
    for (std::size_t text = 1; text < count; ++text) {
      for (const std::string_view word :
           words_of_key(utf8_prefix(texts[text], 2 * kValueBytesMax))) {
        const std::string key = document::comparable(word);
        if (has_word(asked, key)) { ++found.try_emplace(key, word, 0).first->second.second; }
      }
    }
    for (const auto& [key, it] : found) {
      if (it.second + 1 < count && parts_.size() < kMentionsMax) {
        parts_.push_back({i, std::string(it.first), has_word(words_of_key(own), key)});
      }
    }
  }
}

/// A model copies one whole cell, or the question's word, where all cells with that word are meant.
void Question::widen(Condition& condition, std::vector<Sentence>& notes) const {
  const Column& column = sheet_.columns[condition.column];
  const std::string key = document::comparable(condition.value);
  const bool selects =
      condition.test == Condition::Test::Is || condition.test == Condition::Test::Contains;
  if (column.kind != Column::Kind::Text || !selects || key.empty()) { return; }
  const auto texts = [&](const Condition& it) {
    return std::ranges::count(texts_that_fit(it, sheet_), true);
  };
  std::vector<Condition> wider;
  for (const Part& part : parts_) {
    if (part.column == condition.column &&
        has_word(words_of_key(key), document::comparable(part.word))) {
      wider.push_back({part.column, Condition::Test::Contains, part.word});
    }
  }
  const bool is_word =
      std::ranges::any_of(column.keys, [&](const auto& it) { return stands_in(key, it); });
  const auto named = std::ranges::find(
      mentions_, key, [&](const Mention& it) { return sheet_.columns[it.column].keys[it.text]; });
  if (texts(condition) == 0 && named != mentions_.end() &&
      (!is_word || sheet_.columns[named->column].sql == R"("group")")) {
    condition.column = named->column;  // the right value in the wrong column
  } else if (texts(condition) == 0 && is_word) {
    condition.test = Condition::Test::Contains;
  } else if (!wider.empty() && !shares_figure(key, text_)) {
    const Condition narrowest = std::ranges::min(wider, {}, texts);
    if (texts(narrowest) > texts(condition)) { condition = narrowest; }
  } else if (texts(condition) == 0) {
    // It may join the table's word for a thing with the question's. The former is then a guess.
    std::vector<std::string_view> own = words_of_key(condition.value);
    const auto is_asked = [&](std::string_view it) { return is_named_in(key_, it); };
    const auto found = std::ranges::find_if(own, is_asked);
    const std::string asked(found == own.end() ? "" : *found);
    std::erase_if(own, is_asked);
    const auto has_it = [&](const auto& it) { return stands_in(document::comparable(own[0]), it); };
    if (!asked.empty() && own.size() == 1 && own[0].size() > 2 &&
        std::ranges::any_of(column.keys, has_it)) {
      condition = {condition.column, Condition::Test::Contains, std::string(own[0])};
      notes.push_back(say("table_word_ignored", asked));
    }
  }
}

bool Question::names_one_row() const {
  return std::ranges::any_of(mentions_, [&](const Mention& it) {
    return it.is_required && std::ranges::count(sheet_.columns[it.column].cells, it.text) == 1;
  });
}

std::string Question::unknown_name() const {
  // German gives every noun a capital, but a name has no article.
  constexpr auto kBeforeNames = std::to_array<std::string_view>({"von", "bei", "für", "an", "hat"});
  const bool is_german = document::language_of(text_) == "deu";
  std::string known;
  for (const Column& it : sheet_.columns) { known += document::comparable(it.name) + " "; }
  for (const Mention& it : mentions_) { known += sheet_.columns[it.column].keys[it.text] + " "; }
  for (const Part& it : parts_) { known += document::comparable(it.word) + " "; }
  const std::vector<std::string_view> words = words_of_key(text_);
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string_view word = words[i];
    const bool is_name = word.size() > 2 && moa::is_capital(first_code_point(word).code) &&
                         !moa::is_capital(moa::last_code_point(word).code) &&
                         words[i - 1].end() + 1 == word.begin() &&
                         (!is_german || std::ranges::count(kBeforeNames, words[i - 1]) > 0);
    // In German, a noun just before a month belongs to the date: "Anfang Juli".
    const bool is_date =
        document::month_named(word) > 0 ||
        (is_german && i + 1 < words.size() && document::month_named(words[i + 1]) > 0);
    if (is_name && !names_currency(word) && !is_date &&
        (!is_named_in(known, word) || is_other_name(document::comparable(word), known))) {
      return std::string(word);
    }
  }
  return {};
}

std::string Question::unused_by(const Query& query, std::string used) const {
  std::string used_as_asked;

  for (const std::vector<Condition>& list : query.where) {
    for (const Condition& condition : list) {
      const std::string key = document::comparable(condition.value);
      used += key + "\n";
      used_as_asked += document::comparable(condition.source);
      if (stands_in(key, key_)) { used_as_asked += key + "\n"; }
    }
  }
  std::string names;
  for (const Column& column : sheet_.columns) {
    if (!column.sql.empty()) { names += document::comparable(column.name) + "\n"; }
  }
  for (const Mention& mention : mentions_) {
    const Column& column = sheet_.columns[mention.column];
    const std::string& key = column.keys[mention.text];
    // It may be a part of a longer value that the question names, or of a column's name.
    const bool is_used =
        ("\n" + used).find("\n" + key + "\n") != used.npos || used_as_asked.find(key) != used.npos;
    // A month's name may be used by its number, and a comparison of groups has all their names.
    const unsigned month = document::month_named(key);
    if ((month > 0 && uses_month(query, month, {}, sheet_)) ||
        (query.limit == 0 && std::ranges::count(query.groups, mention.column) > 0)) {
      continue;
    }
    if (mention.is_required && !is_used && !stands_in(key, names)) {
      return column.texts[mention.text];
    }
  }
  const std::vector<double> has = plain_numbers_in(used + names + std::to_string(query.limit));
  for (const double number : plain_numbers_in(document::without_places(text_))) {
    if (std::ranges::none_of(has, [&](double it) { return may_stand_for(number, it); })) {
      return plain_number(number, 6);
    }
  }
  if (std::ranges::count(sheet_.columns, Column::Kind::Day, &Column::kind) == 0) { return {}; }
  std::set<unsigned> months;
  for (const std::string_view word : words_of_key(text_)) {
    months.insert(document::month_named(word));
  }
  for (const document::Span span : document::words_in(text_)) {
    const std::string_view word = span.in(text_);
    const bool is_clear = word.size() > 4 || (span.begin > 0 && word[0] >= 'A' && word[0] <= 'Z');
    if (is_clear && document::month_named(word, document::language_of(text_)) > 0 &&
        !uses_month(query, document::month_named(word), months, sheet_) &&
        !stands_in(document::comparable(word), used + names)) {
      return std::string(word);
    }
  }
  return {};
}

std::vector<std::string> Question::guessed_by(const Query& query) const {
  std::vector<std::string> guessed;
  const std::vector<double> numbers = plain_numbers_in(meant_);
  Query needed{query.items, query.where};
  for (const std::vector<Condition>& list : query.where) {
    if (!list[0].source.empty()) { continue; }
    const std::size_t before = guessed.size();
    // A follow-up keeps or replaces a condition. It rarely adds an alternative to an earlier one.
    const std::string now = document::comparable(text_);
    const bool is_new_list = std::ranges::any_of(list, [&](const Condition& it) {
      return it.column != list[0].column || (!it.value.empty() && is_named_in(now, it.value));
    });
    for (const Condition& condition : list) {
      const Column& column = sheet_.columns[condition.column];
      const bool is_date = sheet_.columns[column.origin].kind == Column::Kind::Day ||
                           column.sql.starts_with("MONTH");
      bool is_named = is_named_in(is_new_list ? now : meant_,
                                  condition.value.empty() ? column.name.text() : condition.value);
      if (is_date && !condition.value.empty()) {
        is_named = !numbers.empty() || !month_in(meant_).empty();
      } else if (column.kind == Column::Kind::Number) {
        is_named = condition.number == 0 || std::ranges::any_of(numbers, [&](double it) {
                     return may_stand_for(it, condition.number);
                   });
      }
      const std::string key = document::comparable(condition.value);
      const bool skips_failed =
          !column.failed.empty() &&
          column.failed.contains(key) == (condition.test == Condition::Test::IsNot);
      if (skips_failed || (cues_.spending && column.debits.contains(key))) { continue; }
      // People have many words for "yes" or for an empty cell, but "Who has paid?" is not "no".
      const auto state = moa::as_yes_or_no(key);
      const bool names_column = is_named_in(meant_, column.name);
      const bool is_inverted = state == "no" && condition.test == Condition::Test::Is &&
                               stands_in(document::comparable(column.name), now) &&
                               !moa::has_denial(now) && now.find("n't") == now.npos;
      if (state ? is_inverted
                : !is_named && !condition.value.empty() &&
                      (column.keys.size() != 3 || !names_column)) {
        guessed.push_back(condition.value);
      }
    }
    if (guessed.size() > before && drop_if_idle(list, needed, sheet_)) { guessed.resize(before); }
  }
  return guessed;
}

void Question::check_values(const Query& query, Verdict& verdict) const {
  for (const std::vector<Condition>& list : query.where) {
    for (Condition condition : list) {
      const Column& column = sheet_.columns[condition.column];
      if (column.kind == Column::Kind::Day && condition.test == Condition::Test::Is &&
          condition.source.empty() && !condition.value.empty() &&
          std::ranges::count(plain_numbers_in(key_), std::fmod(condition.number, 100)) == 0) {
        verdict.advice = "I name no day. For a month, use MONTH(" + column.sql + ").";
      }
      if (column.kind != Column::Kind::Text || condition.value.empty()) { continue; }
      if (condition.test == Condition::Test::IsNot) { condition.test = Condition::Test::Is; }
      // If every row says yes, then none says no.
      const auto state = moa::as_yes_or_no(document::comparable(condition.value));
      const auto usual = moa::as_yes_or_no(column.keys.back());
      if (state && usual && state != usual && column.keys.size() == 2 &&
          std::ranges::count(column.cells, 0U) == 0) {
        continue;
      }
      if (std::ranges::count(texts_that_fit(condition, sheet_), true) == 0) {
        verdict.fault = say("table_value_unknown", condition.value, column.name);
        verdict.is_declined = true;
        // A value that the question does not have is the model's own word for something.
        if (!is_named_in(key_, condition.value)) {
          verdict.advice = column_line(condition.column, kListedMax);
        }
        return;
      }
    }
  }
  if (const Condition* const dated = with_unnamed_year(query, plain_numbers_in(key_), sheet_)) {
    verdict.fault = say("table_value_unknown", dated->value, sheet_.columns[dated->column].name);
    verdict.advice = "The question names no year. Use MONTH().";
  }
}

void Question::drop_stale(Query& query, std::vector<Sentence>& notes) const {
  std::erase_if(query.where, [&](const std::vector<Condition>& list) {
    const Column::Kind kind = sheet_.columns[sheet_.columns[list[0].column].origin].kind;
    std::string_view stale;
    if (kind == Column::Kind::Day && month_in(text_).empty() && plain_numbers_in(text_).empty()) {
      stale = month_in(earlier_);
    }
    for (const Condition& it : list) {
      if (is_named_in(meant_, it.value)) { return false; }
      if (kind == Column::Kind::Text && is_named_in(key_, it.value)) { stale = it.value; }
    }
    if (!stale.empty()) { notes.push_back(say("table_word_unused", stale)); }
    return !stale.empty();
  });
}

/// A number must come from the chat, if only as a percentage. Those of the calendar and of units
/// are doubted.
void Question::check_constants(Verdict& verdict) const {
  constexpr std::array kCommon{0.25, 0.5,  2.0,  3.0,  4.0,   7.0,   12.0,
                               24.0, 30.0, 52.0, 60.0, 100.0, 365.0, 1000.0};
  const Formula& formula = verdict.formula;
  const std::string spelled = moa::spelled_number(key_, {moa::Tongue::Any}).value_or("");
  const std::vector<double> named = plain_numbers_in(key_ + " " + spelled);
  const bool has_percent = key_.find('%') != key_.npos || names_operation(key_, '/') ||
                           (formula.queries.size() > 1 && formula.steps.find('/') != key_.npos);
  for (const auto* numbers : {&formula.numbers, &formula.factors}) {
    for (const double number : *numbers) {
      if (std::abs(number) == 1 || (number == 100 && has_percent) ||
          std::ranges::any_of(named, [&](double it) {
            return std::ranges::any_of(forms_of(number),
                                       [&](double form) { return std::abs(it - form) < 1e-9; });
          })) {
        continue;
      }
      verdict.doubts.push_back(say("table_name_guessed", plain_number(number, 6)));
      if (std::ranges::count(kCommon, number) > 0) { continue; }
      verdict.fault = say("table_senseless");
      verdict.advice = "Use no number that I have not given.";
    }
  }
}

void Question::check_operations(Verdict& verdict) const {
  const Formula& formula = verdict.formula;
  const Query& query = formula.queries[0];
  std::vector<Sentence>& notes = verdict.outcome.notes;
  const bool is_bare = query.items.size() == 1 && !query.measures() && query.groups.empty() &&
                       !query.order &&
                       sheet_.columns[query.items[0].column].kind == Column::Kind::Number;
  if (is_bare && cues_.calculates && verdict.outcome.line_count > 1 &&
      verdict.outcome.lines.front() != verdict.outcome.lines.back()) {
    verdict.advice = "Several rows fit, and I need one number.";
  }
  if (const auto [word, sql] = word_ignored(document::comparable(text_), formula, sheet_);
      !word.empty()) {
    notes.push_back(say("table_word_ignored", word));
    verdict.advice = "'" + word + "' needs " + std::string(sql) + ".";
  }
  for (const Item item : query.items) {
    const Column& column = sheet_.columns[item.column];
    if (item.function != Item::Function::Sum || !column.use) { continue; }
    const double rise = value_of({{{Item::Function::Sum, *column.use}}, query.where}, sheet_);
    if (std::isnan(rise)) { continue; }
    notes.push_back(
        say("table_sum_of_readings", column.name, column.shown(rise, column.style.decimals)));
    verdict.advice =
        "If " + column.sql + " is a meter, take SUM(" + sheet_.columns[*column.use].sql + ").";
  }
  if (std::string why = misnomer_in(document::comparable(text_), formula, sheet_); !why.empty()) {
    verdict.fault = say("table_senseless");
    verdict.advice = std::move(why);
    notes.clear();
  }
}

/// Leads a model through a share, a difference or a choice, once it has failed at one.
void Question::advise_shape(Verdict& verdict) const {
  const std::string own = document::comparable(text_);
  const bool has_failed = !verdict.fault.empty();
  const std::string words = has_failed ? "" : in_words(verdict.formula, sheet_).text();
  const auto has = [](const std::string& text, const char* it) {
    return text.find(it) != text.npos;
  };
  // The share may stand in the table.
  const bool wants_share = (cues_.share || names_operation(own, '/')) &&
                           std::ranges::none_of(sheet_.columns, [&](const Column& it) {
                             return has(it.sql + it.style.after, "%");
                           });
  const std::vector<Query>& queries = verdict.formula.queries;
  const bool is_one_measure = !has_failed && verdict.formula.is_one_query() &&
                              queries[0].items.size() == 1 && queries[0].measures();
  const bool are_unlike = !has_failed && queries.size() == 2 &&
                          queries[0].items[0].function != queries[1].items[0].function;
  const bool is_ratio = !has_failed && verdict.formula.steps == "qq/" &&
                        !verdict.outcome.lines[0][0].shown.ends_with('%');
  if (wants_share && is_ratio && queries[0].items != queries[1].items && !are_unlike) {
    const Column percent{.name = {}, .sql = {}, .style = {.after = "%"}, .mark = sheet_.mark};
    verdict.outcome.lines[0][0].shown =
        percent.shown(100 * value_of(queries[0], sheet_) / value_of(queries[1], sheet_), 2);
  } else if (wants_share &&
             (has_failed || are_unlike || is_ratio ||
              (is_one_measure && !has(words, " / ") && verdict.formula.factors.empty()))) {
    verdict.shape = Shape::Share;
    verdict.advice = "Divide the part by all rows, without WHERE.";
  } else if (moa::has_alternatives(own)) {
    const bool misses_choice = is_one_measure && !verdict.outcome.is_extreme &&
                               moa::asked_by(text_).wanted != moa::Wanted::Number;
    if (!has_failed && !misses_choice) { return; }
    verdict.shape = Shape::Choice;
    verdict.advice = "Which of the two? Use IN and GROUP BY.";
  } else if (!has(words, " - ") &&
             (cues_.difference || (has_failed && names_operation(own, '-')))) {
    verdict.shape = Shape::Difference;
    verdict.advice = "Subtract one query from another.";
  }
}

void Question::add_doubts(const Query& all, const std::vector<Query>& written,
                          Verdict& verdict) const {
  std::vector<Sentence>& notes = verdict.outcome.notes;
  for (const Item it : verdict.formula.queries[0].items) {
    std::ranges::copy(meter_notes(it.column, verdict.outcome.rows, sheet_),
                      std::back_inserter(notes));
  }
  for (const Query& query : written) {
    for (const std::string& name : guessed_by(query)) {
      verdict.doubts.push_back(say("table_name_guessed", name));
    }
  }
  if (const std::string name = unknown_name(); !name.empty()) {
    notes.push_back(say("table_word_ignored", name));
  }
  if (const Column* const column = counted_instead(all, meant_, sheet_)) {
    verdict.advice = "Unless I mean the number of rows, use SUM(" + column->sql + ").";
  }
  verdict.may_be_stale = cues_.stands_alone && !earlier_.empty() &&
                         !guessed_by({.items = {}, .where = all.where}).empty();
  // "Lidl" may or may not mean "Lidl City" too.
  for (const std::vector<Condition>& list : all.where) {
    const Column& column = sheet_.columns[list[0].column];
    const std::string key = document::comparable(list[0].value);
    const auto longer = std::ranges::find_if(
        column.keys, [&](const std::string& it) { return it != key && stands_in(key, it); });
    if (list.size() == 1 && list[0].test == Condition::Test::Is && longer != column.keys.end()) {
      notes.push_back(say("table_word_unused",
                          column.texts[static_cast<std::size_t>(longer - column.keys.begin())]));
    }
  }
  // Such a word may stand in a cell by chance, so it is no fault to leave it out.
  const std::string words = document::comparable(in_words(verdict.formula, sheet_));
  for (const Part& part : parts_) {
    if (!part.is_recent || words.find(document::comparable(part.word)) != words.npos) { continue; }
    verdict.doubts.push_back(say("table_word_unused", part.word));
    verdict.advice = "If I mean only some rows, use WHERE " + sheet_.columns[part.column].sql +
                     " LIKE '%" + part.word + "%'.";
  }
}

Verdict Question::judge(std::string_view reply) const {
  set_signs(sheet_, true);
  Verdict verdict = judge_one_reading(reply);
  const bool ignores_size = std::ranges::all_of(verdict.formula.queries, [&](const Query& query) {
    if (query.measures() && sheet_.columns[query.items.back().column].is_spending) { return false; }
    return !query.order && std::ranges::none_of(query.where, [&](const auto& it) {
      return !sheet_.columns[it[0].column].signed_values.empty();
    });
  });
  // Whoever asks for the debits, or for each side, means their sizes.
  if (parts_sides(verdict.formula, sheet_) ||
      (cues_.spending && ignores_size && are_debits(verdict.outcome.rows, sheet_))) {
    set_signs(sheet_, false);
    verdict = judge_one_reading(reply);
    verdict.has_signs = false;
  }
  // A model may also make up a column because it has lost its way.
  if (!verdict.is_declined || trimmed(reply).ends_with('"')) { advise_shape(verdict); }
  if (!verdict.fault.empty()) { return verdict; }
  const Sentence words = in_words(verdict.formula, sheet_);
  for (Sheet& other : sheet_.others) {
    Question same("", "", other, cues_);
    same.take_words(text_, earlier_);
    const Verdict second = same.judge_one_reading(reply);
    if (second.formula.queries.empty()) { continue; }  // it lacks a column
    const std::vector<Sentence> result = difference_of(verdict.outcome, second.outcome);
    if (result.empty()) { continue; }
    const auto used = std::ranges::find_if(other.guesses, [&](const auto& it) {
      return words.text().find(it.first) != std::string::npos;
    });
    const Sentence& guess = (used == other.guesses.end() ? other.guesses.begin() : used)->second;
    if (!guess.empty()) { verdict.outcome.notes.push_back(guess); }
    verdict.outcome.notes.push_back(say("table_other_reading", result));
  }
  return verdict;
}

Verdict Question::judge_one_reading(std::string_view reply) const {
  ParsedQuery parsed = parse_query(reply, sheet_);
  if (!parsed.formula) { return without_query(parsed, sheet_); }
  Verdict verdict{.formula = *std::move(parsed.formula)};
  // It says in English what the model looked for, in whatever language that was asked.
  const std::string_view comment = reply.substr(0, reply.find("SELECT"));
  Query all;  // what any of the queries uses
  std::vector<Sentence> dropped;
  for (Query& query : verdict.formula.queries) {
    if (cues_.stands_alone && verdict.formula.is_one_query()) { drop_stale(query, dropped); }
    if (std::ranges::all_of(plain_numbers_in(text_), [](double it) { return it > 31; })) {
      widen_to_month(query, document::month_named(month_in(text_)), sheet_);
    }
    for (std::vector<Condition>& list : query.where) {
      for (Condition& condition : list) { widen(condition, dropped); }
      all.where.push_back(list);
    }
    all.items.insert(all.items.end(), query.items.begin(), query.items.end());
    all.order = query.order;
    all.groups = query.groups;
    all.limit = query.limit;
    check_values(query, verdict);
    if (!verdict.fault.empty()) { return verdict; }
  }
  leave_refunds_to_code(verdict.formula, sheet_);
  const std::vector<Query> written = verdict.formula.queries;
  apply_meters(verdict.formula, sheet_);
  for (Query& query : verdict.formula.queries) {
    take_last_balance(query, cues_.calculates, comment, sheet_);
  }
  if (std::string why = nonsense_in(verdict.formula, sheet_); !why.empty()) {
    verdict.fault = say("table_senseless");
    verdict.advice = std::move(why);
  }
  check_constants(verdict);
  if (!verdict.fault.empty()) { return verdict; }
  std::string used = values_subtracted(verdict.formula, sheet_);
  for (const auto* some : {&verdict.formula.numbers, &verdict.formula.factors}) {
    for (const double number : *some) {
      for (const double it : forms_of(number)) { used += plain_number(it, 6) + "\n"; }
    }
  }
  if (const std::string unused = unused_by(all, used); !unused.empty()) {
    verdict.fault = say("table_value_unused", unused);
    verdict.advice = "The query must also use " + unused + ".";
    return verdict;
  }
  calculate(verdict, sheet_);
  if (verdict.outcome.lines.empty()) {
    verdict.fault = verdict.formula.is_one_query()
                        ? say("table_no_rows", in_words(verdict.formula, sheet_))
                        : without_query({}, sheet_).fault;
    if (!verdict.formula.is_one_query()) { verdict.advice = "Each part must give one number."; }
    if (!guessed_by(all).empty()) { verdict.advice = "Use as few conditions as you can."; }
    return verdict;
  }
  verdict.outcome.notes.insert(verdict.outcome.notes.end(), dropped.begin(), dropped.end());
  verdict.advice = likely_slip(comment, verdict, cues_, sheet_);
  add_doubts(all, written, verdict);
  check_operations(verdict);
  return verdict;
}

}  // namespace murmur::table
