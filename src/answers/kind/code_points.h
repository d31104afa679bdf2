#pragma once

#include <cstddef>
#include <string>
#include <string_view>

// Characters by their Unicode properties.
namespace murmur::moa::code_points {

/// Returns the characters of a text, with U+FFFD for bytes that are not UTF-8.
[[nodiscard]] std::u32string decoded(std::string_view text);
[[nodiscard]] std::string encoded(std::u32string_view text);
/// Returns a text without case and compatibility forms.
[[nodiscard]] std::u32string folded(std::u32string_view text);

/// Also true for the accents and vowel signs that belong to a letter.
[[nodiscard]] bool is_letter(char32_t c);
[[nodiscard]] bool is_accent(char32_t c);
[[nodiscard]] bool is_upper(char32_t c);
[[nodiscard]] bool is_lower(char32_t c);
[[nodiscard]] bool is_digit(char32_t c);
[[nodiscard]] bool is_space(char32_t c);
[[nodiscard]] bool is_greek(char32_t c);
/// Returns whether a character is a full stop, a question mark or the like in any script.
[[nodiscard]] bool is_terminal(char32_t c);
[[nodiscard]] bool is_question_mark(char32_t c);
/// Returns whether a character is a whole syllable, as in Chinese, Japanese and Korean.
[[nodiscard]] bool is_syllable(char32_t c);
/// Returns whether a letter's script has spaces only between clauses, as Thai, Lao and Khmer have.
[[nodiscard]] bool is_like_thai(char32_t c);

/// Returns the length of the number with which a text starts, or 0: "1,250.5", "٤٢", "½" or "十七".
/// A single ideograph is none, because most of them are also parts of words.
[[nodiscard]] std::size_t number_length(std::u32string_view text);

}  // namespace murmur::moa::code_points
