#include "documents/text/characters.h"

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include <algorithm>
#include <cstdint>

namespace murmur::extract {
namespace {

/// Removes the rest of a sequence such as ESC [ 1 ; 3 1 m.
void skip_colour_code(std::string_view& rest) {
  if (!rest.starts_with('[')) { return; }
  const std::size_t end = rest.find_first_not_of("0123456789;", 1);
  if (end != std::string_view::npos && (rest[end] == 'm' || rest[end] == 'K')) {
    rest.remove_prefix(end + 1);
  }
}

/// Removes the rest of a line end after its first CR. Some programs on Windows write CR CR LF.
void skip_line_end(std::string_view& rest) {
  if (rest.starts_with("\r\n")) { rest.remove_prefix(1); }
  if (rest.starts_with('\n')) { rest.remove_prefix(1); }
}

bool is_invisible(char32_t c) {
  const bool is_control = (c < ' ' && c != '\t' && c != '\n') || (c >= 0x7F && c < 0xA0);
  return is_control || c == 0xAD || c == 0xFEFF;
}

bool is_rare_break(char32_t c) {
  return c == 0 || c == '\f' || c == '\v' || c == 0x85 || c == 0x2028 || c == 0x2029;
}

}  // namespace

char32_t take_character(std::string_view& rest) {
  if (rest.empty()) { return 0; }
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(rest.data());
  const std::size_t length = rest.size();
  std::size_t at = 0;
  UChar32 character = 0;
  U8_NEXT_OR_FFFD(bytes, at, length, character);
  rest.remove_prefix(at);
  return static_cast<char32_t>(character);
}

char32_t first_character(std::string_view text) { return take_character(text); }

char32_t last_character(std::string_view text) {
  text.remove_prefix(text.size() - std::min<std::size_t>(text.size(), U8_MAX_LENGTH));
  char32_t last = 0;
  while (!text.empty()) { last = take_character(text); }
  return last;
}

bool needs_no_space(char32_t character) {
  const auto c = static_cast<UChar32>(character);
  if (u_getIntPropertyValue(c, UCHAR_LINE_BREAK) == U_LB_COMPLEX_CONTEXT) { return true; }  // Thai
  const int width = u_getIntPropertyValue(c, UCHAR_EAST_ASIAN_WIDTH);
  const bool is_korean = u_getIntPropertyValue(c, UCHAR_HANGUL_SYLLABLE_TYPE) != 0;
  return (width == U_EA_WIDE || width == U_EA_FULLWIDTH) && !is_korean;
}

bool is_exponent(char32_t before, char32_t raised) {
  const auto is_digit = [](char32_t c) { return c >= '0' && c <= '9'; };
  return before != 0 && (is_digit(raised) || raised == '-' || raised == U'−');
}

std::string cleaned(std::string_view text) {
  std::string clean;
  clean.reserve(text.size());
  while (!text.empty()) {
    const auto plain = static_cast<std::size_t>(
        std::ranges::find_if(
            text, [](char it) { return static_cast<unsigned char>(it - ' ') > '~' - ' '; }) -
        text.begin());
    clean += text.substr(0, plain);
    text.remove_prefix(plain);
    if (text.empty()) { break; }
    const char32_t c = take_character(text);
    if (c == '\r') {
      skip_line_end(text);
      clean += '\n';
    } else if (c == '\x1b') {
      skip_colour_code(text);
    } else if (is_rare_break(c)) {
      clean += ' ';
    } else if (!is_invisible(c)) {
      append_character(clean, c);
    }
  }
  return clean;
}

}  // namespace murmur::extract
