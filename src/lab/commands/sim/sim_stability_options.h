#pragma once

#include <cstdint>

#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/sim/experiment.h"

namespace murmur::study {

struct SimStabilityOptions {
  sim::ExperimentOptions experiment;  ///< its rates are shares; the search finds their mean
  std::uint32_t seeds = 8;            ///< at each rate
  double precision = 0.01;            ///< for CriticalRateSearch
  bool json = false;
};

[[nodiscard]] Result<SimStabilityOptions, cli::Stop> parse_sim_stability(
    const cli::CommandLine& line);

}  // namespace murmur::study
