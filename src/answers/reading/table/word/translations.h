#pragma once

#include <string>
#include <string_view>

#include "base/say.h"

namespace murmur::table {

/// Returns words about a calculation in a language of language_of(), or else in English.
[[nodiscard]] std::string translated(const Sentence& sentence, std::string_view language);
/// Does the same for words without a code, such as "{0}, page {1}".
[[nodiscard]] std::string translated(std::string_view words,
                                     const std::vector<SentenceValue>& values,
                                     std::string_view language);

[[nodiscard]] bool shows_calculation(std::string_view answer, const Sentence& query);

/// Returns an answer without the line on its calculation and the rows below that. A model would
/// imitate them, and so make its own guess look checked.
[[nodiscard]] std::string_view without_calculation(std::string_view answer);

/// Returns the line below its sentence in which an answer shows its calculation; or an empty text.
[[nodiscard]] std::string_view calculation_in(std::string_view answer);

}  // namespace murmur::table
