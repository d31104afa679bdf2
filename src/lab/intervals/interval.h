#pragma once

#include <cstddef>
#include <span>

namespace murmur {

/// A mean and its 95% interval. If there are too few values for an interval, its bounds are
/// infinite.
struct Interval {
  double mean = 0;
  double low = 0;
  double high = 0;
};

/// Returns the factor t of a two-sided 95% interval by Student's distribution. Requires degrees >=
/// 1.
[[nodiscard]] double student_t_95(std::size_t degrees);

/// Returns the mean of `values` and its interval. They must be independent and roughly normal, such
/// as the results of seeds, or of batches that are long enough. Below two values, the interval is
/// infinite.
[[nodiscard]] Interval t_interval(std::span<const double> values);

/// Returns an interval of the same width, but around an estimate from all of the data.
[[nodiscard]] Interval t_interval_around(double centre, std::span<const double> values);

/// Returns the mean of scores in [0, 1], one per question, with its interval. If all are 0 or 1,
/// that is Wilson's score interval, which is also right near the ends (E. B. Wilson 1927);
/// otherwise the normal one after adding two right and two wrong questions (Agresti and Coull
/// 1998). Without scores: [0, 1] around 0.
[[nodiscard]] Interval share_interval(std::span<const double> scores);

/// Returns the mean difference first - second over the questions, with its interval. Requires equal
/// sizes. Pairing removes the questions' own difficulty from the interval. That is the normal one
/// after adding half a question for each way that two answers can come out (Agresti and Min 2005),
/// so a few differences do not make it too narrow.
[[nodiscard]] Interval paired_difference(std::span<const double> first,
                                         std::span<const double> second);

}  // namespace murmur
