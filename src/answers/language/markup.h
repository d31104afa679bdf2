#pragma once

#include <string>
#include <string_view>

namespace murmur::document {

inline constexpr char kProse = 'p';
inline constexpr char kMarkup = 'm';  ///< links, tags, code, front matter, the times of subtitles

/// Returns one of the two for each byte of a text. Unless the file's name says that it is Markdown,
/// indentation and tildes do not make code.
[[nodiscard]] std::string roles_of_bytes(std::string_view text, std::string_view name);

/// Returns the text with a space in whatever would be a link, a picture or a tag.
[[nodiscard]] std::string disarmed(std::string_view text);

}  // namespace murmur::document
