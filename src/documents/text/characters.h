#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "base/key_spelling.h"
#include "base/text.h"

// The functions on characters accept damaged UTF-8, whose stray bytes count as U+FFFD.

namespace murmur::extract {

/// Removes the first character from `rest` and returns it; 0 if there is none.
char32_t take_character(std::string_view& rest);
[[nodiscard]] char32_t first_character(std::string_view text);
[[nodiscard]] char32_t last_character(std::string_view text);

/// Returns whether a character belongs to a script without spaces between words, such as Chinese.
[[nodiscard]] bool needs_no_space(char32_t character);

/// Returns whether a raised character needs a "^" before it, so that 10³ does not read 103.
[[nodiscard]] bool is_exponent(char32_t before, char32_t raised);

/// Returns valid UTF-8 with the same lines. Each line end becomes a line feed. Other control
/// characters, a terminal's colour codes, byte order marks and soft hyphens are removed.
[[nodiscard]] std::string cleaned(std::string_view text);

// Helpers for the keywords and numbers of file formats.

[[nodiscard]] inline bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// Removes the text up to the first separator from `rest`, and returns it without the separator.
inline std::string_view take_until(std::string_view& rest, char separator) {
  const std::string_view piece = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
  return piece;
}

/// Returns whether `word` is one of `words`, which have single spaces between them.
[[nodiscard]] inline bool is_among(std::string_view word, std::string_view words) {
  while (!words.empty()) {
    if (take_until(words, ' ') == word) { return true; }
  }
  return false;
}

}  // namespace murmur::extract
