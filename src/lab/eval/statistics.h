#pragma once

#include <span>

#include "base/interval.h"

namespace murmur::eval {

/// Returns the mean of scores in [0, 1], one per question, with its interval. If all are 0 or 1,
/// that is Wilson's score interval, which is also right near the ends (E. B. Wilson 1927);
/// otherwise the normal one after adding two right and two wrong questions (Agresti and Coull
/// 1998). Without scores: [0, 1] around 0.
[[nodiscard]] Interval accuracy(std::span<const double> scores);

/// Returns the mean difference first - second over the questions, with its interval. Requires equal
/// sizes. Pairing removes the questions' own difficulty from the interval. That is the normal one
/// after adding half a question for each way that two answers can come out (Agresti and Min 2005),
/// so a few differences do not make it too narrow.
[[nodiscard]] Interval paired_difference(std::span<const double> first,
                                         std::span<const double> second);

}  // namespace murmur::eval
