#pragma once

#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>

// Helpers for the keywords and numbers of file formats.
namespace murmur::extract {

[[nodiscard]] inline std::string lowered(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') { c = static_cast<char>(c - 'A' + 'a'); }
  }
  return lower;
}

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

/// Returns the number with which `text` begins, or `otherwise`.
template <class Number>
[[nodiscard]] Number number_or(std::string_view text, Number otherwise) {
  std::from_chars(text.data(), text.data() + text.size(), otherwise);
  return otherwise;
}

}  // namespace murmur::extract
