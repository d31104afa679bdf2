#include "answers/votes/notation.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "answers/language/characters.h"
#include "answers/language/numbers.h"
#include "answers/votes/number_words.h"
#include "answers/votes/option_form.h"
#include "answers/votes/plain_text.h"
#include "answers/votes/sentence.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Returns the decimal mark of a figure that may have either, such as "1.250".
char mark_meant(std::string_view figure, Notation notation) {
  const bool has_point = figure.find('.') != figure.npos;
  // Small models mix both notations in one text, and have no use for three zeros as decimals.
  if (figure.ends_with("000") && (!has_point || notation.tongue != Tongue::English)) {
    return has_point ? ',' : '.';
  }
  const bool is_round = has_point && figure.ends_with("00");
  if (notation.sign == DecimalSign::Unknown) { return is_round ? ',' : '.'; }
  return notation.sign == DecimalSign::Comma ? ',' : '.';
}

/// Returns whether a figure, a view of the text, fills a pair of brackets: "(3,5)", "[-1,2)".
bool is_bracketed_pair(std::string_view text, std::string_view figure) {
  std::string_view before = text_before(text, figure);
  if (before.ends_with('-')) { before.remove_suffix(1); }
  const std::string_view behind = text_behind(text, figure);
  return (before.ends_with('(') || before.ends_with('[')) &&
         (behind.starts_with(')') || behind.starts_with(']'));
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
  for (const std::string_view figure : document::figures_in(text, document::Spaces::Always)) {
    const bool fits_point = document::read_figure(figure, '.').has_value();
    const bool fits_comma = document::read_figure(figure, ',').has_value();
    if (fits_point == fits_comma || is_bracketed_pair(text, figure)) { continue; }
    (fits_point ? has_point : has_comma) = true;
  }
  if (has_point == has_comma) { return DecimalSign::Unknown; }
  return has_point ? DecimalSign::Point : DecimalSign::Comma;
}

std::string with_plain_numerals(std::string_view text, Notation notation) {
  std::string out;
  std::size_t end = 0;
  using enum document::Spaces;
  const auto spaces = notation.tongue == Tongue::English ? BeforeZeros : Always;
  for (const std::string_view figure : document::figures_in(text, spaces)) {
    const bool is_pair =
        is_bracketed_pair(text, figure) && figure.find_first_of(". '") == text.npos;
    const auto read = is_pair ? document::read_figure(figure, '.')
                              : document::figure_preferring(figure, mark_meant(figure, notation));
    out.append(text_before(text, figure).substr(end)).append(read ? read->plain : figure);
    end = text_before(text, figure).size() + figure.size();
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
