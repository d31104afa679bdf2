#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/vocabulary.h"

namespace murmur::moa {

/// These read numbers from lower-case text with plain numerals (notation.h). They return a normal
/// form, in which equal numbers are equal texts.

/// Reads all of a text as a number: "1200.50" is "1200.5", "15/2" is "7.5", "25%" is "25".
[[nodiscard]] std::optional<std::string> as_number(std::string_view text);
/// Reads a result that no decimal stands for, such as "2 sqrt(3) cm" or "1 - 1/e". Returns it
/// without its spaces, brackets and unit.
[[nodiscard]] std::optional<std::string> as_formula(std::string_view text);
/// Reads all of a text as a point or an interval, such as "(3, 5]". Returns it without spaces.
[[nodiscard]] std::optional<std::string> as_tuple(std::string_view text);
/// Returns the first number in a part of a sentence. Skips the day of a date. "2 million" is
/// "2000000"; "3:45" and "2^10" stay as they are, but "3:45 pm" is "15:45".
[[nodiscard]] std::optional<std::string> first_number(std::string_view part,
                                                      Tongue tongue = Tongue::English);
/// Returns the last number of a sentence, preferably one that is not just repeated from the
/// question, whose words_of() are `given`: 12 in "there are 12 pens in the 3 boxes".
[[nodiscard]] std::optional<std::string> last_number(std::string_view text, std::string_view given,
                                                     Tongue tongue);

}  // namespace murmur::moa
