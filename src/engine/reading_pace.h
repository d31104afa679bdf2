#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "answers/prompt/token_estimate.h"

namespace murmur::engine {

/// Predicts the rest of a prompt from its steps so far. A token's time grows in a line with its
/// position, because of attention. That line's slope starts from the usual one.
class ReadingPace {
 public:
  /// Notes that `processed` tokens were there after `seconds`. Returns the seconds until there are
  /// `total`; 0 if that is not known.
  [[nodiscard]] std::uint32_t seconds_left(double processed, double total, double seconds) {
    constexpr double kTrustInUsual = 1e9;  // as much as the first 2,300 tokens show
    if (processed_ >= 0 && processed > processed_ && seconds > seconds_) {
      const double position = (processed + processed_) / 2;
      tokens_ += processed - processed_;
      positions_ += position * (processed - processed_);
      squares_ += position * position * (processed - processed_);
      time_ += seconds - seconds_;
      timed_positions_ += position * (seconds - seconds_);
    }
    processed_ = processed;
    seconds_ = seconds;
    if (tokens_ == 0) { return 0; }
    const double middle = positions_ / tokens_;
    const double token_s = time_ / tokens_;
    const double usual = token_s / (prompt::kHalfSpeedAt + middle);
    const double slope = (timed_positions_ - (middle * time_) + (kTrustInUsual * usual)) /
                         (squares_ - (middle * positions_) + kTrustInUsual);
    const double later_s = token_s + (std::max(slope, 0.0) * (((processed + total) / 2) - middle));
    return static_cast<std::uint32_t>(
        std::clamp(std::ceil((total - processed) * later_s), 0.0, 1e6));
  }

 private:
  double processed_ = -1;
  double seconds_ = 0;
  // Sums over the tokens that were timed:
  double tokens_ = 0;
  double positions_ = 0;
  double squares_ = 0;
  double time_ = 0;
  double timed_positions_ = 0;
};

}  // namespace murmur::engine
