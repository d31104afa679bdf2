#include "documents/markup/number_format.h"

#include <unicode/dtfmtsym.h>
#include <unicode/uloc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "answers/language/document.h"
#include "base/numbers.h"
#include "base/text.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

/// A sign of a format, a run of equal letters such as "yyyy", or a text that stands as it is.
struct FormatToken {
  std::string text;
  bool is_code = false;
  std::string letters = {};  // as they were written, if they had no quotes

  [[nodiscard]] bool is(std::string_view signs) const {
    return is_code && signs.find(text[0]) != std::string_view::npos;
  }
};

/// One of a format's parts between semicolons.
struct FormatSection {
  std::vector<FormatToken> tokens;
  std::string condition;  // such as ">=100"
  std::uint32_t language = 0x409;

  [[nodiscard]] std::ptrdiff_t count(std::string_view signs) const {
    return std::ranges::count_if(tokens, [&](const FormatToken& it) { return it.is(signs); });
  }
  [[nodiscard]] bool has(std::string_view signs) const { return count(signs) > 0; }
};

void add_bracket(std::string_view inner, FormatSection& section) {
  const std::string lower = lowered(inner);
  if (inner.starts_with('$')) {
    section.tokens.push_back({std::string(take_until(inner, '-').substr(1))});
    const std::uint32_t language = number_or(inner, section.language, 16) & 0xFFFFU;
    if (language < 0xF000) { section.language = language; }  // the others mean the reader's own
  } else if (inner.find_first_of("<>=") == 0) {
    section.condition = inner;
  } else if (!lower.empty() && lower.find_first_not_of("hms") == std::string::npos) {
    section.tokens.push_back({"[" + lower, true});
  }
}

std::vector<FormatSection> sections_of(std::string_view rest) {
  std::vector<FormatSection> sections(1);
  const auto take_sign = [&rest] {
    std::string sign;
    if (!rest.empty()) { append_character(sign, take_character(rest)); }
    return sign;
  };
  const auto take_word = [&rest](std::string_view word) {
    const bool is_next = lowered(rest.substr(0, word.size())) == word;
    if (is_next) { rest.remove_prefix(word.size()); }
    return is_next;
  };
  while (!rest.empty()) {
    std::vector<FormatToken>& tokens = sections.back().tokens;
    if (take_word("general") || take_word("@")) {
      tokens.push_back({"@", true});
    } else if (take_word("am/pm") || take_word("a/p") || take_word("上午/下午")) {
      tokens.push_back({"am", true});
    } else if (take_word("aaa")) {
      tokens.push_back({take_word("a") ? "dddd" : "ddd", true});
    } else if (take_word("e+") || take_word("e-")) {
      tokens.push_back({"E", true});
    } else if (take_word("\"")) {
      tokens.push_back({std::string(take_until(rest, '"'))});
    } else if (take_word("[")) {
      add_bracket(take_until(rest, ']'), sections.back());
    } else if (take_word("\\")) {
      tokens.push_back({take_sign()});
    } else if (take_word("_") || take_word("*")) {  // room, and a sign that fills the cell
      tokens.push_back({take_sign().empty() ? "" : " "});
    } else if (take_word(";")) {
      sections.emplace_back();
    } else {
      const std::string sign = take_sign();
      const std::string code = lowered(sign);
      if (contains("ymdhs", code) && !tokens.empty() && tokens.back().is(code)) {
        tokens.back().text += code;
      } else {
        const bool is_code = contains("ymdhs0#?.,%/", code);
        tokens.push_back({is_code ? code : sign, is_code});
      }
      if (code >= "a" && code <= "z") { tokens.back().letters += sign; }
    }
  }
  return sections;
}

/// Letters after a number's places are its unit. A date with unknown letters, such as an era's, is
/// written by ISO 8601. Other words are a language's name for "General".
void settle_letters(FormatSection& section) {
  std::vector<FormatToken>& tokens = section.tokens;
  const auto first = std::ranges::find_if(tokens, [](auto& it) { return it.is("0#?@ymdhs["); });
  const bool is_number = first != tokens.end() && first->is("0#?@");
  std::string codes;
  std::string unknown;
  for (FormatToken& token : tokens) {
    if (is_number && token.is("ymdhs")) { token = {token.letters}; }
    (token.is_code ? codes : unknown) += lowered(token.letters);
  }
  const bool has_western_year =
      contains(codes, "y") && unknown.find_first_of("geb") == unknown.npos;
  if (is_number || unknown.empty() || has_western_year) { return; }
  const char* const date = contains(codes, "h") ? "yyyy-mm-dd hh:mm:ss" : "yyyy-mm-dd";
  tokens = sections_of(contains(codes, "m") ? date : "@")[0].tokens;
}

std::ptrdiff_t signs_in(const FormatSection& section) {
  return std::ranges::count_if(section.tokens, [](const FormatToken& it) {
    return it.text.find_first_of("-(") != it.text.npos || contains(it.text, "−");
  });
}

/// Workbooks keep 15 digits, which hides the faults of binary fractions.
std::string general(double value) {
  std::array<char, 32> digits{};
  return {digits.data(),
          std::to_chars(digits.begin(), digits.end(), value, std::chars_format::general, 15).ptr};
}

std::string padded(std::int64_t number, std::size_t width) {
  const std::string digits = std::to_string(number);
  return std::string(width - std::min(width, digits.size()), '0') + digits;
}

std::string name_in(std::uint32_t language, bool is_month, bool is_whole, unsigned index) {
  using Symbols = icu::DateFormatSymbols;
  static std::map<std::uint32_t, Symbols> known;  // only the child's one thread reads files
  UErrorCode status = U_ZERO_ERROR;
  if (!known.contains(language)) {
    std::array<char, 64> locale{};
    uloc_getLocaleForLCID(language, locale.data(), locale.size() - 1, &status);
    const icu::Locale named(U_SUCCESS(status) != 0 ? locale.data() : "en");
    status = U_ZERO_ERROR;
    known.try_emplace(language, named, status);
  }
  const auto width = is_whole ? Symbols::WIDE : Symbols::ABBREVIATED;
  const Symbols& symbols = known.at(language);
  std::int32_t count = 0;
  const icu::UnicodeString* const names = is_month
                                              ? symbols.getMonths(count, Symbols::FORMAT, width)
                                              : symbols.getWeekdays(count, Symbols::FORMAT, width);
  std::string name;
  if (static_cast<std::int32_t>(index) < count) { names[index].toUTF8String(name); }
  return name;
}

/// Returns whether the "m" at this place means minutes: it follows hours, or comes before seconds.
bool is_minutes(const std::vector<FormatToken>& tokens, std::size_t at) {
  const auto is_field = [](const FormatToken& it) { return it.is("ymdhs["); };
  const auto here = tokens.begin() + static_cast<std::ptrdiff_t>(at);
  const auto before = std::find_if(std::make_reverse_iterator(here), tokens.rend(), is_field);
  const auto after = std::find_if(here + 1, tokens.end(), is_field);
  return (before != tokens.rend() && before->is("h[")) || (after != tokens.end() && after->is("s"));
}

std::string shown_time(double value, const FormatSection& section, bool from_1904) {
  namespace chrono = std::chrono;
  const std::vector<FormatToken>& tokens = section.tokens;
  const auto decimals = static_cast<std::size_t>(std::min<std::ptrdiff_t>(section.count("0"), 3));
  const std::int64_t scale = std::llround(std::pow(10, decimals));
  const std::int64_t ticks = std::llround(value * 86400 * static_cast<double>(scale));
  const std::int64_t seconds = ticks / scale;
  const std::int64_t days = seconds / 86400;
  // Workbooks believe in 29 February 1900.
  const chrono::sys_days day =
      chrono::sys_days(chrono::year(1899) / 12 / 30) + chrono::days(days + (from_1904   ? 1462
                                                                            : days < 60 ? 1
                                                                                        : 0));
  const chrono::year_month_day date(day);
  const std::int64_t hour = seconds / 3600 % 24;
  std::string fraction = padded(ticks % scale, decimals);
  std::string text;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const FormatToken& token = tokens[i];
    const std::size_t width = token.text.size();
    const unsigned month = static_cast<unsigned>(date.month());
    if (token.is("y")) {
      text += width > 2 ? padded(int{date.year()}, 4) : padded(int{date.year()} % 100, 2);
    } else if (token.is("m") && width > 2) {
      text += name_in(section.language, true, width == 4, month - 1);
    } else if (token.is("m")) {
      text += padded(is_minutes(tokens, i) ? seconds / 60 % 60 : month, width);
    } else if (token.is("d") && width > 2) {
      text += name_in(section.language, false, width > 3, chrono::weekday(day).c_encoding() + 1);
    } else if (token.is("d")) {
      text += padded(unsigned{date.day()}, width);
    } else if (token.is("hs")) {
      const std::int64_t hours = section.has("a") ? (hour + 11) % 12 + 1 : hour;
      text += padded(token.is("h") ? hours : seconds % 60, width);
    } else if (token.is("[")) {
      const char unit = token.text[1];
      text += padded(seconds / (unit == 'h' ? 3600 : unit == 'm' ? 60 : 1), width - 1);
    } else if (token.is("0")) {
      text += std::exchange(fraction, {});
    } else {
      text += token.is("a") ? (hour < 12 ? "AM" : "PM") : token.is("@") ? "" : token.text;
    }
  }
  return text;
}

std::string bare_fraction(double value, const std::vector<FormatToken>& tokens) {
  const auto bar = std::ranges::find_if(tokens, [](const auto& it) { return it.is("/"); });
  std::string above;
  std::string below;
  for (auto it = tokens.begin(); it != tokens.end(); ++it) {
    if (it != bar) { (it < bar ? above : below) += it->text; }
  }
  const double whole = contains(trimmed(above), " ") ? std::floor(value) : 0;
  const double part = value - whole;
  double best = number_or(below, 0);
  if (best < 1) {
    best = 1;
    const auto error = [part](double it) { return std::abs(std::round(part * it) / it - part); };
    const auto digits =
        std::min<std::size_t>(below.find_first_not_of("?#0"), trimmed(below).size());
    for (int it = 2; it < std::pow(10, std::min<std::size_t>(digits, 3)); ++it) {
      if (error(it) < error(best) - 1e-12) { best = it; }
    }
  }
  const double top = std::round(part * best);
  if (top == 0 || (top == best && contains(trimmed(above), " "))) {
    return general(std::round(value));
  }
  return (whole > 0 ? general(whole) + " " : "") + general(top) + "/" + general(best);
}

std::string shown_fraction(double value, const std::vector<FormatToken>& tokens) {
  const auto is_place = [](const FormatToken& it) {
    return it.is("0#?") || as_number<int>(it.text).has_value();
  };
  const auto begin = std::ranges::find_if(tokens, is_place);
  const auto end = std::find_if(tokens.rbegin(), tokens.rend(), is_place).base();
  std::string before;
  std::string after;
  for (auto it = tokens.begin(); it != tokens.end(); ++it) {
    if (it < begin || it >= end) { (it < begin ? before : after) += it->text; }
    if (it->is("%")) { value *= 100; }
  }
  return before + bare_fraction(value, {begin, end}) + after;
}

/// Tells where a format puts the digits of a number, and how it groups and scales them.
struct DigitPlaces {
  std::vector<std::size_t> whole;     // the tokens before the point
  std::vector<std::size_t> decimals;  // those after it
  std::size_t exponent_digits = 0;
  bool groups = false;
  double factor = 1;

  explicit DigitPlaces(const std::vector<FormatToken>& tokens) {
    bool has_point = false;
    bool has_exponent = false;
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      const FormatToken& token = tokens[i];
      has_point = has_point || token.is(".");
      has_exponent = has_exponent || token.is("E");
      if (token.is("%")) { factor *= 100; }
      if (token.is(",") && !whole.empty()) {
        const bool is_between = i + 1 < tokens.size() && tokens[i + 1].is("0#?");
        groups = groups || is_between;
        factor /= is_between ? 1 : 1000;
      }
      if (!token.is("0#?")) { continue; }
      if (has_exponent) {
        ++exponent_digits;
      } else {
        (has_point ? decimals : whole).push_back(i);
      }
    }
  }
};

/// Returns the digits of a number times 10 to the `decimals`. A half is rounded up.
std::string rounded_digits(double value, std::size_t decimals) {
  const double scaled = number_or(general(value * std::pow(10, decimals)), 0.0);
  std::array<char, 400> digits{};
  const std::string text(
      digits.data(),
      std::to_chars(digits.begin(), digits.end(), std::round(scaled), std::chars_format::fixed, 0)
          .ptr);
  return std::string(decimals - std::min(decimals, text.size()), '0') +
         (text == "0" && decimals == 0 ? "" : text);
}

std::string shown_digits(double value, std::vector<FormatToken> tokens) {
  const DigitPlaces places(tokens);
  value *= places.factor;
  int exponent = 0;
  if (places.exponent_digits > 0 && value > 0) {
    const auto step = static_cast<int>(std::max<std::size_t>(places.whole.size(), 1));
    exponent = step * static_cast<int>(std::floor(std::log10(value) / step));
    value /= std::pow(10, exponent);
  }
  std::string digits = rounded_digits(value, std::min<std::size_t>(places.decimals.size(), 30));
  std::vector<std::string> shown(tokens.size());
  bool is_needed = false;
  for (auto place = places.decimals.rbegin(); place != places.decimals.rend() && !digits.empty();
       ++place) {
    is_needed = is_needed || digits.back() != '0' || tokens[*place].is("0");
    if (is_needed) { shown[*place] = digits.back(); }
    digits.pop_back();
  }
  const auto zero = std::ranges::find_if(places.whole, [&](auto i) { return tokens[i].is("0"); });
  const auto least = static_cast<std::size_t>(places.whole.end() - zero);
  digits.insert(0, least - std::min(least, digits.size()), '0');
  std::string before;  // the digits that have no place
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const std::size_t left = digits.size() - i;
    std::string& place =
        places.whole.empty()
            ? before
            : shown[places.whole[places.whole.size() - std::min(left, places.whole.size())]];
    place += digits[i];
    if (places.groups && left > 1 && left % 3 == 1) { place += ','; }
  }
  std::string text;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const FormatToken& token = tokens[i];
    if (token.is("E")) {
      text += (exponent < 0 ? "E-" : "E+") + padded(std::abs(exponent), places.exponent_digits);
    } else if (token.is(".")) {
      text += std::exchange(before, {}) + (is_needed ? "." : "");
    } else {
      text += token.is("@") ? general(value) : token.is("0#?,") ? shown[i] : token.text;
    }
  }
  return text;
}

bool meets(double value, std::string_view condition) {
  const std::string_view sign = condition.substr(0, condition.find_first_not_of("<>="));
  const double bound = number_or(condition.substr(sign.size()), 0.0);
  return contains(sign, value < bound ? "<" : value > bound ? ">" : "=");
}

}  // namespace

std::string_view built_in_format(unsigned id) {
  static const std::map<unsigned, std::string_view> kFormats{
      {1, "0"},         {2, "0.00"},        {3, "#,##0"},
      {4, "#,##0.00"},  {5, "#,##0"},       {6, "#,##0"},
      {7, "#,##0.00"},  {8, "#,##0.00"},    {9, "0%"},
      {10, "0.00%"},    {11, "0.00E+00"},   {12, "# ?/?"},
      {13, "# ?\?/??"}, {15, "d-mmm-yy"},   {16, "d-mmm"},
      {17, "mmm-yy"},   {18, "h:mm AM/PM"}, {19, "h:mm:ss AM/PM"},
      {20, "h:mm"},     {21, "h:mm:ss"},    {22, "yyyy-mm-dd h:mm"},
      {32, "h:mm"},     {33, "h:mm:ss"},    {37, "#,##0"},
      {38, "#,##0"},    {39, "#,##0.00"},   {40, "#,##0.00"},
      {41, "#,##0"},    {42, "#,##0"},      {43, "#,##0.00"},
      {44, "#,##0.00"}, {45, "mm:ss"},      {46, "[h]:mm:ss"},
      {47, "mm:ss.0"},  {48, "##0.0E+0"}};
  if (const auto found = kFormats.find(id); found != kFormats.end()) { return found->second; }
  // Times in Chinese, and dates in Japanese.
  if (id == 34 || id == 35 || id == 55 || id == 56) { return "[<1]h:mm:ss;yyyy-mm-dd"; }
  return id == 14 || (id >= 27 && id <= 36) || (id >= 50 && id <= 58) ? "yyyy-mm-dd" : "";
}

std::string shown_number(double value, std::string_view format, bool from_1904) {
  constexpr double kLastDay = 2'958'466;  // of the year 9999
  if (format.empty() || !std::isfinite(value)) { return general(value); }
  std::vector<FormatSection> sections = sections_of(format);
  std::size_t index = value < 0 && sections.size() > 1    ? 1
                      : value == 0 && sections.size() > 2 ? 2
                                                          : 0;
  bool needs_minus = value < 0 && index == 0;
  if (!sections[0].condition.empty()) {
    index = 0;
    while (index + 1 < sections.size() && !sections[index].condition.empty() &&
           !meets(value, sections[index].condition)) {
      ++index;
    }
    needs_minus = value < 0;
  }
  FormatSection& section = sections[index];
  settle_letters(section);
  const double size = std::abs(value);
  const bool is_time = section.has("ymdhs[");
  const bool is_fraction = section.has("/") && section.has("?");
  if (is_time && size >= kLastDay) { return general(value); }
  std::string text = folded(is_time       ? shown_time(size, section, from_1904)
                            : is_fraction ? shown_fraction(size, section.tokens)
                                          : shown_digits(size, section.tokens));
  // A format may show a loss only by its colour.
  const bool has_sign = signs_in(section) > (index > 0 ? signs_in(sections[0]) : 0);
  if (value < 0 && !has_sign) { needs_minus = text.find_first_of("123456789") != text.npos; }
  return needs_minus && !text.starts_with('-') ? "-" + text : text;
}

std::string stored_value(double value, std::string_view format, bool from_1904) {
  using enum document::Stored;
  if (format.empty() || format == "General") { return static_cast<char>(Number) + general(value); }
  FormatSection section = sections_of(format)[0];
  settle_letters(section);
  if (!section.has("ymdhs[")) {
    return static_cast<char>(Number) + general(section.has("%") ? 100 * value : value);
  }
  // A time of day may be the look of a whole date. No duration lasts ten years.
  constexpr double kDaysMax = 3650;
  if (section.has("hs[") && !section.has("yd") && (section.condition.empty() || value < 1)) {
    return static_cast<char>(Hours) +
           general(24 * (value > kDaysMax ? std::fmod(value, 1) : value));
  }
  return static_cast<char>(Day) + shown_number(value, "yyyymmdd", from_1904);
}

}  // namespace murmur::extract
