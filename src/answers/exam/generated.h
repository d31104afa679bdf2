#pragma once

#include <cstdint>

#include "answers/exam/question.h"

namespace murmur::moa {

/// Depth rotates with a question's number: number % kExamLevels is 0 for the easiest.
inline constexpr std::uint32_t kExamLevels = 6;
/// A topic has this many different questions, or none.
inline constexpr std::uint32_t kExamQuestionsMax = 14 * kExamLevels;

/// Returns Murmur's own questions. Each depends only on the seed, its topic and its number.
/// Their max_tokens (48 to 640) leave no room for thoughts, which a thinking model needs on top.
[[nodiscard]] ExamQuestions generated_questions(std::uint64_t seed);

}  // namespace murmur::moa
