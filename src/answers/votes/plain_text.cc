#include "answers/votes/plain_text.h"

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "answers/language/characters.h"
#include "answers/votes/wording.h"
#include "base/result.h"

namespace murmur::moa {
namespace {

/// A LaTeX command or a piece of markup: its length, and the text that it stands for.
struct Sign {
  std::size_t size;
  std::string meaning;
  bool is_fraction = false;
  bool parts_words = false;  // a space follows it if a word does
};

Sign command_at(std::string_view text) {
  constexpr std::array<std::string_view, 6> kOfTypeOnly{"text",   "textbf", "mathrm",
                                                        "mathbf", "left",   "right"};
  std::size_t end = 1;
  while (end < text.size() && is_letter(text[end])) { ++end; }
  const std::string_view name = text.substr(1, end - 1);
  if (name.empty()) {  // such as \( or \%, where the second character may count
    const bool counts = text.size() > 1 && (text[1] == '%' || is_word(text[1]));
    return {std::min<std::size_t>(counts ? 1 : 2, text.size()), ""};
  }
  if (name.ends_with("frac")) {
    const std::string_view parts = text.substr(end, 2);  // single digits need no braces
    const bool is_short = parts.size() == 2 && std::ranges::all_of(parts, is_digit);
    return is_short ? Sign{end + 2, {parts[0], '/', parts[1]}, true} : Sign{end, "", true};
  }
  const bool of_type = std::find(kOfTypeOnly.begin(), kOfTypeOnly.end(), name) != kOfTypeOnly.end();
  return {end, std::string(of_type ? "" : name)};
}

/// Returns the signs that Unicode's properties do not explain.
std::optional<Sign> markup_at(std::string_view text) {
  using Replacement = std::pair<std::string_view, const char*>;
  constexpr std::array<Replacement, 21> kMarkup{
      {
          {"}{", "/"},  // the middle of \frac{15}{2}
          {"’", "'"},   {"√", "sqrt"}, {"π", "pi"}, {"±", "pm"}, {"**", ""}, {"`", ""},
          {"\"", ""},   {"$", ""},     {"{", ""},   {"}", ""},   {"¿", ""},  {"¡", ""},
          {"—", " - "}, {"⁄", "/"},    {"٫", "."},  {"٬", ""},   {"٪", "%"}, {"ـ", ""},
          {"İ", "I"},   {"ำ", "ำ"},  // ICU's Thai dictionary does not know its compatibility form
      }};
  if (text[0] == '\\') { return command_at(text); }
  for (const auto& [sign, meaning] : kMarkup) {
    if (text[0] == sign[0] && text.starts_with(sign)) { return Sign{sign.size(), meaning}; }
  }
  return std::nullopt;
}

template <const icu::Normalizer2* (*Form)(UErrorCode&)>
std::string normalized_by(const icu::UnicodeString& text) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const normalizer = Form(error);
  MURMUR_ASSERT(U_SUCCESS(error));
  std::string out;
  return normalizer->normalize(text, error).toUTF8String(out);
}

bool is_of_kind(char32_t code, UDecompositionType kind) {
  return u_getIntPropertyValue(static_cast<UChar32>(code), UCHAR_DECOMPOSITION_TYPE) == kind;
}

/// Returns the ASCII sign for a punctuation mark that ends a sentence or a clause.
std::string as_ascii_stop(UChar32 code, const std::string& compatible) {
  if (!is_beyond_ascii(compatible[0])) { return compatible; }
  if (code == U'؟') { return "?"; }
  return u_hasBinaryProperty(code, UCHAR_S_TERM) != 0 ? "." : ",";
}

/// Returns what the first character of `text` stands for. It is beyond ASCII, and follows `before`.
Sign unicode_sign_at(std::string_view text, char32_t before) {
  const auto [point, size] = first_code_point(text);
  const auto code = static_cast<UChar32>(point);
  const auto has = [&](UProperty property) { return u_hasBinaryProperty(code, property) != 0; };
  const auto is_decimal = [](char32_t it) { return u_isdigit(static_cast<UChar32>(it)) != 0; };
  if (is_decimal(point)) { return {size, std::to_string(u_charDigitValue(code))}; }
  const bool is_arabic_vowel = code >= 0x064B && code <= 0x0652;  // writers mostly leave them out
  if (u_charType(code) == U_CURRENCY_SYMBOL || has(UCHAR_DEFAULT_IGNORABLE_CODE_POINT) ||
      is_arabic_vowel) {
    return {size, ""};
  }
  std::string usual = normalized_by<icu::Normalizer2::getNFKCInstance>(icu::UnicodeString(code));
  const bool is_minus = has(UCHAR_DASH);
  if (is_of_kind(point, U_DT_SUPER) && (is_digit(usual[0]) || is_minus)) {
    return {size, (is_of_kind(before, U_DT_SUPER) ? "" : "^") + (is_minus ? "-" : usual)};
  }
  if (is_minus) { return {size, "-"}; }
  if (is_of_kind(point, U_DT_SUB) && is_decimal(before)) { return {size, "_" + usual}; }
  if (is_of_kind(point, U_DT_CIRCLE)) { return {size, "(" + usual + ")", false, true}; }
  if (const std::size_t slash = usual.find("⁄"); slash != std::string::npos) {
    return {size, usual.replace(slash, std::string_view("⁄").size(), "/"), true};
  }
  if (has(UCHAR_TERMINAL_PUNCTUATION)) {
    // A wide comma between narrow digits parts the items of a list.
    const bool joins = usual == "." || usual == ":" || (usual == "," && before > U'9');
    const bool is_in_numeral =
        joins && is_decimal(before) && is_decimal(first_code_point(text.substr(size)).code);
    return {size, as_ascii_stop(code, usual), false, !is_in_numeral};
  }
  const bool is_bracket =
      u_charType(code) == U_START_PUNCTUATION || u_charType(code) == U_END_PUNCTUATION;
  if (has(UCHAR_QUOTATION_MARK) || (is_bracket && is_beyond_ascii(usual[0]))) {
    return {size, "", false, true};
  }
  if (usual == "(") { return {size, " ("}; }
  const bool closes = usual == ")";
  return {size, std::move(usual), false, closes};
}

/// Returns how many bytes at the start of a text are ASCII, and cannot begin markup.
std::size_t unchanged_size(std::string_view text) {
  const auto may_change = [](char c) {
    return is_beyond_ascii(c) || c == '\\' || c == '{' || c == '}' || c == '*' || c == '`' ||
           c == '"' || c == '$';
  };
  return static_cast<std::size_t>(std::ranges::find_if(text, may_change) - text.begin());
}

Sign sign_at(std::string_view text, char32_t before) {
  if (auto markup = markup_at(text)) { return *std::move(markup); }
  return is_beyond_ascii(text[0]) ? unicode_sign_at(text, before) : Sign{1, {text[0]}};
}

/// Returns whether a space belongs between a text and the sign that follows it.
bool needs_space(std::string_view text, const Sign& sign, bool is_parted) {
  if (text.empty() || is_space(text.back()) || text.back() == '(') { return false; }
  // The fraction in "2½" is not another digit of its whole number.
  if (sign.is_fraction && is_digit(text.back())) { return true; }
  const char32_t last = last_code_point(text).code;
  const char32_t next = first_code_point(sign.meaning).code;
  const auto is_glued = [](char32_t it) { return it > 0x7F && (is_unspaced(it) || is_hangul(it)); };
  if (!is_parted && is_glued(last) == is_glued(next)) { return false; }
  return is_in_word(next) || next == U'(' || next == U'-';
}

}  // namespace

std::string plain_with_case(std::string_view text) {
  std::string out;
  char32_t before = 0;
  bool is_parted = false;
  while (!text.empty()) {
    // Most text needs no change.
    const bool may_copy = !is_parted && (out.empty() || !is_beyond_ascii(out.back()));
    if (const std::size_t size = may_copy ? unchanged_size(text) : 0; size > 0) {
      out += text.substr(0, size);
      before = static_cast<char32_t>(out.back());
      text.remove_prefix(size);
      continue;
    }
    const Sign sign = sign_at(text, before);
    if (needs_space(out, sign, is_parted)) { out += ' '; }
    const bool doubles_space = sign.meaning == " (" && (out.empty() || is_space(out.back()));
    out += doubles_space ? "(" : sign.meaning;
    is_parted = sign.parts_words || (is_parted && sign.meaning.empty());
    before = first_code_point(text).code;
    text.remove_prefix(sign.size);
  }
  if (std::ranges::none_of(out, is_beyond_ascii)) { return out; }
  return normalized_by<icu::Normalizer2::getNFCInstance>(icu::UnicodeString::fromUTF8(out));
}

std::string without_case(std::string_view text) {
  std::string out;
  if (std::ranges::any_of(text, is_beyond_ascii)) {
    return icu::UnicodeString::fromUTF8(text).foldCase().toUTF8String(out);
  }
  for (const char c : text) { out += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }
  return out;
}

std::string plain(std::string_view text) { return without_case(plain_with_case(text)); }

std::string_view without_punctuation(std::string_view text) {
  const std::size_t end = text.find_last_not_of(" \t\r\n.,;:!?'*_");
  text = text.substr(0, end == std::string_view::npos ? 0 : end + 1);
  // A point at the start may belong to a number.
  return text.substr(std::min(text.find_first_not_of(" \t\r\n,;:!?'*_"), text.size()));
}

std::string words_of(std::string_view text) {
  std::string words = " ";
  for (const std::string_view word : split_words(text)) { words.append(simplified(word)) += ' '; }
  return words;
}

}  // namespace murmur::moa
