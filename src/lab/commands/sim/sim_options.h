#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/sim/experiment.h"

namespace murmur::study {

/// Used instead of a scenario's file: options drawn from the seed (lab/sim/swarm.h).
inline constexpr std::string_view kSwarmScenario = "swarm";

struct SimOptions {
  sim::ExperimentOptions experiment;
  bool check = false;
  std::string trace;            ///< the file for the trace; empty: none
  std::uint64_t seeds = 1;      ///< from world.seed upwards
  bool draws_topology = false;  ///< a regular one, drawn from the seed
  bool json = false;
  cli::CommandLine line;  ///< as given, preceded by what the environment sets
};

/// Parses the flags, including those in the file from --scenario. The command line has priority.
[[nodiscard]] Result<SimOptions, cli::Stop> parse_sim(const cli::CommandLine& line);

/// Returns the options for a single run with another --seed.
[[nodiscard]] SimOptions with_seed(SimOptions sim, std::uint64_t seed);

}  // namespace murmur::study
