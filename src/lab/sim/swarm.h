#pragma once

#include <cstdint>
#include <optional>

#include "lab/sim/checker.h"
#include "lab/sim/experiment.h"

namespace murmur::sim {

/// Draws a random world from the seed: nodes, plan, services, load, network, topology or gossip,
/// bounds, clocks, faults and batches. It lasts a few minutes, with a few hundred prompts.
[[nodiscard]] ExperimentOptions draw_swarm(std::uint64_t seed);

/// The result of a random world, including its drain.
struct SwarmLife {
  std::optional<Violation> violation;
  std::uint64_t events = 0;
  std::uint64_t trace_hash = 0;
};
/// Runs a world under all checkers, and once more without them. If the trace differs, that is a
/// violation too.
[[nodiscard]] SwarmLife live_checked(const ExperimentOptions& options);

}  // namespace murmur::sim
