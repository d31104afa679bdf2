#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace murmur {

inline constexpr char32_t kReplacement = 0xFFFD;

/// A character of UTF-8 text. A byte that belongs to none is U+FFFD, with size 1.
struct CodePoint {
  char32_t code = 0;
  std::size_t size = 0;  ///< in bytes
};

/// Returns a size and a code of 0 for an empty text.
[[nodiscard]] CodePoint first_code_point(std::string_view text);
void append_character(std::string& text, char32_t code);

/// Returns whether `text` is well-formed UTF-8 (RFC 3629: no surrogates, nothing over U+10FFFF, no
/// overlong forms).
[[nodiscard]] bool is_valid_utf8(std::string_view text);

/// Returns `text` with U+FFFD for each byte that belongs to no character.
[[nodiscard]] std::string to_valid_utf8(std::string_view text);

/// Returns the longest prefix of `text` with at most `bytes_max` bytes that does not split a
/// character. Requires well-formed UTF-8.
[[nodiscard]] std::string_view utf8_prefix(std::string_view text, std::size_t bytes_max);

/// Makes text from others safe for one line of a log or a terminal. Characters that begin a new
/// line, control the terminal or change the text direction become question marks. In text that is
/// not valid UTF-8, so do all bytes beyond ASCII.
[[nodiscard]] std::string printable(std::string_view text);

/// Returns `text` without the white space (ASCII) at both ends.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  const std::size_t first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) { return {}; }
  return text.substr(first, text.find_last_not_of(kSpace) + 1 - first);
}

/// Does the same and replaces all white space in between by single spaces.
[[nodiscard]] inline std::string folded(std::string_view text) {
  std::string out;
  for (const char c : trimmed(text)) {
    const bool space = c == ' ' || c == '\t' || c == '\r' || c == '\n';
    if (!space) {
      out += c;
    } else if (out.back() != ' ') {
      out += ' ';
    }
  }
  return out;
}

}  // namespace murmur
