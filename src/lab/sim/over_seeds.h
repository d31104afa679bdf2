#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "lab/sim/experiment.h"
#include "lab/sim/interval.h"

namespace murmur::sim {

/// The results of one experiment with several independent seeds. Each figure is the mean over the
/// seeds, each counting once, with the 95% interval by Student's t. A figure that one seed lacks,
/// such as the latency if nothing was answered, is missing here too (NaN).
struct OverSeeds {
  std::size_t seeds = 0;
  Interval queue;
  Interval open_prompts;
  Interval latency_s;
  Interval latency_p50_s;
  Interval latency_p99_s;
  Interval completed;
  Interval failed;
  Interval utilisation;
  Interval rho_measured;
  Interval littles_law;
  Interval growth;
  /// By test_growth() over all seeds; empty if it is unclear, or if the window is too short to
  /// tell.
  std::optional<bool> bounded;
};

/// Requires at least one.
[[nodiscard]] OverSeeds over_seeds(std::span<const ExperimentReport> reports);

}  // namespace murmur::sim
