#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/support.h"

// Checks a finished answer against the text that its model saw.
namespace murmur::document {

/// Returns up to `count` sentences of these passages that say much of what a sentence of the answer
/// says, the best first. A few common words are not enough.
[[nodiscard]] std::vector<Quote> evidence_for(const Collection& collection,
                                              std::span<const Range> passages,
                                              std::string_view question, std::string_view answer,
                                              std::size_t count);

/// Returns the numbers of an answer that `known` lacks in any notation. It skips code, and the
/// numbers of a list's items.
[[nodiscard]] std::vector<std::string> numbers_missing(std::string_view answer,
                                                       std::string_view known);
/// Returns likewise the names. It knows them by their capitals, so it finds none in scripts that
/// have no capitals.
[[nodiscard]] std::vector<std::string> names_missing(std::string_view answer,
                                                     std::string_view known);

}  // namespace murmur::document
