#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/notation.h"

// Numbers without digits. These read plain text in lower case, and return the normal form of
// number_form.h.
namespace murmur::moa {

/// Returns the number that a part of a sentence spells out: "twenty-four", "treinta y dos",
/// "四百零八". Skips those that stand in the question, whose words_of() are `given`. "One" counts
/// only at the end, because it is mostly an article or part of a word, as in "一共".
[[nodiscard]] std::optional<std::string> spelled_number(std::string_view part, Notation notation,
                                                        std::string_view given = {});

/// Reads all of a text as a Chinese or Japanese numeral.
[[nodiscard]] std::optional<std::string> as_han_number(std::string_view text, Notation notation);

}  // namespace murmur::moa
