#pragma once

#include <array>
#include <string_view>

namespace murmur::document {

/// A writing system. Small models differ far more between these than between kinds of questions.
enum class Script { Latin, Chinese, Japanese, Korean, Cyrillic, Arabic, Devanagari, Thai, Other };
inline constexpr std::array kScripts{Script::Latin,      Script::Chinese,  Script::Japanese,
                                     Script::Korean,     Script::Cyrillic, Script::Arabic,
                                     Script::Devanagari, Script::Thai,     Script::Other};

/// Returns "latin", "chinese" and so on.
[[nodiscard]] std::string_view to_string(Script script);

/// Returns the script in which a text is written. Names, formulas and code are in Latin letters in
/// every language, so another script needs only a tenth of the letters. Requires UTF-8.
[[nodiscard]] Script script_of(std::string_view text);

}  // namespace murmur::document
