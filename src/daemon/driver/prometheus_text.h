#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"

namespace murmur::daemon {

/// Counts durations in buckets.
class DurationCounts {
 public:
  void record(Duration time);

 private:
  friend class PrometheusText;
  std::vector<std::uint64_t> buckets_;  // not cumulative; the last one has no upper bound
  std::uint64_t count_ = 0;
  double sum_s_ = 0;
};

/// Writes Prometheus' text format, version 0.0.4, one family after the other (see "Exposition
/// formats" in its documentation): HELP and TYPE once, then the samples, with escaped texts.
class PrometheusText {
 public:
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  /// Begins a family. `type` is counter, gauge or histogram.
  void family(std::string_view name, std::string_view type, std::string_view help);
  /// Adds a sample to the current family, which must be a counter or a gauge.
  void sample(Labels labels, double value);
  /// Adds a histogram's samples, in seconds, to the current family.
  void histogram(Labels labels, const DurationCounts& counts);

  [[nodiscard]] std::string take() { return std::move(out_); }

 private:
  void line(std::string_view suffix, Labels labels, std::string_view bound, double value);

  std::string out_;
  std::string name_;
};

}  // namespace murmur::daemon
