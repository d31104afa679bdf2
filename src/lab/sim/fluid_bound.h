#pragma once

#include <span>

#include "lab/sim/stability.h"

namespace murmur::sim {

// Unlike nodes: the rates that the best choice of peers and some simple ones reach. Rates, service
// means and requirements are those of stability.h.

/// Returns whether there are rates x_ij, at which node i asks node j, that keep every node's load
/// at 1 or below:
///   sum_j x_ij = kM lambda, 0 <= x_ij <= M lambda, x_ii = 0,
///   alpha_i ((M+1) lambda + sum_j x_ji) <= 1.
/// The limit M lambda follows because a layer asks no node twice. A node cannot pass on its own
/// proposals and the aggregation. Requires lambda > 0.
[[nodiscard]] bool is_feasible(const RunShape& shape, std::span<const double> service_means_s,
                               double lambda);

/// Returns the largest feasible lambda, to 1e-12 of itself. Above it, no choice of peers keeps
/// queues bounded.
[[nodiscard]] double fluid_rate(const RunShape& shape, std::span<const double> service_means_s);

/// The weights by which peers are drawn, each at most once in a layer
/// (moa::inclusion_probabilities).
enum class PeerWeight {
  Capacity,  ///< 1 / alpha_j
  Spare,     ///< 1 / alpha_j - (M+1) lambda: what its own user's runs leave
  Balanced,  ///< moa::spare_weights() of that, as nodes do
};

/// Returns the largest lambda up to which this choice overloads no node, to 1e-12 of itself.
[[nodiscard]] double proportional_rate(const RunShape& shape,
                                       std::span<const double> service_means_s, PeerWeight weight);

}  // namespace murmur::sim
