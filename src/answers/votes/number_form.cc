#include "answers/votes/number_form.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

#include "answers/language/characters.h"
#include "answers/language/numbers.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/wording.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kDigits = "0123456789";

/// Reads digits with optional sign and decimals, and returns their shortest form.
std::optional<std::string> as_decimal(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) { text.remove_prefix(1); }
  if (text.find_first_not_of("0123456789.") != text.npos) { return std::nullopt; }
  const auto points = std::ranges::count(text, '.');
  if (points > 1 || std::ssize(text) == points) { return std::nullopt; }
  const std::string digits = document::shortest_decimal(std::string(text));
  return (negative && digits != "0" ? "-" : "") + digits;
}

/// Reads a fraction of two short integers, as in "15/2" or "7 1/2". Returns a decimal if that has
/// few digits, else the reduced fraction.
std::optional<std::string> as_fraction(std::string_view above, std::string_view below) {
  constexpr std::size_t kDigitsMax = 9;
  constexpr std::size_t kDecimalsMax = 6;
  std::int64_t over = 0;
  std::int64_t under = 0;
  const bool negative = above.starts_with('-');
  if (negative) { above.remove_prefix(1); }
  const auto read = [](std::string_view text, std::int64_t& number) {
    number = number_or(text, number);
    return !text.empty() && text.size() <= kDigitsMax &&
           text.find_first_not_of(kDigits) == std::string_view::npos;
  };
  std::int64_t whole = 0;
  if (const std::size_t space = above.find(' '); space != std::string_view::npos) {
    if (!read(above.substr(0, space), whole)) { return std::nullopt; }
    above.remove_prefix(space + 1);
  }
  if (!read(above, over) || !read(below, under) || under == 0) { return std::nullopt; }
  over += whole * under;
  const std::int64_t common = std::gcd(over, under);
  over /= common;
  under /= common;
  const std::string sign = negative ? "-" : "";
  std::int64_t scale = 1;
  for (std::size_t decimals = 0; decimals <= kDecimalsMax; ++decimals, scale *= 10) {
    if (scale % under != 0) { continue; }
    std::string digits = std::to_string(over * (scale / under));
    digits.insert(0, decimals - std::min(decimals, digits.size()), '0');
    digits.insert(digits.size() - decimals, ".");
    return as_decimal(sign + digits);
  }
  return sign + std::to_string(over) + "/" + std::to_string(under);
}

/// Returns the digits at the start of a text, with the signs between them: "1200.5", "3:45".
std::string_view numeral_at(std::string_view text) {
  text = text.substr(0, text.find_first_not_of("0123456789.,/:^"));
  return text.substr(0, text.find_last_of(kDigits) + 1);
}

/// Returns the word that a text begins with, after one space.
std::string_view word_behind_space(std::string_view text) {
  constexpr std::size_t kWordBytesMax = 48;
  if (!text.starts_with(' ') || !is_in_word(first_code_point(text.substr(1)).code)) { return {}; }
  const std::vector<std::string_view> words = split_words(text.substr(1, kWordBytesMax));
  return words.empty() || words[0].data() != text.data() + 1 ? std::string_view() : words[0];
}

/// Reads a factor such as " million", " mil millones" or " x 10^8" from the start of `text`, and
/// removes it. Returns its power of ten; 0: there is none.
std::size_t take_power_of_ten(std::string_view& text, Tongue tongue) {
  std::size_t named = 0;
  for (int i = 0; i < 2; ++i) {
    const std::string_view word = word_behind_space(text);
    const std::size_t power = power_named(word, tongue);
    if (power == 0) { break; }
    named += power;
    text.remove_prefix(1 + word.size());
  }
  if (named > 0) { return named; }
  const auto behind_space = [](std::string_view it) { return it.substr(it.starts_with(' ')); };
  for (const std::string_view times : {"times", "cdot", "x", "×", "·", "*"}) {
    if (!behind_space(text).starts_with(times)) { continue; }
    const std::string_view ten = behind_space(behind_space(text).substr(times.size()));
    if (!ten.starts_with("10^")) { continue; }
    std::string_view rest = ten.substr(3);
    const auto power = take_leading<std::uint8_t>(rest);
    if (power) { text = rest; }
    return power.value_or(0);
  }
  return 0;
}

/// Moves the point of a decimal to the right.
std::optional<std::string> times_power_of_ten(std::string decimal, std::size_t power) {
  const std::size_t point = std::min(decimal.find('.'), decimal.size());
  decimal.erase(point, 1).append(power, '0').insert(point + power, ".");
  return as_decimal(decimal);
}

/// Converts a time to the 24-hour clock if `behind` begins with "am" or "pm".
std::string as_time(std::string_view numeral, std::string_view behind) {
  behind = trimmed(behind);
  const auto follows = [&](std::string_view word) {
    return behind.starts_with(word) &&
           (behind.size() == word.size() || !is_letter(behind[word.size()]));
  };
  const bool is_pm = follows("pm") || follows("p.m");
  if (!is_pm && !follows("am") && !follows("a.m")) { return std::string(numeral); }
  const unsigned hour = number_or(numeral, 0U);
  return std::to_string(hour % 12 + (is_pm ? 12 : 0)).append(numeral.substr(numeral.find(':')));
}

/// Returns the number whose first digit is at `at`, if there is one, and moves `at` past it.
std::optional<std::string> number_at(std::string_view text, std::size_t& at, Tongue tongue) {
  std::size_t first = at;
  const std::string_view numeral = numeral_at(text.substr(at));
  at += numeral.size();
  // Neither "h2o" nor "cm^2" has one.
  if (first > 0 && (is_letter(text[first - 1]) || text[first - 1] == '^')) { return std::nullopt; }
  // A time or a power stays whole: its first number alone would be another answer.
  if (numeral.find(':') != std::string_view::npos) { return as_time(numeral, text.substr(at)); }
  if (numeral.find('^') != std::string_view::npos) { return std::string(numeral); }
  const auto stands_before = [&](char sign, std::string_view after_one_of) {
    return first > 0 && text[first - 1] == sign &&
           (first == 1 || after_one_of.find(text[first - 2]) != std::string_view::npos);
  };
  if (stands_before('.', " \t\n(=-")) { --first; }
  if (stands_before('-', " \t\n(=")) { --first; }
  if (text.substr(at).starts_with(' ')) {
    const std::size_t end = at + 1 + numeral_at(text.substr(at + 1)).size();
    if (end > at + 1 && as_number(text.substr(first, end - first))) { at = end; }  // "7 1/2"
  }
  const auto number = as_number(text.substr(first, at - first));
  std::string_view rest = text.substr(at);
  const std::size_t power = take_power_of_ten(rest, tongue);
  at = text.size() - rest.size();
  return number && power > 0 ? times_power_of_ten(*number, power) : number;
}

/// Returns whether a number between these texts is the month or the day of "1945 年 9 月 2 日".
bool follows_year_or_month(std::string_view before, std::string_view behind) {
  using Units = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Units, 4> kUnits{
      {{" 年", " 月"}, {" 月", " 日"}, {" 년", " 월"}, {" 월", " 일"}}};
  return std::ranges::any_of(kUnits, [&](const Units& units) {
    return before.ends_with(units.first) && behind.starts_with(units.second);
  });
}

/// Returns whether the number from `first` to `end` is the day of a date: "december 18, 1958",
/// "8. mai", "8 de mayo".
bool is_day(std::string_view text, std::size_t first, std::size_t end, Tongue tongue) {
  if (end - first > 2) { return false; }
  const std::string_view before = trimmed(text.substr(0, first));
  if (names_month(without_punctuation(before.substr(before.rfind(' ') + 1)), tongue)) {
    return true;
  }
  std::string_view behind = text.substr(end);
  if (follows_year_or_month(before, behind)) { return true; }
  if (behind.starts_with('.') && tongue != Tongue::English) { behind.remove_prefix(1); }
  if (behind.starts_with(" de ")) { behind.remove_prefix(3); }
  return names_month(word_behind_space(behind), tongue);
}

}  // namespace

std::optional<std::string> as_number(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(" %") + 1);
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) { return as_decimal(text); }
  return as_fraction(text.substr(0, slash), text.substr(slash + 1));
}

std::optional<std::string> as_formula(std::string_view text) {
  std::string formula;
  bool has_operation = false;
  text = without_punctuation(text.substr(0, text.find(" (")));  // a remark: "350 (500 - 150)"
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_letter));
    const std::string_view part = word.empty() ? text.substr(0, 1) : word;
    text.remove_prefix(part.size());
    const bool is_name = word == "pi" || word == "pm" || word == "sqrt";
    if (word.size() > 1 && !is_name) {
      if (text.empty() && !formula.ends_with('-')) { break; }  // a unit
      return std::nullopt;
    }
    if (word.empty() && part.find_first_of("0123456789.+-*/^() ") != 0) { return std::nullopt; }
    const bool is_time = word == "pm" && text.empty();
    const bool joins = (part == "+" || part == "-") && !formula.empty();
    has_operation = has_operation || (is_name && !is_time) || joins;
    if (part.find_first_of("*() ") != 0) { formula += part; }
  }
  const bool has_digit = std::ranges::any_of(formula, is_digit);
  return has_operation && has_digit ? std::optional(formula) : std::nullopt;
}

std::optional<std::string> as_tuple(std::string_view text) {
  const bool is_enclosed = (text.starts_with('(') || text.starts_with('[')) &&
                           (text.ends_with(')') || text.ends_with(']'));
  const bool has_items = text.find(',') != text.npos && std::ranges::any_of(text, is_digit);
  if (!is_enclosed || !has_items) { return std::nullopt; }
  std::string tuple(text);
  std::erase_if(tuple, is_space);
  return tuple;
}

std::optional<std::string> first_number(std::string_view part, Tongue tongue) {
  std::size_t at = 0;
  while ((at = part.find_first_of(kDigits, at)) != std::string_view::npos) {
    const std::size_t first = at;
    auto number = number_at(part, at, tongue);
    if (number && !is_day(part, first, at, tongue)) { return number; }
  }
  return std::nullopt;
}

std::optional<std::string> last_number(std::string_view text, std::string_view given,
                                       Tongue tongue) {
  std::optional<std::string> last;
  bool last_is_result = false;
  std::size_t last_end = 0;
  std::size_t at = 0;
  while ((at = text.find_first_of(kDigits, at)) != std::string_view::npos) {
    const std::size_t first = at;
    auto number = number_at(text, at, tongue);
    if (!number) { continue; }
    const std::string_view before = text.substr(0, first);
    if (before.ends_with(" not ") || follows_year_or_month(trimmed(before), text.substr(at))) {
      continue;
    }
    const bool is_result =
        before.ends_with("=") || before.ends_with("= ") || before.ends_with(" is ") ||
        given.find(words_of(text.substr(first, at - first))) == std::string_view::npos;
    // A remark in brackets does not replace a result: "18 dollars (9 eggs at 2 dollars)".
    const std::size_t bracket = before.find_last_of("()");
    const bool is_remark = bracket != before.npos && before[bracket] == '(' &&
                           bracket >= last_end && before.find('=', bracket) == before.npos;
    if (last_is_result && (!is_result || is_remark)) { continue; }
    last_end = at;
    last = std::move(number);
    last_is_result = is_result;
  }
  return last;
}

}  // namespace murmur::moa
