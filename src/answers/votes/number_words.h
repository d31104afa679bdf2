#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/notation.h"

// Numbers without digits. These read plain text in lower case. Those that return a string return
// the normal form of number_form.h.

namespace murmur::moa {

/// Returns the number that a part of a sentence spells out: "twenty-four", "treinta y dos",
/// "四百零八". Skips those that stand in the question, whose words_of() are `given`. "One" counts
/// only at the end, because it is mostly an article or part of a word, as in "一共".
[[nodiscard]] std::optional<std::string> spelled_number(std::string_view part, Notation notation,
                                                        std::string_view given = {});

/// Reads all of a text as a Chinese or Japanese numeral.
[[nodiscard]] std::optional<std::string> as_han_number(std::string_view text, Notation notation);

struct HanNumeral {
  std::string digits;  ///< a decimal, which may end in zeros, or a fraction: "1/3"
  std::size_t size;    ///< bytes of its text
};

/// Reads a Chinese or Japanese numeral at the start of a plain text: "四百零八", "两千五",
/// "三点五", "三分之一", "壹佰", "二〇二四", or digits with such units or Korean ones: "3 万 5 千",
/// "1.2 억". Returns nothing for digits alone. "四百八" is 480 in Chinese, but 408 in Japanese.
[[nodiscard]] std::optional<HanNumeral> han_numeral_at(std::string_view text, bool is_japanese);

}  // namespace murmur::moa
