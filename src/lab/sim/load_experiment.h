#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/time.h"
#include "lab/sim/growth.h"
#include "lab/sim/interval.h"
#include "lab/sim/load_plan.h"

namespace murmur::sim {

/// The one-way delay of every message: about what the loopback and two processes take.
inline constexpr Duration kLoopbackDelay = std::chrono::milliseconds(1);
/// The mean time between two samples of all queues. The gaps are exponential, so that samples are
/// not in step with anything (Poisson arrivals see time averages).
inline constexpr Duration kSampleGapMean = std::chrono::milliseconds(50);

/// Runs this schedule in a World until every prompt has ended.
[[nodiscard]] LoadObservation simulate_load(const LoadPlan& plan, const LoadSchedule& schedule,
                                            std::uint64_t seed);

/// The results of independent runs of one plan.
struct LoadSpread {
  std::size_t runs = 0;
  double offered_load = 0;
  Interval measured_load;
  Interval queue;
  Interval prompts_in_system;
  Interval latency_s;
  Interval latency_p50_s;
  Interval latency_p99_s;
  GrowthTest growth;  ///< per second, of all of them together
  /// How far the growth in a single run is from the mean, in 95% of runs. By chance alone, a queue
  /// is longer or shorter at the end than it was at the beginning.
  double growth_chance_per_s = 0;
};

/// The growth that separates bounded from growing, as a share of what a node can do. Loads that are
/// this close to 1 cannot be told from it.
inline constexpr double kGrowthShare = 0.02;

/// Summarises the runs. Requires service_mean_s > 0: a node can do 1 / service_mean_s jobs per
/// second.
[[nodiscard]] LoadSpread load_spread_of(const std::vector<LoadFigures>& runs,
                                        double service_mean_s);

/// Judges one run, real or simulated, in the same way. Its interval has the width that chance gives
/// it in the independent runs of `spread`.
[[nodiscard]] GrowthTest judge(const LoadFigures& run, const LoadSpread& spread,
                               double service_mean_s);

}  // namespace murmur::sim
