#pragma once

#include <cstdint>
#include <optional>

#include "base/result.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/commands/sim/sim_options.h"

namespace murmur::study {

struct SimSwarmOptions {
  std::uint64_t seeds = 1000;
  std::uint64_t first_seed = 1;
  std::size_t jobs = 1;  ///< simultaneous runs
  bool json = false;
};

[[nodiscard]] Result<SimSwarmOptions, cli::Stop> parse_sim_swarm(const cli::CommandLine& line);

/// Parses `murmur sim --scenario swarm`: a single run of a swarm, with everything else drawn from
/// the seed.
[[nodiscard]] Result<SimOptions, cli::Stop> parse_swarm_life(const cli::CommandLine& line);

/// Converts `--swarm N` into the equivalent `swarm --seeds N`; returns nothing if the line does not
/// have it.
[[nodiscard]] std::optional<cli::CommandLine> swarm_line(const cli::CommandLine& line);

}  // namespace murmur::study
