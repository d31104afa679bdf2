#pragma once

#include <string>
#include <vector>

#include "lab/commands/sim/sim_stability_options.h"
#include "lab/sim/critical_rate.h"

namespace murmur::study {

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
