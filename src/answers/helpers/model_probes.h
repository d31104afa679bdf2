#pragma once

#include <optional>
#include <vector>

#include "answers/run/machine.h"
#include "base/time.h"

namespace murmur::moa {

/// Asks each member whose model is not known for one token. A peer that was named by hand shows its
/// model only by an answer.
class ModelProbes {
 public:
  /// Call it in every step, from the first on. Returns true while answers are worth waiting for.
  [[nodiscard]] bool waits(const RunView& run, Orders& orders);

 private:
  std::vector<TaskPtr> probes_;
  std::optional<Instant> ends_at_;
};

}  // namespace murmur::moa
