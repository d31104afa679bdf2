#pragma once

#include <string>
#include <string_view>

// One spelling for the texts of all scripts. These functions accept any bytes.
namespace murmur::moa {

/// Returns the text in UTF-8 without markup, LaTeX, quotes, currency signs and compatibility forms.
/// The digits and the punctuation of all scripts become those of ASCII, and a space parts them from
/// the letters of scripts that have none: "选Ｂ，共１８元。" is "选 B, 共 18 元.". "2²" is "2^2".
[[nodiscard]] std::string plain_with_case(std::string_view text);
/// Returns the text with its case folded.
[[nodiscard]] std::string without_case(std::string_view text);
/// Does both.
[[nodiscard]] std::string plain(std::string_view text);
/// Returns the text without the punctuation and the space around it.
[[nodiscard]] std::string_view without_punctuation(std::string_view text);
/// Returns the words of a text without punctuation, each between spaces. A numeral such as "1,5" is
/// one word. Chinese characters get their simplified form.
[[nodiscard]] std::string words_of(std::string_view text);

}  // namespace murmur::moa
