#pragma once

#include <algorithm>

#include "base/time.h"

namespace murmur {

/// Returns the pause after one more failure in a row: twice the last one, within the limits.
[[nodiscard]] constexpr Duration next_pause(Duration last, Duration shortest, Duration longest) {
  return std::clamp(2 * last, shortest, longest);
}

/// A pause that doubles with each failure in a row.
class Backoff {
 public:
  Backoff(Duration shortest, Duration longest) : shortest_(shortest), longest_(longest) {}

  /// Begins a pause. Failures during a pause count as one.
  void fail(Instant now) {
    if (holds(now)) { return; }
    length_ = next_pause(length_, shortest_, longest_);
    until_ = now + length_;
  }
  /// Makes the next pause the shortest one. A pause that has begun goes on.
  void succeed() { length_ = {}; }

  [[nodiscard]] bool holds(Instant now) const { return now < until_; }
  /// Returns whether a pause holds, or has ended less than `grace` ago without a success since.
  [[nodiscard]] bool held_within(Instant now, Duration grace) const {
    return holds(now) || (length_ > Duration::zero() && now < until_ + grace);
  }
  /// Returns the end of the pause; Instant::never() if none holds.
  [[nodiscard]] Instant end(Instant now) const { return holds(now) ? until_ : Instant::never(); }

 private:
  Duration shortest_;
  Duration longest_;
  Duration length_{0};
  Instant until_;
};

}  // namespace murmur
