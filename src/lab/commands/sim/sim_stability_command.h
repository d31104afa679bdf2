#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/sim/critical_rate.h"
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

/// The result of `murmur sim stability`.
struct SimStabilityResult {
  struct Judged {
    double rate_per_s;
    sim::GrowthTest test;
  };
  sim::CriticalRate found;
  sim::RateBounds theory;
  std::vector<Judged> judged;  ///< in order
  Duration took{0};            ///< in real time
};

[[nodiscard]] std::string stability_text(const SimStabilityOptions& asked,
                                         const SimStabilityResult& result);
/// Returns one JSON object. Scripts rely on its names.
[[nodiscard]] std::string stability_json(const SimStabilityOptions& asked,
                                         const SimStabilityResult& result);

}  // namespace murmur::study
