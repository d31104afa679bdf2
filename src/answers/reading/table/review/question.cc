#include "answers/reading/table/review/question.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "answers/kind/kind.h"
#include "answers/kind/sentence_model.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/run/outcome.h"
#include "answers/votes/vocabulary.h"
#include "base/text.h"

namespace murmur::moa {
/// The content of cues.bin. The build defines it.
extern const std::string_view kCueWeights;
}  // namespace murmur::moa

namespace murmur::table {
namespace {

constexpr std::size_t kQuestionBytesMax = 1000;
constexpr std::size_t kValueBytesMax = 80;
constexpr std::size_t kMentionsMax = 12;
/// In a column with more texts, only those are found that the question has letter by letter.
constexpr std::size_t kStemmedValuesMax = 2000;

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Writes "1.234,5" as 1234.5 and "15.3.2024" as 2024-03-15, which a model then only copies.
std::string with_plain_figures(std::string_view given, const Sheet& sheet) {
  std::string whole = folded(utf8_prefix(given, kQuestionBytesMax));
  const bool has_dates = sheet.dates() != nullptr;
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

void find_mentions(Question& question) {
  const std::vector<std::string_view> asked = words_of_key(question.key);
  const auto is_asked = [&](std::string_view word) { return has_word(asked, word); };
  std::size_t most = 0;
  for (const Column& column : question.sheet->columns) {
    most += kMentionsMax;
    for (std::size_t text = 1; text < column.keys.size() && question.mentions.size() < most;
         ++text) {
      const std::string_view key = column.keys[text];
      if (key.empty() || key.size() > kValueBytesMax) { continue; }
      if (stands_in(key, question.key)) {
        // A short value, such as "A" or "no", may be an ordinary word of the question.
        const std::string_view written = column.texts[text];
        const bool is_kind = key.size() == 3 && column.repeats() && !moa::as_yes_or_no(key) &&
                             !document::is_frequent(key, document::language_of(question.text));
        const bool is_clear =
            key.size() > 3 || is_kind ||
            (key.size() > 1 && written != key && question.text.find(written, 1) != key.npos);
        question.mentions.push_back({&column, text, is_clear && stands_in(key, question.own)});
      } else if (column.keys.size() <= kStemmedValuesMax) {
        const std::vector<std::string_view> words = words_of_key(key);
        if (words.empty() || !std::ranges::all_of(words, is_asked)) { continue; }
        question.mentions.push_back({&column, text,
                                     words.size() == 1 && key.size() > 3 &&
                                         has_word(words_of_key(question.own), words[0])});
      }
    }
  }
}

void find_parts(Question& question) {
  constexpr std::size_t kWordBytesMin = 4;
  std::string taken;  // words that the question uses for something else
  for (const Column& it : question.sheet->columns) { taken += document::comparable(it.name) + " "; }
  for (const Question::Mention& it : question.mentions) { taken += it.key() + " "; }
  std::vector<std::string_view> asked = words_of_key(question.key);
  std::erase_if(asked, [others = words_of_key(taken)](std::string_view it) {
    return it.size() < kWordBytesMin || !plain_numbers_in(it).empty() ||
           document::month_named(it) > 0 || has_word(others, it);
  });
  for (const Column& column : question.sheet->columns) {
    const std::size_t count = std::min(column.keys.size(), kStemmedValuesMax);
    std::map<std::string, std::pair<std::string_view, std::size_t>> found;  // and in how many texts
    for (std::size_t text = 1; text < count; ++text) {
      for (const std::string_view word :
           words_of_key(utf8_prefix(column.texts[text], 2 * kValueBytesMax))) {
        const std::string key = document::comparable(word);
        if (has_word(asked, key)) { ++found.try_emplace(key, word, 0).first->second.second; }
      }
    }
    for (const auto& [key, it] : found) {
      if (it.second + 1 < count && question.parts.size() < kMentionsMax) {
        question.parts.push_back(
            {&column, std::string(it.first), has_word(words_of_key(question.own), key)});
      }
    }
  }
}

/// Returns the cells, the words of cells and the month that a question itself names.
std::vector<Question::Kept> values_of(const Question& question) {
  using enum Condition::Test;
  std::vector<Question::Kept> values;
  for (const Question::Mention& it : question.mentions) {
    const std::string cell(it.column->texts[it.text]);
    if (it.is_required) { values.push_back({cell, {it.column, Is, cell}}); }
  }
  for (const Question::Part& it : question.parts) {
    if (it.is_recent) { values.push_back({it.word, {it.column, Like, "%" + it.word + "%"}}); }
  }
  const std::vector<Column>& columns = question.sheet->columns;
  const auto months =
      std::ranges::find_if(columns, [](const Column& it) { return it.sql.starts_with("MONTH("); });
  const std::vector<std::string_view> words = words_of_key(question.text);
  for (unsigned month = 1; month <= 12 && months != columns.end(); ++month) {
    const std::string number = std::to_string(month);
    const auto name =
        std::ranges::find(words, month, [](auto it) { return document::month_named(it); });
    const bool is_named = name != words.end();
    if (is_named || stands_in(number + "月", question.text)) {
      values.push_back(
          {is_named ? std::string(*name) : number + "月", {&*months, Is, number, 1.0 * month}});
    }
  }
  return values;
}

void find_kept(Question& question, std::span<const Turn> chat) {
  std::set<const Column*> taken;
  for (const Question::Kept& it : question.named) { taken.insert(it.condition.column); }
  if (taken.empty()) { return; }  // "And in all?"
  for (const Turn& turn : chat) {
    for (Question::Kept& it : values_of(Question(turn.question, {}, *question.sheet))) {
      if (taken.insert(it.condition.column).second) { question.kept.push_back(std::move(it)); }
    }
  }
}

std::string lines_of(std::span<const Turn> chat) {
  std::string lines;
  for (const Turn& turn : chat) { lines.insert(0, turn.question + " " + turn.answer + "\n"); }
  return lines;
}

}  // namespace

Cues cues_in(std::string_view question) {
  constexpr std::size_t kFewWords = 3;
  constexpr int kUnit = moa::SentenceModel::kScale;
  std::array<int, kCueHeadings.size()> scores{};
  moa::score_sentence(moa::kCueWeights, moa::as_one_sentence(question), scores);
  const auto [none, share, difference, spending, back] = scores;
  const bool is_short = document::words_in(question).size() <= kFewWords;
  // These are the log-odds of each cue by itself. In doubt, the model stays free.
  return {.share = share > std::max(kUnit / 2, difference),
          .difference = difference > std::max(kUnit / 2, share),
          .spending = spending > 0,
          .refers_back = back > kUnit,
          .stands_alone = back < (is_short ? -2 * kUnit : 0)};
}

Question::Question(std::string_view asked, std::span<const Turn> chat, const Sheet& about,
                   Cues its_cues)
    : sheet(&about),
      cues(its_cues),
      text(with_plain_figures(asked, about)),
      earlier(with_plain_figures(lines_of(chat), about)),
      own(document::comparable(text)),
      key(document::comparable(text + "\n" + earlier)),
      meant(cues.refers_back ? key : own) {
  find_mentions(*this);
  find_parts(*this);
  named = values_of(*this);
  if (cues.continues) { find_kept(*this, chat); }
}

Question Question::about(const Sheet& other) const {
  Question same = *this;
  same.sheet = &other;
  same.mentions.clear();
  same.parts.clear();
  same.kept.clear();
  find_mentions(same);
  find_parts(same);
  same.named = values_of(same);
  return same;
}

bool Question::Mention::is_one_row() const {
  return is_required && std::ranges::count(column->cells, text) == 1;
}

std::vector<std::string> Question::single_rows() const {
  std::vector<std::string> all;
  for (const Mention& it : mentions) {
    if (!it.is_one_row()) { continue; }
    all.push_back(it.column->sql + " = '");
    for (const char c : folded(without_ditto(it.column->texts[it.text]))) {
      all.back().append(c == '\'' ? 2 : 1, c);
    }
    all.back() += '\'';
  }
  for (const Part& it : parts) {
    const std::vector<bool> fit =
        texts_that_fit({it.column, Condition::Test::Like, "%" + it.word + "%"});
    if (std::ranges::count_if(it.column->cells, [&](auto cell) { return fit[cell]; }) != 1) {
      continue;
    }
    all.push_back(it.column->sql + " LIKE '%" + it.word + "%'");
  }
  return all;
}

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

std::string_view month_in(std::string_view text) {
  for (const std::string_view word : words_of_key(text)) {
    if (document::month_named(word) > 0) { return word; }
  }
  return {};
}

}  // namespace murmur::table
