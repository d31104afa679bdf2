#pragma once

#include <string>
#include <string_view>

// All functions accept damaged UTF-8, whose stray bytes count as U+FFFD.
namespace murmur::extract {

inline constexpr char32_t kReplacement = 0xFFFD;

/// Removes the first character from `rest` and returns it; 0 if there is none.
char32_t take_character(std::string_view& rest);
[[nodiscard]] char32_t first_character(std::string_view text);
[[nodiscard]] char32_t last_character(std::string_view text);
void append_character(std::string& text, char32_t character);

/// Returns whether a character belongs to a script without spaces between words, such as Chinese.
[[nodiscard]] bool needs_no_space(char32_t character);

/// Returns whether a raised character needs a "^" before it, so that 10³ does not read 103.
[[nodiscard]] bool is_exponent(char32_t before, char32_t raised);

/// Returns valid UTF-8 with the same lines. Each line end becomes a line feed. Other control
/// characters, a terminal's colour codes, byte order marks and soft hyphens are removed.
[[nodiscard]] std::string cleaned(std::string_view text);

}  // namespace murmur::extract
