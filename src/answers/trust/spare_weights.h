#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "base/rng.h"

namespace murmur::moa {

/// How much work a node can do, in any unit that is the same for all nodes.
struct Capacity {
  double total = 0;      ///< per second, over all its slots; 0: not known
  double own_share = 0;  ///< share that its own user's work takes, which it cannot pass on

  friend bool operator==(const Capacity&, const Capacity&) = default;
};

/// A node counts as at most this many times as strong as the median, because it reports its own
/// strength. If it really is stronger, the rest goes unused.
inline constexpr double kCapacityMax = 8;
/// A node counts as having at least this share to spare. If it were never asked, it could not show
/// that it has more.
inline constexpr double kSpareShareMin = 0.01;
/// In larger clusters, the weights are simply the spare capacities, so that the cost of a draw
/// stays linear in the number of nodes. This falls short only if everybody asks a few strong nodes.
inline constexpr std::size_t kBalancedMax = 32;

/// Returns the weights by which the nodes of a cluster should draw their peers, each `fan_out` of
/// the others without replacement (inclusion_probabilities()). With these weights, each node is
/// asked for the same share of its spare capacity. Nodes that know the same figures get the same
/// weights. All are finite and not negative.
///
/// The spare capacity is total * (1 - own_share), and an unknown total counts as the median.
/// Weights in proportion to it are not enough in a small cluster: a strong node does not ask
/// itself, and no node is asked twice in a layer, so the others are asked for more than their part.
/// Therefore nodes that would be asked for a larger share get a smaller weight, in several steps.
/// This assumes that each node asks in proportion to its own user's work.
[[nodiscard]] std::vector<double> spare_weights(std::span<const Capacity> nodes,
                                                std::size_t fan_out);

/// Returns how many jobs each node is asked for if node i asks asks[i] times, and each time draws
/// `fan_out` of the others by `weights`. Requires as many weights as asks.
[[nodiscard]] std::vector<double> jobs_asked(std::span<const double> weights,
                                             std::span<const double> asks, std::size_t fan_out);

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
