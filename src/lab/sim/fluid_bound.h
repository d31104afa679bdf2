#pragma once

#include <cstddef>
#include <optional>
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

/// The most kinds of nodes, which differ in speed or in their users' rates. The computing time
/// grows with their third power and more.
inline constexpr std::size_t kFluidKindsMax = 64;

/// Returns the fluid bound (fluid_bound.h) for users with different rates lambda_i = shares[i]
/// lambda. It is the largest lambda for which there are rates x_ij, at which node i asks node j,
/// with
///   sum_j x_ij = kM lambda_i, 0 <= x_ij <= M lambda_i, x_ii = 0,
///   alpha_i ((M+1) lambda_i + sum_j x_ji) <= 1.
/// It is exact to 1e-9 of itself. If the mean of the shares is 1, lambda is the mean rate. Returns
/// nothing if there are more than kFluidKindsMax kinds. Requires as many shares as service means,
/// all > 0, and fan_out below their number.
[[nodiscard]] std::optional<double> fluid_rate(const RunShape& shape,
                                               std::span<const double> service_means_s,
                                               std::span<const double> shares);

}  // namespace murmur::sim
