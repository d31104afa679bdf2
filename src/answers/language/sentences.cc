#include "answers/language/sentences.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <vector>

#include "answers/language/characters.h"
#include "answers/language/language.h"
#include "answers/language/months.h"
#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::document {
namespace {

bool point_abbreviates(std::string_view before, std::string_view behind) {
  constexpr std::array<std::string_view, 7> kTitles{"ca", "dr", "mr", "mrs", "mt", "prof", "st"};
  constexpr std::size_t kMonthBytesMax = 40;
  std::string_view start = before;
  while (moa::is_in_word(moa::last_code_point(start).code)) {
    start.remove_suffix(moa::last_code_point(start).size);
  }
  const std::string word(before.substr(start.size()));
  const auto [first, size] = first_code_point(word);
  if (!moa::has_case(first)) {
    return begins_with_day(word + "." + std::string(utf8_prefix(behind, kMonthBytesMax))) &&
           language_of(before, "deu") != "eng";
  }
  if (size == word.size()) {
    // In text without spaces, a Latin letter is an option or a symbol. After a number it is a unit.
    const char32_t last = moa::last_code_point(trimmed(start)).code;
    const bool is_unit = !moa::is_capital(first) && last != 0 && last != '.' &&
                         moa::is_capital(first_code_point(trimmed(behind)).code);
    return !moa::is_unspaced(last) && !is_unit;
  }
  const bool is_like_title = moa::is_capital(first) && moa::code_point_count(word) == 2 &&
                             u_islower(static_cast<UChar32>(moa::last_code_point(word).code)) != 0;
  return is_like_title || std::ranges::count(kTitles, comparable(word)) > 0;
}

/// Returns the words of each quotation. The last one reaches the text's end if it is not closed.
std::vector<std::string_view> quotations_in(std::string_view text) {
  std::vector<std::string_view> all;
  std::u32string_view closing;
  for (char32_t last = 0; !text.empty();) {
    const auto [code, size] = first_code_point(text);
    if (closing.empty()) {
      closing = code == '\'' && last == ' ' ? U"'" : closing_marks(code);
      if (!closing.empty()) { all.push_back(text.substr(size)); }
    } else if (closing.find(code) != closing.npos) {
      all.back().remove_suffix(text.size());
      closing = {};
    }
    last = code;
    text.remove_prefix(size);
  }
  return all;
}

}  // namespace

bool ends_sentence(std::string_view before, std::string_view rest) {
  if (rest.substr(0, 1).find_first_of(".!?") != 0) { return false; }
  if (rest.size() > 1 && !moa::is_space(rest[1])) { return false; }
  return rest[0] != '.' || !point_abbreviates(before, rest.substr(1));
}

bool begins_with_day(std::string_view text) {
  const std::size_t digits = text.find_first_not_of("0123456789");
  if (digits == 0 || digits > 2 || !text.substr(digits).starts_with(". ")) { return false; }
  text.remove_prefix(digits + 2);
  const MonthWord& word = month_word(text.substr(0, text.find_first_of(" .,;!?)\n")));
  // Only German writes the month with a capital there.
  return word.is_whole && (word.is_of("deu") || !moa::is_capital(first_code_point(text).code));
}

std::u32string_view closing_marks(char32_t opening) {
  constexpr auto kMarks = std::to_array<std::u32string_view>(
      {U"\"\"", U"“”", U"„“”", U"«»", U"»«", U"「」", U"『』", U"《》"});
  for (const std::u32string_view marks : kMarks) {
    if (marks[0] == opening) { return marks.substr(1); }
  }
  return {};
}

std::string_view opening_mark_at_end(std::string_view text) {
  const auto [code, size] = moa::last_code_point(text);
  return closing_marks(code).empty() ? "" : text.substr(text.size() - size);
}

bool ends_within_quotation(std::string_view text) {
  const std::vector<std::string_view> all = quotations_in(text);
  return !all.empty() && all.back().end() == text.end();
}

std::string_view quoted_in(std::string_view text) {
  const std::vector<std::string_view> all = quotations_in(text);
  return all.empty() || all[0].end() == text.end() ? "" : trimmed(all[0]);
}

}  // namespace murmur::document
