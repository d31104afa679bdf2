#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

// Finds the encoding of a text (docs/decisions/0041-encodings.md).
namespace murmur {

inline constexpr std::string_view kWesternEncoding = "windows-1252";

/// UTF-16 or UTF-32 in one byte order.
struct WideEncoding {
  const char* name;  ///< for ICU
  std::size_t unit_bytes;
};

/// Returns the encoding of a text that begins with a byte order mark of UTF-16 or UTF-32, or with
/// two Latin characters in UTF-16.
[[nodiscard]] std::optional<WideEncoding> wide_encoding_of(std::string_view head);

/// Returns the encoding that a label such as "latin1" means, in lower case. Files with the label of
/// an old encoding usually are in its successor (WHATWG Encoding).
[[nodiscard]] std::string encoding_named(std::string_view label);
[[nodiscard]] bool is_known_encoding(const std::string& encoding);

/// Adds a text's lines with bytes beyond ASCII to `sample`, until that has enough for a guess.
void add_telling_sample(std::string_view bytes, std::string& sample);
/// Returns the likeliest encoding of a text that is not wide, or an empty text if it is UTF-8,
/// perhaps with a few faults. ICU may not know the result.
[[nodiscard]] std::string guess_encoding(std::string_view bytes);

}  // namespace murmur
