#pragma once

#include <cstddef>
#include <span>

#include "base/interval.h"

namespace murmur::sim {

/// Returns the factor t of a two-sided 95% interval by Student's distribution. Requires degrees >=
/// 1.
[[nodiscard]] double student_t_95(std::size_t degrees);

/// Returns the mean of `values` and its interval. They must be independent and roughly normal, such
/// as the results of seeds, or of batches that are long enough. Below two values, the interval is
/// infinite.
[[nodiscard]] Interval t_interval(std::span<const double> values);

/// Returns an interval of the same width, but around an estimate from all of the data.
[[nodiscard]] Interval t_interval_around(double centre, std::span<const double> values);

}  // namespace murmur::sim
