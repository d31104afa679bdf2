#pragma once

#include <array>
#include <cstddef>

#include "base/time.h"
#include "lab/sim/interval.h"

namespace murmur::sim {

/// Returns the default warm-up: the first tenth of the horizon does not count. It is fixed in
/// advance, so that the measurements cannot influence what is left out. That would happen with
/// rules that look for the end of the transient in the data (MSER-5), which must also keep all
/// data. The horizon must be many times as long as the queues remember (for M/M/1, 1/(mu (1 - sqrt
/// rho)^2)).
[[nodiscard]] constexpr Duration warm_up_of(Duration horizon) { return horizon / 10; }

/// The time average of a step function over [from, until], such as a queue's length. It is
/// integrated at every change, not sampled. Its interval is based on the means of kBatches equal
/// periods, which count as independent. What happens outside of [from, until] does not count.
/// Constant memory.
class TimeAverage {
 public:
  static constexpr std::size_t kBatches = 30;

  /// The function is 0 until it is set. Requires at least kBatches nanoseconds from `from` to
  /// `until`.
  TimeAverage(Instant from, Instant until);

  /// Sets the function to `value` from `at` on. Requires `at` not earlier than in the call before.
  void set(Instant at, double value);

  /// Returns the average. The last value holds until `until`.
  [[nodiscard]] Interval mean() const;
  /// Returns the slope of the least-squares line through the batch means, per second. It is about 0
  /// for a stationary queue. For a queue that grows without bound, it is the growth per second.
  [[nodiscard]] double growth_per_s() const;

 private:
  using Batches = std::array<double, kBatches>;

  [[nodiscard]] Instant begin_of(std::size_t batch) const;
  void integrate_until(Instant at);
  [[nodiscard]] Batches batch_means() const;

  Instant from_;
  Instant until_;
  Instant last_;           // of the last call
  Instant integrated_to_;  // within [from, until]
  std::size_t batch_ = 0;  // the one that is open; kBatches after the last
  Instant batch_end_;
  double value_ = 0;
  Batches integrals_{};  // value times nanoseconds: whole numbers of both stay exact up to 2^53
};

}  // namespace murmur::sim
