#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/exam/table.h"

// Graders take any bytes. They ignore thoughts in <think> tags, and fail a text that ends in a
// loop. Except for formats, they forgive markup and further words, but not a choice of answers.
namespace murmur::moa::exam {

using Grader = std::function<bool(std::string_view text)>;

inline constexpr std::string_view kLetters = "ABCD";

/// Returns whether a text has this word or number, and not just as the end of a longer one. The
/// word may go on with an "s" or beyond ASCII, as endings do. Compares bytes.
[[nodiscard]] bool mentions(std::string_view text, std::string_view word);

/// Passes a text whose final answer is this whole number.
[[nodiscard]] Grader number_grader(std::string prompt, std::string key, const Language& language);
/// Passes a text whose final answer is the option with this capital letter.
[[nodiscard]] Grader option_grader(std::string prompt, char key);
/// Passes a text whose first statement has one of the spellings, and none of the rivals.
[[nodiscard]] Grader fact_grader(std::string prompt, Row spellings, Row rivals,
                                 const Language& language);
/// Passes a text that has the key, and nothing of `wrong`.
[[nodiscard]] Grader paragraph_grader(std::string key, std::vector<std::string> wrong);
/// Passes only the key itself. Case, spaces, a code block, quotes around it and a final point do
/// not matter.
[[nodiscard]] Grader format_grader(std::string key);

}  // namespace murmur::moa::exam
