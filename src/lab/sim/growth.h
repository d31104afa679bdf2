#pragma once

#include <span>
#include <string_view>

#include "lab/sim/interval.h"

namespace murmur::sim {

/// The verdict of several seeds about a queue.
enum class Boundedness {
  Bounded,  ///< it does not grow, or too slowly to matter
  Growing,
  Unclear,  ///< it takes longer runs or more seeds to tell
};

/// Returns "bounded", "growing" or "unclear".
[[nodiscard]] std::string_view to_string(Boundedness verdict);

struct GrowthTest {
  Interval growth;  ///< over the seeds
  Boundedness verdict = Boundedness::Unclear;
};

/// Judges whether queues are bounded, by how fast they grew in runs with independent seeds (for
/// example TimeAverage::growth_per_s(), jobs per second and node). `tolerance` separates growth
/// that matters from growth that does not. The verdict is Growing if the whole 95% interval of the
/// mean growth lies above it, and Bounded if it lies below. So each of these verdicts is wrong with
/// a probability of 2.5% at most. A test against 0 would not do: if it finds nothing, that does not
/// show that a queue is bounded. A share such as 1% of the jobs that a node can serve per second
/// makes a sensible tolerance: in theory, an unlimited queue at load rho > 1 gains rho - 1 of that.
/// Requires tolerance > 0.
[[nodiscard]] GrowthTest test_growth(std::span<const double> growths, double tolerance);

}  // namespace murmur::sim
