#pragma once

#include <cstddef>
#include <string_view>

#include "base/text.h"

namespace murmur::moa {

/// These classify the bytes of lower-case text.
constexpr bool is_space(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }
constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_letter(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }
/// Also true for the bytes of letters beyond ASCII.
constexpr bool is_word(char c) { return is_letter(c) || is_digit(c) || is_beyond_ascii(c); }

/// Returns a size and a code of 0 for an empty text.
[[nodiscard]] CodePoint last_code_point(std::string_view text);
[[nodiscard]] std::size_t code_point_count(std::string_view text);

/// Returns whether a character is a letter, a mark or a digit of any script.
[[nodiscard]] bool is_in_word(char32_t code);
[[nodiscard]] bool is_capital(char32_t code);
/// Returns whether a character is a letter of a script that has capitals.
[[nodiscard]] bool has_case(char32_t code);
[[nodiscard]] bool is_han(char32_t code);
[[nodiscard]] bool is_hiragana(char32_t code);
[[nodiscard]] bool is_katakana(char32_t code);
[[nodiscard]] bool is_hangul(char32_t code);
/// Returns whether a character is a letter of a script without spaces, such as Chinese or Thai.
[[nodiscard]] bool is_unspaced(char32_t code);

}  // namespace murmur::moa
