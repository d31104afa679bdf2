#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

// Numbers in text, as std::from_chars reads them: no spaces, no plus sign, and no locale.

namespace murmur {

/// Removes the number with which `rest` begins, and returns it. If there is none, or it does not
/// fit the type, `rest` stays as it is. `base` counts only for integers.
template <class Number>
[[nodiscard]] std::optional<Number> take_leading(std::string_view& rest, int base = 10) {
  Number number{};
  std::from_chars_result read{};
  if constexpr (std::integral<Number>) {
    read = std::from_chars(rest.begin(), rest.end(), number, base);
  } else {
    read = std::from_chars(rest.begin(), rest.end(), number);
  }
  if (read.ec != std::errc()) { return std::nullopt; }
  rest = {read.ptr, rest.end()};
  return number;
}

/// Returns the number that is the whole text.
template <class Number>
[[nodiscard]] std::optional<Number> as_number(std::string_view text, int base = 10) {
  const std::optional<Number> number = take_leading<Number>(text, base);
  return text.empty() ? number : std::nullopt;
}

/// Does the same for a number from `least` to `most`, which NaN is not.
template <class Number>
[[nodiscard]] std::optional<Number> as_number_within(std::string_view text, Number least,
                                                     Number most) {
  const std::optional<Number> number = as_number<Number>(text);
  return number && *number >= least && *number <= most ? number : std::nullopt;
}

/// Returns the number with which `text` begins, or `otherwise`.
template <class Number>
[[nodiscard]] Number number_or(std::string_view text, Number otherwise, int base = 10) {
  return take_leading<Number>(text, base).value_or(otherwise);
}

}  // namespace murmur
