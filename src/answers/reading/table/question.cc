#include "answers/reading/table/question.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "answers/language/focus.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/repairs.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kQuestionBytesMax = 1000;
constexpr std::size_t kValueBytesMax = 80;
/// A column with at most so many different texts offers them all. The model is shown fewer.
constexpr std::size_t kOfferedValues = 40;
constexpr std::size_t kShownValues = 10;
constexpr std::size_t kMentionsMax = 12;
/// In a column with more texts, only those are found that the question has letter by letter.
constexpr std::size_t kStemmedValuesMax = 2000;

constexpr std::string_view kQueryInstruction =
    "Write one SQL query that answers the question about the table t. Use only the conditions "
    "that the question names. Write NONE if the table lacks the column that the question needs.";
constexpr std::string_view kExampleTable = R"x(CREATE TABLE t (
"title" TEXT, -- such as 'Dune', 'Emma'
"branch" TEXT, -- 'Oak Street', 'Harbour', 'Mill Lane'
"genre" TEXT, -- 'Novel', 'Comic', 'Poetry'
"lent" DATE, -- 2021-01-04 to 2021-12-20
"copies" NUMBER, -- 1 to 12
"fee" NUMBER -- $0.50 to $9
);
)x";
// clang-format off
constexpr auto kQueryExamples = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"how much did the harbour branch take for comics?",
     R"x(SELECT SUM("fee") FROM t WHERE "branch" = 'Harbour' AND "genre" = 'Comic';)x"},
    {"Wie viele Ausleihen gab es im Juli?",
     R"x(SELECT COUNT(*) FROM t WHERE MONTH("lent") = 7;)x"},
    {"How many copies were lent outside Mill Lane?",
     R"x(SELECT SUM("copies") FROM t WHERE "branch" <> 'Mill Lane';)x"},
    {"哪个分馆的费用总额最高？",
     R"x(SELECT "branch", SUM("fee") FROM t GROUP BY "branch" ORDER BY SUM("fee") DESC LIMIT 1;)x"},
    {"Earlier: What is the median fee for comics in May? $3\nNow: and poetry?",
     R"x(SELECT MEDIAN("fee") FROM t WHERE "genre" = 'Poetry' AND MONTH("lent") = 5;)x"},
    {"What is the mean age of the readers?", "NONE"},
    {"Was ist die niedrigste Gebühr bei mindestens 4 Exemplaren?",
     R"x(SELECT MIN("fee") FROM t WHERE "copies" >= 4;)x"},
    {"Which 2 titles had the highest fee?",
     R"x(SELECT "title", "fee" FROM t ORDER BY "fee" DESC LIMIT 2;)x"},
    {"2021年2月1日到2021年4月15日有多少种不同的书？",
     R"x(SELECT COUNT(DISTINCT "title") FROM t WHERE "lent" BETWEEN '2021-02-01' AND '2021-04-15';)x"},
});
// clang-format on

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Writes "1.234,5" as 1234.5 and "15.3.2024" as 2024-03-15, which a model then only copies.
std::string with_plain_figures(std::string_view given, const Sheet& sheet) {
  const std::string whole = folded(utf8_prefix(given, kQuestionBytesMax));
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

/// "5" may be followed by a word for thousands or millions.
bool may_stand_for(double written, double meant) {
  return std::ranges::any_of(std::array{1.0, 1e3, 1e4, 1e6, 1e8, 1e9}, [&](double factor) {
    return std::abs((written * factor) - std::abs(meant)) < 1e-6;
  });
}

/// Returns whether a text stands in another, and not within a word of Latin letters or a number.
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

/// Returns the first name of a month, or an empty text.
std::string_view month_in(std::string_view text) {
  for (const std::string_view word : words_of_key(text)) {
    if (document::month_named(word) > 0) { return word; }
  }
  return {};
}

/// SQL usually lacks a median, so a model takes the mean unless it is told. Most languages share
/// the word.
bool names_median(std::string_view key) {
  return std::ranges::any_of(std::array{"median", "médian", "mediaan", "медиан", "中位", "中央値"},
                             [&](const char* word) { return key.find(word) != key.npos; });
}

/// Returns whether a question singles a text out by a number in it, as in "invoice 17".
bool shares_figure(std::string_view text, std::string_view question) {
  const std::vector<double> asked = plain_numbers_in(question);
  return std::ranges::any_of(plain_numbers_in(text),
                             [&](double it) { return std::ranges::count(asked, it) > 0; });
}

/// Returns whether the query wants another value in the same column as well.
bool is_contradicted(const std::vector<Condition>& list, const Query& query) {
  const auto is_one_value = [](const std::vector<Condition>& it) {
    return it.size() == 1 && it[0].test == Condition::Test::Is;
  };
  return is_one_value(list) &&
         std::ranges::any_of(query.where, [&](const std::vector<Condition>& other) {
           return is_one_value(other) && other[0].column == list[0].column &&
                  other[0].value != list[0].value;
         });
}

/// Returns whether a condition has this month, or ends a range just beside it in a month that is
/// not `named` itself.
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

/// Returns a condition on a date whose year the model has chosen, unless that is the sheet's only
/// one; else null.
const Condition* with_unnamed_year(const Query& query, const std::vector<double>& named,
                                   const Sheet& sheet) {
  for (const std::vector<Condition>& list : query.where) {
    for (const Condition& condition : list) {
      const Column& column = sheet.columns[condition.column];
      const double year = std::floor(condition.number / 10000);
      // A range may end on the first day of the next year.
      const auto is_near = [year](double it) { return std::abs(it - year) <= 1; };
      if (column.kind != Column::Kind::Day || year == 0 || std::ranges::any_of(named, is_near)) {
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

/// Returns whether some conditions on one column leave out no row.
bool holds_everywhere(const std::vector<Condition>& list, const Sheet& sheet) {
  const Column& column = sheet.columns[list[0].column];
  std::vector<bool> fits(column.texts.size());
  for (const Condition& it : list) {
    if (it.column != list[0].column) { return false; }
    const std::vector<bool> its = texts_that_fit(it, sheet);
    for (std::size_t i = 0; i < fits.size(); ++i) { fits[i] = fits[i] || its[i]; }
  }
  return std::ranges::all_of(column.cells, [&](std::uint32_t cell) -> bool { return fits[cell]; });
}

std::string column_line(const Column& column, const std::vector<std::string>& values) {
  if (column.kind == Column::Kind::Text) {
    std::string list = column.texts.size() - 1 > kShownValues ? "such as " : "";
    const std::size_t count =
        list.empty() ? values.size() : std::min(values.size(), kShownValues / 2);
    for (std::size_t i = 0; i < count; ++i) { list += (i > 0 ? ", '" : "'") + values[i] + "'"; }
    return column.sql + " TEXT, -- " + list;
  }
  double least = HUGE_VAL;
  double most = -HUGE_VAL;
  for (const double value : column.values) {
    least = std::fmin(least, value);
    most = std::fmax(most, value);
  }
  const auto shown = [&](double value) {
    return column.kind == Column::Kind::Day
               ? column.shown(value, 0)
               : column.style.before + plain_number(value, 2) + column.style.after;
  };
  return column.sql + (column.kind == Column::Kind::Day ? " DATE" : " NUMBER") +
         (least <= most ? ", -- " + shown(least) + " to " + shown(most) : ",");
}

}  // namespace

Question::Question(std::string_view text, std::string_view earlier, Sheet& sheet, Cues cues)
    : sheet_(sheet) {
  vocabulary_.cues = cues;
  // The share may stand in the table.
  vocabulary_.cues.share =
      cues.share && std::ranges::none_of(sheet.columns, [](const Column& it) {
        return it.style.after.ends_with('%') || it.sql.find('%') != it.sql.npos;
      });
  take_words(with_plain_figures(text, sheet), with_plain_figures(earlier, sheet));
}

void Question::take_words(std::string text, std::string earlier) {
  text_ = std::move(text);
  earlier_ = std::move(earlier);
  key_ = document::comparable(text_ + "\n" + earlier_);
  meant_ = vocabulary_.cues.refers_back ? key_ : document::comparable(text_);
  find_mentions();
  find_parts();
  fill_vocabulary();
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
void Question::widen(Condition& condition) const {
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
  }
}

void Question::fill_vocabulary() {
  vocabulary_.values.resize(sheet_.columns.size());
  std::string known;
  const auto offer = [&](std::size_t column, std::size_t text) {
    std::string value = folded(sheet_.columns[column].texts[text]);
    if (value.starts_with(document::kDitto)) { value.erase(0, document::kDitto.size()); }
    std::vector<std::string>& values = vocabulary_.values[column];
    if (value.size() <= kValueBytesMax && std::ranges::count(values, value) == 0) {
      values.push_back(std::move(value));
    }
  };
  for (const Mention& mention : mentions_) {
    // A short list keeps its order, so that an engine has it cached.
    if (sheet_.columns[mention.column].keys.size() > kShownValues + 1) {
      offer(mention.column, mention.text);
    }
    known += sheet_.columns[mention.column].keys[mention.text] + " ";
  }
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    known += document::comparable(sheet_.columns[i].name) + " ";
    for (std::size_t text = 1; text < std::min(sheet_.columns[i].keys.size(), kOfferedValues + 1);
         ++text) {
      offer(i, text);
    }
  }
  for (const Part& part : parts_) { vocabulary_.words.push_back(part.word); }
  const std::vector<std::string_view> known_words = words_of_key(known);
  for (const document::Span span : document::words_in(text_)) {
    const std::string_view word = span.in(text_);
    const std::string key = document::comparable(word);
    const bool is_part = std::ranges::count(known_words, key) > 0;
    if (word.find_first_of("'\"") == word.npos && (is_part || !has_word(known_words, key))) {
      vocabulary_.words.emplace_back(word);
      // Or a model that begins 'Food' would have to end it as 'Fuel'.
      if (word[0] >= 'a' && word[0] <= 'z') {
        vocabulary_.words.emplace_back(word)[0] -= 'a' - 'A';
      }
    }
  }
}

prompt::Conversation Question::conversation() const {
  using enum prompt::Role;
  prompt::Conversation messages{{System, std::string(kQueryInstruction)}};
  for (const auto& [question, query] : kQueryExamples) {
    messages.push_back(
        {User, std::string(messages.size() == 1 ? kExampleTable : "") + std::string(question)});
    messages.push_back({Assistant, std::string(query)});
  }
  std::string table = "A new table:\nCREATE TABLE t (\n";
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    const Column& column = sheet_.columns[i];
    if (!is_offered(i, sheet_, vocabulary_.cues)) { continue; }
    if (column.origin == i) { table += column_line(column, vocabulary_.values[i]) + "\n"; }
    if (column.is_spending) {
      table +=
          column.sql +
          " NUMBER, -- expenses and costs; use this for them, without a condition on the sign\n";
    }
  }
  for (const Part& part : parts_) {
    table +=
        "-- some rows have " + sheet_.columns[part.column].sql + " LIKE '%" + part.word + "%'\n";
  }
  messages.push_back(
      {User, table + ");\n" + (earlier_.empty() ? "" : "Earlier: " + earlier_ + "Now: ") + text_});
  return messages;
}

std::string Question::instruction() const {
  const char* const hints = names_median(meant_) ? " Use MEDIAN()." : "";
  std::string names;
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    const Column& column = sheet_.columns[i];
    const bool is_listed = column.is_spending || column.origin == i;
    if (is_listed && is_offered(i, sheet_, vocabulary_.cues)) {
      names += (names.empty() ? "" : ", ") + column.bare_sql() +
               (column.is_spending ? " (positive)" : "");
    }
  }
  return "Reply in short SQL. Table t has " + names + "." + hints;
}

std::string Question::unused_by(const Query& query, std::string used) const {
  std::string used_as_asked;

  for (const std::vector<Condition>& list : query.where) {
    for (const Condition& condition : list) {
      const std::string key = document::comparable(condition.value);
      used += key + "\n";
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
  for (const std::vector<Condition>& list : query.where) {
    if (holds_everywhere(list, sheet_)) { continue; }
    // A follow-up keeps or replaces a condition. It rarely adds an alternative to an earlier one.
    const std::string now = document::comparable(text_);
    const bool is_new_list = std::ranges::any_of(list, [&](const Condition& it) {
      return it.column != list[0].column || (!it.value.empty() && is_named_in(now, it.value));
    });
    for (const Condition& condition : list) {
      const Column& column = sheet_.columns[condition.column];
      const bool is_date = sheet_.columns[column.origin].kind == Column::Kind::Day;
      bool is_named = is_named_in(is_new_list ? now : meant_,
                                  condition.value.empty() ? column.name.text() : condition.value);
      if (is_date && !condition.value.empty()) {
        is_named = !numbers.empty() || !month_in(meant_).empty();
      } else if (column.kind == Column::Kind::Number) {
        is_named = condition.number == 0 || std::ranges::any_of(numbers, [&](double it) {
                     return may_stand_for(it, condition.number);
                   });
      }
      if (column.signs_of && vocabulary_.cues.spending &&
          sign_named(document::comparable(condition.value)) < 0) {
        continue;
      }
      // "How many are paid?" names the "yes" of a column with two values.
      if (!is_named && (column.keys.size() != 3 || !is_named_in(meant_, column.name))) {
        guessed.push_back(condition.value.empty() ? column.name.text() : condition.value);
      }
    }
  }
  std::vector<Item> items = query.items;
  if (query.order) { items.push_back(*query.order); }
  for (const Item item : items) {
    const Column& column = sheet_.columns[item.column];
    const bool is_measured =
        item.function != Item::Function::Count && (item.is_measure() || item == query.order);
    const auto is_rival = [&](const Column& it) {
      return it.origin != column.origin && sheet_.columns[it.origin].kind == Column::Kind::Number;
    };
    const bool has_rival = std::ranges::any_of(sheet_.columns, is_rival);
    if (vocabulary_.cues.spending && (column.is_spending || !has_rival)) { continue; }
    if (is_measured && column.kind == Column::Kind::Number &&
        !is_named_in(has_rival ? meant_ : key_, column.name) &&
        std::ranges::count(guessed, column.name.text()) == 0) {
      guessed.push_back(column.name);
    }
  }
  return guessed;
}

void Question::check_values(const Query& query, Verdict& verdict) const {
  for (const std::vector<Condition>& list : query.where) {
    if (is_contradicted(list, query)) {
      verdict.fault = say("table_no_rows", in_words(query, sheet_));
      verdict.advice =
          "No row has two values in one column. Use only the one that I ask for now, or IN for "
          "both. " +
          text_;
      return;
    }
    for (Condition condition : list) {
      const Column& column = sheet_.columns[condition.column];
      if (column.kind != Column::Kind::Text || condition.value.empty()) { continue; }
      if (condition.test == Condition::Test::IsNot) { condition.test = Condition::Test::Is; }
      if (std::ranges::count(texts_that_fit(condition, sheet_), true) == 0) {
        verdict.fault = say("table_value_unknown", condition.value, column.name);
        if (column.keys.size() <= kShownValues + 1) {
          verdict.advice = column_line(column, vocabulary_.values[condition.column]) +
                           "\nWrite it again if one of these means '" + condition.value +
                           "', or else NONE.";
        }
        return;
      }
    }
  }
  if (const Condition* const dated = with_unnamed_year(query, plain_numbers_in(key_), sheet_)) {
    verdict.fault = say("table_value_unknown", dated->value, sheet_.columns[dated->column].name);
    verdict.advice = "The question names no year. Use MONTH(). " + text_;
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

void Question::add_doubts(const Query& all, Verdict& verdict) const {
  std::vector<Sentence>& notes = verdict.outcome.notes;
  for (const std::string& name : guessed_by(all)) {
    notes.push_back(say("table_name_guessed", name));
  }
  const std::vector<double> named =
      plain_numbers_in(key_ + (verdict.formula.steps.find('/') == key_.npos ? " 1" : " 1 100"));
  for (const auto* numbers : {&verdict.formula.numbers, &verdict.formula.factors}) {
    for (const double number : *numbers) {
      if (std::ranges::count(named, std::abs(number)) == 0) {
        notes.push_back(say("table_name_guessed", plain_number(number, 6)));
      }
    }
  }
  if (const Column* const column = counted_instead(all, meant_, sheet_)) {
    notes.push_back(say("table_word_unused", column->name));
    verdict.advice = "Unless I mean the number of rows, use SUM(" + column->bare_sql() +
                     "). Write it again. " + text_;
  }
  verdict.may_be_stale = vocabulary_.cues.stands_alone && !earlier_.empty() &&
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
    notes.push_back(say("table_word_unused", part.word));
    verdict.advice = "If I mean only some rows, use WHERE " + sheet_.columns[part.column].sql +
                     " LIKE '%" + part.word + "%'. Write it again. " + text_;
  }
}

Verdict Question::judge(std::string_view reply) const {
  set_signs(sheet_, true);
  Verdict verdict = judge_one_reading(reply);
  const bool ignores_size = std::ranges::all_of(verdict.formula.queries, [&](const Query& query) {
    return !query.order && std::ranges::none_of(query.where, [&](const auto& it) {
      return !sheet_.columns[it[0].column].signed_values.empty();
    });
  });
  // Whoever asks for the debits, or for each side, means their sizes.
  if (parts_sides(verdict.formula, sheet_) ||
      (vocabulary_.cues.spending && ignores_size && are_debits(verdict.outcome.rows, sheet_))) {
    set_signs(sheet_, false);
    verdict = judge_one_reading(reply);
  }
  if (!verdict.fault.empty()) { return verdict; }
  const Sentence words = in_words(verdict.formula, sheet_);
  for (Sheet& other : sheet_.others) {
    Question same("", "", other, vocabulary_.cues);
    same.take_words(text_, earlier_);
    const Verdict second = same.judge_one_reading(reply);
    if (second.formula.queries.empty()) { continue; }  // it lacks a column
    const std::vector<Sentence> result = difference_of(verdict.outcome, second.outcome);
    if (result.empty()) { continue; }
    const auto used = std::ranges::find_if(other.guesses, [&](const auto& it) {
      return words.text().find(it.first) != std::string::npos;
    });
    verdict.outcome.notes.push_back(
        (used == other.guesses.end() ? other.guesses.begin() : used)->second);
    verdict.outcome.notes.push_back(say("table_other_reading", result));
  }
  return verdict;
}

Verdict Question::judge_one_reading(std::string_view reply) const {
  std::vector<Sentence> columns;
  for (std::size_t i = 0;
       i < std::min(sheet_.columns.size(), kOfferedValues) && sheet_.columns[i].origin == i; ++i) {
    columns.push_back(sheet_.columns[i].name);
  }
  std::optional<Formula> formula = parse_query(reply, sheet_);
  if (!formula) { return {say("table_unfit", columns)}; }
  Verdict verdict{.formula = *std::move(formula)};
  Query all;  // what any of the queries uses
  std::vector<Sentence> dropped;
  for (Query& query : verdict.formula.queries) {
    if (vocabulary_.cues.stands_alone && verdict.formula.is_one_query()) {
      drop_stale(query, dropped);
    }
    for (std::vector<Condition>& list : query.where) {
      for (Condition& condition : list) { widen(condition); }
      all.where.push_back(list);
    }
    all.items.insert(all.items.end(), query.items.begin(), query.items.end());
    all.order = query.order;
    all.limit = query.limit;
    check_values(query, verdict);
    if (!verdict.fault.empty()) { return verdict; }
  }
  std::string numbers;
  for (const double number : verdict.formula.numbers) { numbers += plain_number(number, 6) + "\n"; }
  for (const double number : verdict.formula.factors) { numbers += plain_number(number, 6) + "\n"; }
  if (const std::string unused = unused_by(all, numbers); !unused.empty()) {
    verdict.fault = say("table_value_unused", unused);
    verdict.advice = "The query must also use " + unused + ". Write it again. " + text_;
    return verdict;
  }
  multiply_by_row(verdict.formula, sheet_);
  if (vocabulary_.cues.calculates) { add_up_bare_numbers(verdict.formula, sheet_); }
  verdict.outcome = outcome_of(verdict.formula, sheet_);
  // Euros and yen get a line each.
  Query& query = verdict.formula.queries[0];
  if (const auto unit = verdict.outcome.mixed_unit;
      unit && !query.order && std::ranges::count(query.groups, *unit) == 0) {
    query.groups.push_back(*unit);
    query.items.push_back({.column = *unit});
    verdict.outcome = outcome_of(verdict.formula, sheet_);
  }
  if (verdict.outcome.lines.empty()) {
    verdict.fault = verdict.formula.is_one_query()
                        ? say("table_no_rows", in_words(verdict.formula, sheet_))
                        : say("table_unfit", columns);
  }
  verdict.outcome.notes.insert(verdict.outcome.notes.end(), dropped.begin(), dropped.end());
  add_doubts(all, verdict);
  return verdict;
}

}  // namespace murmur::table
