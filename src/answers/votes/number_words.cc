#include "answers/votes/number_words.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "answers/votes/characters.h"
#include "answers/votes/han_numeral.h"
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

}  // namespace murmur::moa
