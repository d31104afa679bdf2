#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

// The 13 tasks of RULER (Hsieh et al. 2024, arXiv 2404.06654), with texts of our own.
namespace murmur::eval {

/// A question of the user's, with the paragraph that answers it.
struct RulerPassage {
  std::string context;
  std::string question;
  std::vector<std::string> answers;
};

/// Parses JSON lines with "context", "question", and "answers" or "answer". Needs at least one.
[[nodiscard]] Result<std::vector<RulerPassage>> parse_ruler_passages(std::string_view text);

struct RulerSample {
  std::string prompt;  ///< a line of instruction, the text, and the question on the last line
  std::vector<std::string> answers;
  bool needs_all = true;  ///< false: any one of the answers is enough
};

/// Everything that a sample depends on, except the size of its text.
struct RulerDraw {
  std::uint32_t seed = 0;
  std::uint32_t sample = 0;
  std::uint32_t length = 0;                     ///< in tokens, with the answer
  std::span<const RulerPassage> passages = {};  ///< for qa_1; empty: generated ones
};

struct RulerTask {
  std::string_view name;
  std::string_view family;  ///< "needles", "tracking", "words" or "questions"
  std::uint32_t answer_tokens = 0;
  /// The text grows about linearly with `filler`.
  RulerSample (*make)(const RulerDraw& draw, std::size_t filler) = nullptr;
};

[[nodiscard]] std::span<const RulerTask> ruler_tasks();

/// A length includes this many tokens for the model's chat template.
inline constexpr std::uint32_t kRulerTemplateTokens = 64;
inline constexpr std::uint32_t kRulerLengthMax = 1U << 19U;

using CountTokens = std::function<Result<std::size_t>(const std::string& text)>;
/// Returns a sample that fills `draw.length` with its answer and the chat template, to within 1% or
/// one filler. Fails if `count` does, or if the length is too small for the task.
[[nodiscard]] Result<RulerSample> fitted_sample(const RulerTask& task, const RulerDraw& draw,
                                                const CountTokens& count);

/// Returns RULER's score in [0, 1]: the share of the answers that occur in the text, in any case.
[[nodiscard]] double ruler_score(const RulerSample& sample, std::string_view text);

}  // namespace murmur::eval
