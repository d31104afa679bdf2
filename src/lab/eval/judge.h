#pragma once

#include <string>
#include <string_view>

#include "lab/eval/dataset.h"

namespace murmur::eval {

/// Returns a text's answer to a question with a known right answer: its final answer
/// (answers/votes/final_answer.h), or the expected few words if the first sentence contains them.
/// If a longer text is expected, returns the whole text with single spaces. If several answers are
/// accepted, returns the first one that the text contains. Empty: no answer was found.
[[nodiscard]] std::string read_answer(std::string_view written, const Question& question);

/// Returns whether that is the expected answer.
[[nodiscard]] bool is_right(std::string_view text, const Question& question);

}  // namespace murmur::eval
