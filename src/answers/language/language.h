#pragma once

#include <string>
#include <string_view>

namespace murmur::document {

/// Guesses a text's language among twenty, by its script and its frequent words. Returns a code as
/// Tesseract has them: "eng", "deu", "chi_sim". If `likely` is such a code, another language of its
/// script must be ahead by a half, and by `lead` words.
[[nodiscard]] std::string_view language_of(std::string_view text, std::string_view likely = {},
                                           double lead = 2);
/// Returns whether a comparable() word is one of those by which it knows this language.
[[nodiscard]] bool is_frequent(std::string_view word, std::string_view language);
/// Returns such a code by CLD2, or an empty text. Requires valid UTF-8. `likely` is like "en,de".
[[nodiscard]] std::string language_in(const std::string& text, bool may_guess,
                                      const char* likely = nullptr);

}  // namespace murmur::document
