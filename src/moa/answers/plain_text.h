#pragma once

#include <string>
#include <string_view>

namespace murmur::moa {

/// Returns the text in lower case (ASCII), without markup, LaTeX and currency signs.
[[nodiscard]] std::string plain(std::string_view text);
/// Returns the text without the punctuation and the space around it.
[[nodiscard]] std::string_view without_punctuation(std::string_view text);
/// Returns the words of a text without punctuation, each between spaces.
[[nodiscard]] std::string words_of(std::string_view text);

}  // namespace murmur::moa
