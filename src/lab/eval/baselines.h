#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "lab/eval/recording.h"

// What the models of a recording reach without Murmur, on the same questions.
namespace murmur::eval {

/// The share of right answers to each question; several answers to a question can be in it.
using Scores = std::vector<double>;

/// Returns the scores of one model alone, over its first `rounds` answers to each question. Here
/// and below, requires that each model has as many.
[[nodiscard]] Scores scores_alone(const Recording& recording, std::size_t model,
                                  std::size_t rounds = 1);
/// Returns whether any of the models was right: no choice among their answers can be better.
[[nodiscard]] Scores any_right(const Recording& recording, std::size_t rounds = 1);
/// Returns the scores of the answer that most models gave. In a tie, each of these answers counts
/// in part, as if it was drawn.
[[nodiscard]] Scores plain_vote(const Recording& recording, std::size_t rounds = 1);
/// Returns the scores of a plain vote among answers of one model, which is asked `times` each
/// question. Empty if the recording has too few answers of this model.
[[nodiscard]] std::optional<Scores> asked_as_often(const Recording& recording, std::size_t model,
                                                   std::span<const std::uint32_t> times);

/// Returns the index of the model with the highest mean score; the first in a tie.
[[nodiscard]] std::size_t best_of(const std::vector<Scores>& members);

}  // namespace murmur::eval
