#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "lab/sim/stability.h"

namespace murmur::sim {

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
