#pragma once

#include <string_view>

namespace murmur::document {

/// Guesses a text's language among twenty, by its script and its frequent words. Returns a code as
/// Tesseract has them: "eng", "deu", "chi_sim". If `likely` is such a code, another language of its
/// script must be ahead by a half, and by `lead` words.
[[nodiscard]] std::string_view language_of(std::string_view text, std::string_view likely = {},
                                           double lead = 2);

}  // namespace murmur::document
