#pragma once

#include "base/time.h"

namespace murmur::queueing {

/// Measures how much arrives per second. Each arrival counts by its amount, with a weight that
/// falls with its age: exp(-age / memory) / memory. For a steady stream, the result is its rate
/// after a few times the memory.
class ArrivalRate {
 public:
  static constexpr Duration kMemory = std::chrono::seconds(60);

  /// A longer memory gives a steadier rate; a shorter one follows changes sooner.
  explicit ArrivalRate(Duration memory = kMemory) : memory_(memory) {}

  void record(Instant now, double amount = 1);
  [[nodiscard]] double per_second(Instant now) const;

 private:
  Duration memory_;
  double weight_ = 0;  // at `updated_at_`
  Instant updated_at_;
};

}  // namespace murmur::queueing
