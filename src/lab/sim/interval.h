#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "lab/intervals/interval.h"

namespace murmur::sim {

/// A figure over many repetitions of one experiment, each with its own seed.
struct Spread {
  double mean = 0;
  double mean_error = 0;  ///< half of the mean's 95% interval (Student's t); infinite for one value
  // 95% of the repetitions lie between these: 2.5% of them (rounded down) are left out on each
  // side.
  double low = 0;
  double high = 0;
};

/// Requires at least one value.
[[nodiscard]] Spread spread_of(std::vector<double> values);

/// Sums of batches of successive values. When there are kMax batches, neighbours are merged, and
/// from then on each batch has twice as many values.
class BatchSums {
 public:
  static constexpr std::size_t kMax = 40;

  void add(double value);
  [[nodiscard]] std::uint64_t count() const { return sums_.size() * size_ + open_count_; }
  /// Returns the mean of all values. Its interval comes from the means of kMax / 2 to kMax batches,
  /// once there are that many values.
  [[nodiscard]] Interval mean() const;

 private:
  void close_batch();

  std::vector<double> sums_;
  std::uint64_t size_ = 1;  // values in each of sums_
  double open_ = 0;         // the batch that is not full yet
  std::uint64_t open_count_ = 0;
};

/// Values in the order in which they came, such as the latencies of runs as they end. The caller
/// leaves out the warm-up. Successive values may depend on each other, so the intervals are based
/// on batches, which count as independent.
class Samples {
 public:
  /// The most values that are kept for the percentiles (8 MiB). When they are full, every second
  /// one is dropped, and from then on only every second new one is kept, and so on. So the kept
  /// values stay spread evenly over all. The mean is always that of all values.
  static constexpr std::size_t kKeptMax = std::size_t{1} << 20U;

  void add(double value);
  [[nodiscard]] std::uint64_t count() const { return all_.count(); }
  [[nodiscard]] Interval mean() const { return all_.mean(); }

  /// Returns the smallest kept value that at least this share of the kept ones do not exceed; 0 if
  /// there are none. Its interval is by sectioning (Asmussen, Glynn 2007, III.5a): it comes from
  /// the same percentile of up to kSectionsMax successive sections, and their spread around that of
  /// the whole. Each section has about kTailMin values beyond the percentile or more. With fewer
  /// than two such sections, the interval is infinite. Requires 0 < share < 1.
  [[nodiscard]] Interval percentile(double share) const;
  static constexpr std::size_t kSectionsMax = 30;
  static constexpr std::size_t kTailMin = 5;

 private:
  BatchSums all_;
  std::vector<double> kept_;
  std::uint64_t stride_ = 1;  // each stride_-th is kept
};

}  // namespace murmur::sim
