#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "lab/sim/experiment.h"
#include "lab/sim/growth.h"

namespace murmur::sim {

/// The rates between which queues stop being bounded, as far as the tests could tell. In prompts
/// per second and user, on average.
struct CriticalRate {
  double bounded = 0;  ///< the largest rate judged Bounded
  double growing = 0;  ///< the smallest judged Growing above it
};

/// Finds the critical rate by bisection: next() returns the rate to test, and judge() takes the
/// verdict. Rates between the two ends can remain Unclear; then each end moves towards them on its
/// own.
class CriticalRateSearch {
 public:
  /// The search gives up after this many verdicts.
  static constexpr std::size_t kJudgedMax = 40;

  /// Begins around `guess`, and goes as far from it as needed. Ends when neighbouring rates with
  /// different verdicts are no further apart than `precision`, as a share of the lower one.
  /// Requires both > 0.
  CriticalRateSearch(double guess, double precision);

  /// Returns the next rate to test, or nothing when the search is over.
  [[nodiscard]] std::optional<double> next() const;
  /// Takes the verdict for `rate`. Requires that next() returned this rate.
  void judge(double rate, Boundedness verdict);
  /// Returns nothing until there was a Bounded and a Growing verdict.
  [[nodiscard]] std::optional<CriticalRate> found() const;

 private:
  /// The rates that were judged Unclear between the two ends.
  struct Range {
    double low;
    double high;
  };
  void forget_what_is_outside();

  double precision_;
  double lowest_;
  double highest_;
  std::optional<double> bounded_;
  std::optional<double> growing_;
  std::optional<Range> unclear_;
  std::size_t judged_ = 0;
};

// For these functions, the rates in the options only say how much each user asks compared with the
// others.

/// Returns ExperimentReport::growth for one seed, if users ask at `rate_per_s` on average.
[[nodiscard]] double growth_at(ExperimentOptions options, double rate_per_s, std::uint64_t seed);

/// The critical rate according to theory (expected_load.h, fluid_bound.h). In prompts per second
/// and user, on average.
struct RateBounds {
  double theorem = 0;    ///< Theorem 1, Remark 1, or their form for unlike users; per slot
  double corrected = 0;  ///< by class and by batching, at the busiest engine
  /// For any choice of peers. Only if nodes or users are unlike, and classes alike.
  std::optional<double> fluid;
};
[[nodiscard]] RateBounds rate_bounds(ExperimentOptions options);

}  // namespace murmur::sim
