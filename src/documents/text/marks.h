#pragma once

#include <cstdint>
#include <string>
#include <string_view>

// Signs that a reader sees, but that are not in a file's text: list numbers, and fonts of symbols.
namespace murmur::extract {

/// Returns the number of a list's item. `first` shows how the list counts: "1", "a", "A", "i", "I"
/// or "一".
[[nodiscard]] std::string spelled(std::int64_t number, std::string_view first);

enum class SignFont { None, Symbol, Wingdings, Other };
[[nodiscard]] SignFont sign_font(std::string_view name);

/// Returns the sign that a font shows for a character, or 0 if that is not known.
[[nodiscard]] char32_t shown_sign(char32_t character, SignFont font);

}  // namespace murmur::extract
