#include "answers/votes/notation.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "answers/language/characters.h"
#include "answers/votes/number_words.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kGroupDigits = 3;

/// Runs of digits with one sign between each two of them.
struct DigitGroups {
  std::string_view text;
  std::vector<std::string_view> groups;
  std::string signs;
};

std::string_view leading_digits(std::string_view text) {
  return text.substr(0, text.find_first_not_of("0123456789"));
}

/// Returns whether the first `count` groups are the thousands of one number. India groups the
/// higher digits in pairs: "12,34,567".
bool are_thousands(const DigitGroups& run, std::size_t count) {
  if (count == 1) { return true; }
  const std::string_view first = run.groups[0];
  if (first.size() > kGroupDigits || first[0] == '0') { return false; }
  const bool is_indian = run.signs[0] == ',' && first.size() <= 2 && run.groups[1].size() == 2;
  for (std::size_t i = 1; i < count; ++i) {
    const std::size_t digits = is_indian && i + 1 < count ? 2 : kGroupDigits;
    if (run.groups[i].size() != digits || run.signs[i - 1] != run.signs[0]) { return false; }
  }
  return true;
}

/// Returns whether a space between a numeral and the digits at the start of `behind` joins them.
bool joins_by_space(const DigitGroups& run, std::string_view behind, Tongue tongue) {
  const std::string_view group = leading_digits(behind);
  const bool begins = run.signs.empty() && run.groups[0].size() <= kGroupDigits;
  if (group.size() != kGroupDigits || (!begins && !run.signs.ends_with(' '))) { return false; }
  behind.remove_prefix(group.size());
  if (behind.starts_with('/') || behind.starts_with('-')) { return false; }  // "3 100-Euro-Scheine"
  return tongue != Tongue::English || group == "000";
}

/// Requires a text that begins with a digit.
DigitGroups digit_groups_at(std::string_view text, Tongue tongue) {
  DigitGroups run{{}, {leading_digits(text)}, {}};
  std::size_t end = run.groups[0].size();
  while (end + 1 < text.size() && is_digit(text[end + 1])) {
    const char sign = text[end];
    const std::string_view behind = text.substr(end + 1);
    const bool joins = sign == '.' || sign == ',' || sign == '\'' ||
                       (sign == ' ' && joins_by_space(run, behind, tongue));
    if (!joins) { break; }
    run.signs += sign;
    run.groups.push_back(leading_digits(behind));
    end += 1 + run.groups.back().size();
  }
  run.text = text.substr(0, end);
  return run;
}

bool may_be_whole(const DigitGroups& run) { return are_thousands(run, run.groups.size()); }

bool may_have_decimals(const DigitGroups& run) {
  if (!run.signs.ends_with('.') && !run.signs.ends_with(',')) { return false; }
  const bool is_new_sign = run.signs.size() == 1 || run.signs.back() != run.signs[0];
  return is_new_sign && are_thousands(run, run.groups.size() - 1);
}

/// Decides a numeral that may be both, such as "1.250".
bool is_meant_whole(const DigitGroups& run, Notation notation) {
  const bool has_point = run.signs == ".";
  // Small models mix both notations in one text, and have no use for three zeros as decimals.
  if (run.groups[1] == "000" && (!has_point || notation.tongue != Tongue::English)) { return true; }
  if (notation.sign == DecimalSign::Unknown) { return !has_point || run.text.ends_with("00"); }
  return has_point == (notation.sign == DecimalSign::Comma);
}

/// Returns whether the numeral from `begin` to `end` fills a pair of brackets: "(3,5)", "[-1,2)".
bool is_bracketed_pair(std::string_view text, std::size_t begin, std::size_t end) {
  if (begin > 0 && text[begin - 1] == '-') { --begin; }
  return begin > 0 && (text[begin - 1] == '(' || text[begin - 1] == '[') && end < text.size() &&
         (text[end] == ')' || text[end] == ']');
}

std::string plain_numeral(const DigitGroups& run, Notation notation, bool is_pair) {
  const bool has_decimals = may_have_decimals(run) && !(is_pair && run.signs == ",");
  const bool is_whole = may_be_whole(run) && (!has_decimals || is_meant_whole(run, notation));
  if (!is_whole && !has_decimals) { return std::string(run.text); }
  std::string digits;
  for (const std::string_view group : run.groups) { digits += group; }
  if (!is_whole) { digits.insert(digits.size() - run.groups.back().size(), "."); }
  return digits;
}

/// Joins digits and the Han units behind them, and reads the words that make them negative.
std::string with_han_units_applied(std::string_view text, bool is_japanese) {
  std::string out;
  while (!text.empty()) {
    const std::size_t begin = std::min(text.find_first_of("0123456789"), text.size());
    out += text.substr(0, begin);
    text.remove_prefix(begin);
    if (text.empty()) { break; }
    for (const std::string_view minus : {"负 ", "負 ", "零下 ", "マイナス "}) {
      if (out.ends_with(minus)) { out.replace(out.size() - minus.size(), minus.size(), " -"); }
    }
    const auto numeral = han_numeral_at(text, is_japanese);
    const std::string_view read =
        text.substr(0, numeral ? numeral->size : text.find_first_not_of("0123456789."));
    text.remove_prefix(read.size());
    out += numeral ? std::string_view(numeral->digits) : read;
    if (numeral && is_in_word(first_code_point(text).code)) { out += ' '; }
  }
  return out;
}

}  // namespace

DecimalSign decimal_sign_in(std::string_view text) {
  bool has_point = false;
  bool has_comma = false;
  for (std::size_t at = 0; (at = text.find_first_of("0123456789", at)) != std::string_view::npos;) {
    const DigitGroups run = digit_groups_at(text.substr(at), Tongue::Any);
    const bool is_pair = is_bracketed_pair(text, at, at + run.text.size());
    at += run.text.size();
    if (run.signs.empty() || is_pair || may_be_whole(run) == may_have_decimals(run)) { continue; }
    const bool groups = may_be_whole(run);
    has_point = has_point || run.signs.back() == (groups ? ',' : '.');
    has_comma = has_comma || run.signs.back() == (groups ? '.' : ',');
  }
  if (has_point == has_comma) { return DecimalSign::Unknown; }
  return has_point ? DecimalSign::Point : DecimalSign::Comma;
}

std::string with_plain_numerals(std::string_view text, Notation notation) {
  std::string out;
  std::size_t end = 0;
  for (std::size_t at = 0; (at = text.find_first_of("0123456789", end)) != text.npos;) {
    out += text.substr(end, at - end);
    const DigitGroups run = digit_groups_at(text.substr(at), notation.tongue);
    end = at + run.text.size();
    out += plain_numeral(run, notation, is_bracketed_pair(text, at, end));
  }
  out += text.substr(end);
  if (std::ranges::none_of(out, is_beyond_ascii)) { return out; }
  return with_han_units_applied(out, notation.is_japanese);
}

Setting setting_for(std::string_view text, const Asked& asked) {
  using document::Script;
  Notation notation{.tongue = tongue_of(asked.words)};
  if (notation.tongue == Tongue::Any) {  // a question such as "17 * 24?" has no language
    notation.tongue = tongue_of(words_of(plain(text.substr(0, kSentenceBytesMax))));
  }
  if (notation.tongue == Tongue::Any) {
    const std::string lower = plain(text);
    const Script script = asked.script == Script::Latin ? document::script_of(lower) : asked.script;
    notation.is_japanese = script == Script::Japanese;
    if (script == Script::Latin || script == Script::Cyrillic || script == Script::Other) {
      notation.sign = decimal_sign_in(lower);
      if (notation.sign == DecimalSign::Unknown) { notation.sign = decimal_sign_in(asked.words); }
    }
  }
  Setting setting{asked, notation};
  setting.asked.words = with_plain_numerals(asked.words, notation);
  return setting;
}

std::string as_read(std::string_view text, const Setting& setting) {
  return with_latin_labels(with_plain_numerals(plain_with_case(text), setting.notation),
                           setting.asked);
}

std::string_view without_thoughts(std::string_view text) {
  text = behind_last(text, "</think>");
  return trimmed(text).starts_with("<think>") ? std::string_view() : text;
}

}  // namespace murmur::moa
