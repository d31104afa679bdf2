#pragma once

#include <string>
#include <vector>

#include "lab/commands/bench/bench_load_options.h"
#include "lab/commands/bench/load_runner.h"
#include "lab/sim/load_experiment.h"
#include "lab/sim/load_plan.h"

namespace murmur::study {

/// The results of processes and simulator for one load.
struct LoadResult {
  double rho = 0;  ///< as requested
  sim::LoadPlan plan;
  double service_mean_s = 0;  ///< used to choose the arrival rate
  sim::LoadFigures real;
  LoadCounts counts;
  double real_service_mean_s = 0;  ///< as measured in the run
  sim::LoadFigures simulated;      ///< with the same arrival times
  sim::GrowthTest real_growth;
  sim::GrowthTest simulated_growth;
  sim::LoadSpread simulated_seeds;  ///< with other arrival and service times
};

[[nodiscard]] std::string load_table(const BenchLoadOptions& options,
                                     const std::vector<LoadResult>& results, std::size_t columns);
/// Returns one JSON object.
[[nodiscard]] std::string load_json(const BenchLoadOptions& options,
                                    const std::vector<LoadResult>& results);

}  // namespace murmur::study
