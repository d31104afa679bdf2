#include "moa/answers/number_form.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <numeric>
#include <utility>

#include "base/trim.h"
#include "moa/answers/characters.h"
#include "moa/answers/plain_text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kDigits = "0123456789";

/// Returns whether the comma at `at` separates thousands: a digit before it, exactly three after
/// it.
bool separates_thousands(std::string_view text, std::size_t at) {
  const std::string_view behind = text.substr(at + 1);
  const std::size_t digits = std::min(behind.find_first_not_of(kDigits), behind.size());
  return at > 0 && is_digit(text[at - 1]) && digits == 3;
}

/// Reads digits with optional sign, thousands commas and decimals, and returns their shortest form.
std::optional<std::string> as_decimal(std::string_view text) {
  std::string digits;
  std::size_t points = 0;
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) { text.remove_prefix(1); }
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == ',' && points == 0 && separates_thousands(text, i)) { continue; }
    if (!is_digit(c) && c != '.') { return std::nullopt; }
    points += c == '.' ? 1U : 0U;
    digits += c;
  }
  if (points > 1 || digits.size() == points) { return std::nullopt; }
  if (points == 1) {
    digits.resize(digits.find_last_not_of('0') + 1);
    if (digits.ends_with('.')) { digits.pop_back(); }
  }
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size()));
  if (digits.empty() || digits.front() == '.') { digits.insert(digits.begin(), '0'); }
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
    return !text.empty() && text.size() <= kDigitsMax &&
           text.find_first_not_of(kDigits) == std::string_view::npos &&
           std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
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

/// Returns the digits at the start of a text, with the signs between them: "1,200.5", "3:45".
std::string_view numeral_at(std::string_view text) {
  text = text.substr(0, text.find_first_not_of("0123456789.,/:^"));
  return text.substr(0, text.find_last_of(kDigits) + 1);
}

/// Reads a factor such as " million" or " x 10^8" from the start of `text`, and removes it. Returns
/// its power of ten; 0: there is none.
std::size_t take_power_of_ten(std::string_view& text) {
  constexpr std::array<std::string_view, 4> kNames{" thousand", " million", " billion",
                                                   " trillion"};
  for (std::size_t i = 0; i < kNames.size(); ++i) {
    if (!text.starts_with(kNames[i]) || text.substr(kNames[i].size()).starts_with("th")) {
      continue;
    }
    text.remove_prefix(kNames[i].size());
    return 3 * (i + 1);
  }
  for (const std::string_view times : {" times 10^", " x 10^", " × 10^", " * 10^"}) {
    if (!text.starts_with(times)) { continue; }
    std::uint8_t power = 0;
    const auto read = std::from_chars(text.data() + times.size(), text.data() + text.size(), power);
    if (read.ec == std::errc()) {
      text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
    }
    return power;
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
  unsigned hour = 0;
  std::from_chars(numeral.data(), numeral.data() + numeral.size(), hour);
  return std::to_string(hour % 12 + (is_pm ? 12 : 0)).append(numeral.substr(numeral.find(':')));
}

/// Returns the number whose first digit is at `at`, if there is one, and moves `at` past it.
std::optional<std::string> number_at(std::string_view text, std::size_t& at) {
  std::size_t first = at;
  const std::string_view numeral = numeral_at(text.substr(at));
  at += numeral.size();
  if (first > 0 && is_letter(text[first - 1])) { return std::nullopt; }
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
  const std::size_t power = take_power_of_ten(rest);
  at = text.size() - rest.size();
  return number && power > 0 ? times_power_of_ten(*number, power) : number;
}

/// Returns whether `word` is the name of a month or its beginning.
bool names_month(std::string_view word) {
  constexpr std::array<std::string_view, 12> kMonths{
      "january", "february", "march",     "april",   "may",      "june",
      "july",    "august",   "september", "october", "november", "december"};
  word = word.substr(0, word.find_first_of(" .,;"));
  return word.size() >= 3 &&
         std::any_of(kMonths.begin(), kMonths.end(),
                     [&](std::string_view month) { return month.starts_with(word); });
}

/// Returns whether the number from `first` to `end` is the day of a date: "december 18, 1958".
bool is_day(std::string_view text, std::size_t first, std::size_t end) {
  const std::string_view before = trimmed(text.substr(0, first));
  const std::string_view behind = trimmed(text.substr(end));
  return names_month(before.substr(before.rfind(' ') + 1)) || names_month(behind);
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

std::optional<std::string> first_number(std::string_view part) {
  std::size_t at = 0;
  while ((at = part.find_first_of(kDigits, at)) != std::string_view::npos) {
    const std::size_t first = at;
    auto number = number_at(part, at);
    if (number && !is_day(part, first, at)) { return number; }
  }
  return std::nullopt;
}

std::optional<std::string> first_number_word(std::string_view part) {
  constexpr std::array<std::string_view, 11> kWords{
      "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"};
  while (!part.empty()) {
    const std::size_t begin =
        static_cast<std::size_t>(std::find_if(part.begin(), part.end(), is_letter) - part.begin());
    part.remove_prefix(begin);
    const std::size_t size = static_cast<std::size_t>(
        std::find_if_not(part.begin(), part.end(), is_letter) - part.begin());
    const auto* const word = std::find(kWords.begin(), kWords.end(), part.substr(0, size));
    if (word != kWords.end()) { return std::to_string(2 + (word - kWords.begin())); }
    part.remove_prefix(size);
  }
  return std::nullopt;
}

std::optional<std::string> last_number(std::string_view text, std::string_view given) {
  std::optional<std::string> last;
  bool last_is_result = false;
  std::size_t at = 0;
  while ((at = text.find_first_of(kDigits, at)) != std::string_view::npos) {
    const std::size_t first = at;
    auto number = number_at(text, at);
    if (!number) { continue; }
    const std::string_view before = text.substr(0, first);
    if (before.ends_with(" not ")) { continue; }
    const bool is_result =
        before.ends_with("=") || before.ends_with("= ") || before.ends_with(" is ") ||
        given.find(words_of(text.substr(first, at - first))) == std::string_view::npos;
    if (last_is_result && !is_result) { continue; }
    last = std::move(number);
    last_is_result = is_result;
  }
  return last;
}

}  // namespace murmur::moa
