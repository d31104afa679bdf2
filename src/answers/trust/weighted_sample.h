#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "base/rng.h"

namespace murmur::moa {

/// Returns the probability with which each element is among `count` that are drawn without
/// replacement. It is proportional to the weight and at most 1, and the sum is min(count,
/// weights.size()). The part that the cap of 1 cuts off goes to the others in proportion. If fewer
/// than `count` weights are positive, elements of weight 0 share the rest equally. Requires weights
/// that are finite and not negative.
[[nodiscard]] std::vector<double> inclusion_probabilities(std::span<const double> weights,
                                                          std::size_t count);

/// Draws indices without replacement, each with exactly its probability, and returns them in random
/// order. Requires probabilities in [0, 1] whose sum is `count`. Uses systematic sampling (Madow
/// 1949): the probabilities are laid end to end in a random order, and the elements that cover u, u
/// + 1, u + 2 ... are drawn, with u uniform in [0, 1). Successive draws in proportion to the
/// remaining weights would ask fast nodes too seldom.
[[nodiscard]] std::vector<std::size_t> systematic_sample(std::span<const double> probabilities,
                                                         std::size_t count, Rng& rng);

}  // namespace murmur::moa
