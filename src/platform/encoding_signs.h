#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace murmur {

// The signs by which TextDecoder recognises an encoding.

/// UTF-16 or UTF-32 in one byte order.
struct WideEncoding {
  const char* name;  ///< for iconv
  std::size_t unit_bytes;
};

/// Returns whether the first bytes of a text are enough for wide_encoding_of(). Two ordinary bytes
/// are, so that a short line from a pipe does not wait for the next one.
[[nodiscard]] bool shows_encoding(std::string_view head);

/// Returns the encoding of a text that begins with a byte order mark of UTF-16 or UTF-32, or with
/// two Latin characters in UTF-16.
[[nodiscard]] std::optional<WideEncoding> wide_encoding_of(std::string_view head);

/// Returns whether a line has more characters in UTF-8 than Windows-1252 gives by chance.
[[nodiscard]] bool looks_like_utf8(std::string_view line);

/// Returns whether a line has control bytes other than tab, form feed and escape.
[[nodiscard]] bool has_binary_controls(std::string_view line);

/// Returns whether a line has a whole word of bytes beyond ASCII. Code pages for Cyrillic, Greek,
/// Chinese or Japanese give such words; the languages of Windows-1252 do not.
[[nodiscard]] bool looks_like_other_script(std::string_view line);

}  // namespace murmur
