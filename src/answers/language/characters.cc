#include "answers/language/characters.h"

#include <unicode/uchar.h>
#include <unicode/uscript.h>

#include <cstdint>

#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kCodePointBytesMax = 4;
constexpr CodePoint kBrokenByte{U'\uFFFD', 1};

UChar32 for_icu(char32_t code) { return static_cast<UChar32>(code); }

bool is_in_script(char32_t code, UScriptCode script) {
  UErrorCode error = U_ZERO_ERROR;
  return uscript_getScript(for_icu(code), &error) == script;
}

}  // namespace

CodePoint last_code_point(std::string_view text) {
  for (std::size_t size = 1; size <= kCodePointBytesMax && size <= text.size(); ++size) {
    const std::string_view end = text.substr(text.size() - size);
    if ((static_cast<std::uint8_t>(end[0]) & 0xC0U) == 0x80U) { continue; }
    const CodePoint last = first_code_point(end);
    return last.size == size ? last : kBrokenByte;
  }
  return text.empty() ? CodePoint{} : kBrokenByte;
}

std::size_t code_point_count(std::string_view text) {
  std::size_t count = 0;
  for (; !text.empty(); ++count) { text.remove_prefix(first_code_point(text).size); }
  return count;
}

bool is_in_word(char32_t code) {
  return (U_GET_GC_MASK(for_icu(code)) & (U_GC_L_MASK | U_GC_M_MASK | U_GC_N_MASK)) != 0;
}

bool is_capital(char32_t code) { return u_isupper(for_icu(code)) != 0; }

bool has_case(char32_t code) { return u_hasBinaryProperty(for_icu(code), UCHAR_CASED) != 0; }

bool is_han(char32_t code) { return is_in_script(code, USCRIPT_HAN); }

bool is_hiragana(char32_t code) { return is_in_script(code, USCRIPT_HIRAGANA); }

bool is_katakana(char32_t code) { return is_in_script(code, USCRIPT_KATAKANA) || code == U'ー'; }

bool is_hangul(char32_t code) { return is_in_script(code, USCRIPT_HANGUL); }

bool is_unspaced(char32_t code) {
  constexpr char32_t kFirstThai = U'\u0E01';
  if (code < kFirstThai || !is_in_word(code)) { return false; }
  return is_han(code) || is_hiragana(code) || is_katakana(code) ||
         u_getIntPropertyValue(for_icu(code), UCHAR_LINE_BREAK) == U_LB_COMPLEX_CONTEXT;
}

}  // namespace murmur::moa
