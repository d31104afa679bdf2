#include "answers/votes/number_words.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "answers/language/characters.h"
#include "answers/votes/number_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/wording.h"

namespace murmur::moa {
namespace {

using WordViews = std::span<const std::string_view>;

struct Spelled {
  std::uint64_t value = 0;
  std::size_t words = 0;
};

/// Reads the longest entry of the vocabulary with which these words begin.
Spelled number_entry_at(WordViews words, Tongue tongue) {
  constexpr std::size_t kEntryWordsMax = 4;  // "quatre-vingt-dix-sept"
  Spelled longest;
  std::string keys;
  for (std::size_t i = 0; i < std::min(words.size(), kEntryWordsMax); ++i) {
    keys += word_key(words[i]);
    if (const auto value = number_named(keys, tongue)) { longest = {*value, i + 1}; }
  }
  return longest;
}

/// Reads a number below 1000. A short word may follow its hundreds: "two hundred and six".
Spelled hundreds_at(WordViews words, Tongue tongue) {
  constexpr std::size_t kLinkLettersMax = 3;
  const Spelled hundreds = number_entry_at(words, tongue);
  if (hundreds.value < 100) { return hundreds; }
  for (std::size_t at = hundreds.words; at < std::min(hundreds.words + 2, words.size()); ++at) {
    const Spelled rest = number_entry_at(words.subspan(at), tongue);
    if (rest.words > 0 && rest.value < 100) {
      return {hundreds.value + rest.value, at + rest.words};
    }
    if (code_point_count(words[at]) > kLinkLettersMax) { break; }
  }
  return hundreds;
}

Spelled spelled_at(WordViews words, Tongue tongue) {
  Spelled sum;
  for (std::size_t last_power = SIZE_MAX;;) {
    const Spelled part = hundreds_at(words.subspan(sum.words), tongue);
    if (part.words == 0) { return sum; }
    const std::size_t end = sum.words + part.words;
    const std::size_t power = end < words.size() ? power_named(words[end], tongue) : 0;
    if (power == 0 || power >= last_power) { return {sum.value + part.value, end}; }
    std::uint64_t value = part.value;
    for (std::size_t i = 0; i < power; ++i) { value *= 10; }
    sum = {sum.value + value, end + 1};
    last_power = power;
  }
}

std::string_view span_of(WordViews words) {
  return {words.front().data(), words.back().data() + words.back().size()};
}

/// Returns whether a Han numeral is meant as one. `word` is the dictionary's word in which it
/// begins, and `behind` is the text after it.
bool counts_something(std::string_view numeral, std::string_view word, std::string_view behind,
                      Notation notation) {
  constexpr std::u32string_view kEveryday = U"二两兩三四五六七八九十";
  const char32_t first = first_code_point(numeral).code;
  const bool is_unit = first == U'百' || first == U'千';
  if (code_point_count(numeral) > 1) { return numeral != "千万" || notation.is_japanese; }
  const char32_t next = first_code_point(behind).code;
  if (word == numeral && !is_han(next)) { return true; }
  if (is_unit) { return notation.is_japanese && word == numeral; }
  // The word may add a measure to it, as "三个" does; "三角形" is no number, and "十分" means
  // "very".
  return kEveryday.find(first) != std::u32string_view::npos && code_point_count(word) <= 2 &&
         word != "十分";
}

struct Found {
  std::optional<std::string> form;
  std::string_view text;
};

/// Reads the number that begins with the first of these words. `rest` is the text from there on.
Found spelled_with(WordViews words, std::string_view rest, Notation notation) {
  if (!is_han(first_code_point(rest).code)) {
    const Spelled number = spelled_at(words, notation.tongue);
    if (number.words == 0) { return {}; }
    const bool is_last = number.words == words.size() && notation.tongue != Tongue::English;
    if (number.value == 1 && !is_last) { return {}; }
    return {std::to_string(number.value), span_of(words.first(number.words))};
  }
  const bool is_negative = rest.starts_with("负") || rest.starts_with("負");
  // The dictionary may join a numeral to the verb before it: "有三", "是八".
  const bool follows_verb = rest.starts_with("有") || rest.starts_with("是");
  const std::size_t skipped = is_negative || follows_verb ? first_code_point(rest).size : 0;
  const auto numeral = han_numeral_at(rest.substr(skipped), notation.is_japanese);
  if (!numeral || (follows_verb && words[0].size() == skipped)) { return {}; }
  const std::size_t end = skipped + numeral->size;
  if (!counts_something(rest.substr(skipped, numeral->size), words[0].substr(skipped),
                        rest.substr(end), notation)) {
    return {};
  }
  return {as_number((is_negative ? "-" : "") + numeral->digits),
          rest.substr(0, std::max(end, words[0].size()))};
}

}  // namespace

std::optional<std::string> spelled_number(std::string_view part, Notation notation,
                                          std::string_view given) {
  const std::vector<std::string_view> words = split_words(part);
  Found best;
  std::size_t end = 0;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto at = static_cast<std::size_t>(words[i].data() - part.data());
    if (at < end || (i > 0 && words[i - 1] == "第")) { continue; }  // which makes an ordinal
    Found found = spelled_with(WordViews(words).subspan(i), part.substr(at), notation);
    end = at + found.text.size();
    if (!found.form || given.find(words_of(found.text)) != std::string_view::npos) { continue; }
    if (notation.tongue == Tongue::English) { return found.form; }
    // A short word may be a number in one language and a particle in this one: "dos".
    if (found.text.size() > best.text.size()) { best = std::move(found); }
  }
  return best.form;
}

std::optional<std::string> as_han_number(std::string_view text, Notation notation) {
  const auto numeral = han_numeral_at(text, notation.is_japanese);
  return numeral && numeral->size == text.size() ? as_number(numeral->digits) : std::nullopt;
}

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
