#include "answers/votes/han_numeral.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "answers/votes/characters.h"

namespace murmur::moa {
namespace {

/// Values are counted in ten-thousandths, so that "1.1 万" is exact.
constexpr std::int64_t kHanOne = 10'000;
constexpr std::int64_t kMyriad = 10'000;
constexpr std::int64_t kHanValueMax = 100'000'000'000'000 * kHanOne;

std::optional<int> han_digit(char32_t code) {
  constexpr std::array<std::u32string_view, 10> kForms{
      U"零〇", U"一壹壱", U"二两兩贰貳弐", U"三叁參参", U"四肆",
      U"五伍", U"六陆陸", U"七柒",         U"八捌",     U"九玖"};
  for (std::size_t digit = 0; digit < kForms.size(); ++digit) {
    if (kForms[digit].find(code) != std::u32string_view::npos) { return static_cast<int>(digit); }
  }
  return std::nullopt;
}

/// Returns the factor of the unit at the start of a text, or 0.
std::int64_t han_unit_at(std::string_view text) {
  constexpr std::array<std::pair<std::u32string_view, std::int64_t>, 6> kUnits{
      {{U"十拾", 10},
       {U"百佰백", 100},
       {U"千仟천", 1000},
       {U"万萬만", kMyriad},
       {U"亿億억", kMyriad * kMyriad},
       {U"兆", kMyriad * kMyriad * kMyriad}}};
  constexpr std::u32string_view kMeasures = U"克米瓦卡焦帕赫伏字";  // "千克" is a kilogram
  const CodePoint sign = first_code_point(text);
  const char32_t next = first_code_point(text.substr(sign.size)).code;
  const bool is_prefix = sign.code == U'千' || sign.code == U'兆';
  if (is_prefix && kMeasures.find(next) != std::u32string_view::npos) { return 0; }
  if (text.starts_with("百分点") || text.starts_with("百分點")) { return 0; }
  for (const auto& [forms, factor] : kUnits) {
    if (forms.find(sign.code) != std::u32string_view::npos) { return factor; }
  }
  return 0;
}

/// Returns a text without the space that plain() puts between digits and characters.
std::string_view behind_gap(std::string_view text) {
  return text.substr(text.starts_with(' ') ? 1 : 0);
}

/// Removes a decimal in ASCII or one Han digit from the start of a text, and returns its value.
std::optional<std::int64_t> take_count(std::string_view& text) {
  constexpr std::size_t kWholeDigitsMax = 9;
  const CodePoint sign = first_code_point(text);
  if (const auto digit = han_digit(sign.code)) {
    text.remove_prefix(sign.size);
    return *digit * kHanOne;
  }
  std::int64_t value = 0;
  std::size_t at = 0;
  for (; at < text.size() && is_digit(text[at]); ++at) {
    if (at == kWholeDigitsMax) { return std::nullopt; }
    value = 10 * value + (text[at] - '0') * kHanOne;
  }
  if (at == 0) { return std::nullopt; }
  if (at + 1 < text.size() && text[at] == '.' && is_digit(text[at + 1])) {
    std::int64_t place = kHanOne / 10;
    for (++at; at < text.size() && is_digit(text[at]); ++at, place /= 10) {
      value += (text[at] - '0') * place;
    }
  }
  text.remove_prefix(at);
  return value;
}

/// Removes all Han digits from the start of a text, and returns them in ASCII.
std::string take_han_digits(std::string_view& text) {
  std::string digits;
  while (const auto digit = han_digit(first_code_point(text).code)) {
    digits += static_cast<char>('0' + *digit);
    text.remove_prefix(first_code_point(text).size);
  }
  return digits;
}

/// Removes "点五" from the start of a text, and returns its value; 0 if there is none.
std::int64_t take_han_decimals(std::string_view& text) {
  constexpr std::string_view kPoint = "点";
  if (!text.starts_with(kPoint) && !text.starts_with("點")) { return 0; }
  std::string_view rest = text.substr(kPoint.size());
  const std::string digits = "0." + take_han_digits(rest);
  if (digits == "0." || han_unit_at(rest) == 10) { return 0; }  // "三点二十" is a time
  text = rest;
  std::string_view decimal = digits;
  return take_count(decimal).value_or(0);
}

/// The sum of a numeral's parts so far.
struct HanSum {
  std::int64_t total = 0;
  std::int64_t last_unit = 0;   // 0 before the first one
  std::int64_t large_unit = 0;  // the last one from 万 on
  std::int64_t closed = 0;      // the part of the total up to that unit

  /// Adds a count of a unit. Returns false, and changes nothing, if they do not belong here.
  bool add(std::optional<std::int64_t> count, std::int64_t unit) {
    if (unit < kMyriad) {
      const bool descends = last_unit == 0 || unit < last_unit;
      if (!descends || count.value_or(0) > kHanValueMax / unit - total / unit) { return false; }
      total += count.value_or(kHanOne) * unit;
    } else {
      const std::int64_t kept = unit < large_unit ? closed : 0;  // "一亿两千万", but "三万亿"
      const std::int64_t factor = total - kept + count.value_or(0);
      const bool fits = factor > 0 && factor <= (kHanValueMax - kept) / unit;
      if (!fits || unit == large_unit) { return false; }
      total = closed = kept + factor * unit;
      large_unit = unit;
    }
    last_unit = unit;
    return true;
  }
};

/// Removes a number from the start of a text, and returns its value.
std::optional<std::int64_t> take_han_number(std::string_view& text, bool is_japanese) {
  HanSum sum;
  const std::size_t size = text.size();
  bool skips_places = false;  // the last digit was a zero
  while (true) {
    std::string_view rest = text.size() < size ? behind_gap(text) : text;
    const std::string_view part = rest;
    std::optional<std::int64_t> count = take_count(rest);
    if (count) { *count += take_han_decimals(rest); }
    if (count == 0 && sum.last_unit > 0 && !is_digit(part[0]) && !skips_places) {
      skips_places = true;
      text = rest;
      continue;
    }
    const std::string_view unit = count ? behind_gap(rest) : rest;
    if (han_unit_at(unit) > 0 && sum.add(count, han_unit_at(unit))) {
      text = unit.substr(first_code_point(unit).size);
      skips_places = false;
      continue;
    }
    if (!count || (sum.last_unit > 0 && *count / kHanOne >= sum.last_unit)) { break; }
    // Chinese leaves out the last unit: "两千五" is 2500.
    const bool is_one_digit = code_point_count(part.substr(0, part.size() - rest.size())) == 1;
    const bool is_short = is_one_digit && !is_japanese && !skips_places && sum.last_unit > 0;
    sum.total += *count * (is_short ? sum.last_unit / 10 : 1);
    text = rest;
    break;
  }
  return text.size() < size ? std::optional(sum.total) : std::nullopt;
}

std::string han_value_text(std::int64_t value) {
  const std::string whole = std::to_string(value / kHanOne);
  if (value % kHanOne == 0) { return whole; }
  return whole + "." + std::to_string(kHanOne + value % kHanOne).substr(1);
}

}  // namespace

std::optional<HanNumeral> han_numeral_at(std::string_view text, bool is_japanese) {
  constexpr std::size_t kYearDigitsMin = 3;
  constexpr std::size_t kNumeralBytesMax = 120;
  text = text.substr(0, kNumeralBytesMax);
  std::string_view rest = text;
  const std::string spelled = take_han_digits(rest);
  if (spelled.size() >= kYearDigitsMin) { return HanNumeral{spelled, text.size() - rest.size()}; }
  if (spelled.size() > 1) { return std::nullopt; }  // "三四" is "three or four"
  rest = text;
  const auto value = take_han_number(rest, is_japanese);
  if (!value) { return std::nullopt; }
  for (const std::string_view parts_of : {"分之", "分の", "분의"}) {
    if (!behind_gap(rest).starts_with(parts_of)) { continue; }
    std::string_view behind = behind_gap(behind_gap(rest).substr(parts_of.size()));
    if (const auto above = take_han_number(behind, is_japanese)) {
      const bool is_percent = text.starts_with("百");  // which counts as its number, as "25%" does
      return HanNumeral{han_value_text(*above) + (is_percent ? "" : "/" + han_value_text(*value)),
                        text.size() - behind.size()};
    }
  }
  const std::string_view read = text.substr(0, text.size() - rest.size());
  if (std::ranges::none_of(read, is_beyond_ascii)) { return std::nullopt; }
  return HanNumeral{han_value_text(*value), read.size()};
}

}  // namespace murmur::moa
