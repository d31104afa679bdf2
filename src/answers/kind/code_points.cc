#include "answers/kind/code_points.h"

#include <unicode/uchar.h>
#include <unicode/unistr.h>
#include <unicode/uscript.h>

#include <cstdint>

#include "answers/language/numbers.h"
#include "answers/language/words.h"

namespace murmur::moa::code_points {
namespace {

UChar32 code_of(char32_t c) { return static_cast<UChar32>(c); }

UScriptCode script_code_of(char32_t c) {
  UErrorCode error = U_ZERO_ERROR;
  return uscript_getScript(code_of(c), &error);
}

bool has_numeric_value(char32_t c) {
  return u_getIntPropertyValue(code_of(c), UCHAR_NUMERIC_TYPE) != U_NT_NONE;
}

}  // namespace

std::u32string decoded(std::string_view text) {
  const auto units =
      icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
  std::u32string characters;
  for (std::int32_t at = 0; at < units.length(); at = units.moveIndex32(at, 1)) {
    characters += static_cast<char32_t>(units.char32At(at));
  }
  return characters;
}

std::string encoded(std::u32string_view text) {
  icu::UnicodeString units;
  for (const char32_t c : text) { units.append(code_of(c)); }
  std::string bytes;
  return units.toUTF8String(bytes);
}

std::u32string folded(std::u32string_view text) {
  return decoded(document::comparable(encoded(text)));
}

bool is_letter(char32_t c) { return u_isalpha(code_of(c)) != 0 || is_accent(c); }

bool is_accent(char32_t c) {
  const auto type = u_charType(code_of(c));
  return type == U_NON_SPACING_MARK || type == U_COMBINING_SPACING_MARK;
}

bool is_upper(char32_t c) { return u_isupper(code_of(c)) != 0; }
bool is_lower(char32_t c) { return u_islower(code_of(c)) != 0; }
bool is_digit(char32_t c) { return u_isdigit(code_of(c)) != 0; }
bool is_space(char32_t c) { return u_isUWhiteSpace(code_of(c)) != 0; }
bool is_greek(char32_t c) { return script_code_of(c) == USCRIPT_GREEK; }
bool is_terminal(char32_t c) { return u_hasBinaryProperty(code_of(c), UCHAR_S_TERM) != 0; }

bool is_question_mark(char32_t c) {
  // Unicode has no property for these.
  constexpr std::u32string_view kMarks = U"?¿\u037E՞؟፧᥅⁇⁈⁉‽⸮꘏꛷︖﹖？";
  return kMarks.find(c) != std::u32string_view::npos;
}

bool is_syllable(char32_t c) {
  return is_letter(c) && u_getIntPropertyValue(code_of(c), UCHAR_EAST_ASIAN_WIDTH) == U_EA_WIDE;
}

bool is_like_thai(char32_t c) {
  return u_getIntPropertyValue(code_of(c), UCHAR_LINE_BREAK) == U_LB_COMPLEX_CONTEXT;
}

std::size_t number_length(std::u32string_view text) {
  constexpr std::u32string_view kSeparators = U".,٫٬";
  std::string shape;
  for (const char32_t c : text) {
    if (!has_numeric_value(c) && (!shape.ends_with('0') || kSeparators.find(c) == text.npos)) {
      break;
    }
    shape += has_numeric_value(c) ? '0' : '.';
  }
  const std::size_t end = document::figure_size(shape);
  return end == 1 && is_letter(text[0]) ? 0 : end;
}

}  // namespace murmur::moa::code_points
