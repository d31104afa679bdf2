#pragma once

#include <cstddef>
#include <vector>

#include "base/rng.h"

namespace murmur::sim {

/// The hosts that each host may ask, in ascending order; never itself.
using Topology = std::vector<std::vector<std::size_t>>;

/// Each host may ask all others.
[[nodiscard]] Topology complete(std::size_t hosts);
/// Each host may ask the one before it and the one after it. Requires hosts >= 2.
[[nodiscard]] Topology ring(std::size_t hosts);
/// Each host may ask `degree` random others. Ends are paired at random (Bollobas 1980); then loops
/// and double pairs are exchanged with random pairs until none is left. Terminates with probability
/// 1, except for a complete graph, which is built directly. Requires 1 <= degree < hosts and an
/// even hosts * degree.
[[nodiscard]] Topology random_regular(std::size_t hosts, std::size_t degree, Rng& rng);

}  // namespace murmur::sim
