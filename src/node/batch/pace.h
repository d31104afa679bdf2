#pragma once

#include <cstdint>
#include <deque>

#include "base/time.h"

namespace murmur::batch {

/// Measures how fast lines end: over the last half minute, or the last 20 lines if they took
/// longer.
class Pace {
 public:
  explicit Pace(Instant now) : began_at_(now), marks_{{now, 0}} {}

  void count(Instant now) {
    constexpr std::uint32_t kLinesMin = 20;
    ++lines_;
    if (now - marks_.back().at >= 1s) { marks_.push_back({now, lines_}); }
    while (marks_.size() > 1 && now - marks_[1].at >= 30s &&
           lines_ - marks_[1].lines >= kLinesMin) {
      marks_.pop_front();
    }
  }

  [[nodiscard]] std::uint32_t lines() const { return lines_; }
  /// These return lines per second.
  [[nodiscard]] double lately(Instant now) const { return since(marks_.front(), now); }
  [[nodiscard]] double overall(Instant now) const { return since({began_at_, 0}, now); }

 private:
  struct Mark {
    Instant at;
    std::uint32_t lines;
  };

  [[nodiscard]] double since(const Mark& mark, Instant now) const {
    return now > mark.at ? (lines_ - mark.lines) / to_seconds(now - mark.at) : 0;
  }

  Instant began_at_;
  std::deque<Mark> marks_;
  std::uint32_t lines_ = 0;
};

}  // namespace murmur::batch
