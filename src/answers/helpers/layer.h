#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "answers/run/machine.h"
#include "base/time.h"

namespace murmur::moa {

/// Starts proposals together, and waits for them as long as that is worth it.
///
/// Unless the strategy runs as in the paper or the client wants all proposals, a layer waits for
/// missing ones only in proportion to the time that the others took (layer_wait.h). While it has
/// nothing to answer with, the node's own model gets all the time that it needs.
class Layer {
 public:
  struct Rules {
    /// The layer's part of the time until the run's deadline, as a fraction.
    std::int64_t parts = 1;
    std::int64_t of = 2;
    bool has_fallback = false;   ///< there is something to answer with if the layer brings nothing
    bool decides_early = false;  ///< it closes once the missing proposals can't change its vote
  };

  /// Starts the tasks, and sets their Task::due. Requires at least one.
  Layer(const RunView& run, Orders& orders, std::vector<Task> tasks, Rules rules);
  /// Does the same with half of the time that is left.
  Layer(const RunView& run, Orders& orders, std::vector<Task> tasks)
      : Layer(run, orders, std::move(tasks), Rules{}) {}

  /// Call it in every step. Returns true while the layer is open. When it closes, it cancels the
  /// missing proposals.
  [[nodiscard]] bool waits(const RunView& run, const Event& event, Orders& orders);
  void close(Orders& orders, CancelReason reason = CancelReason::Late);

  [[nodiscard]] const std::vector<TaskPtr>& tasks() const { return tasks_; }

 private:
  [[nodiscard]] Instant closes_at(const RunView& run) const;
  [[nodiscard]] bool is_decided(const Asked& asked) const;

  std::vector<TaskPtr> tasks_;
  Rules rules_;
  Instant opened_at_;
  Instant share_ends_at_;
  Instant closes_at_;
  bool is_open_ = true;
};

/// Returns the time that a step may take if it gets this part of what is left.
[[nodiscard]] Duration share_of_time(const RunView& run, std::int64_t parts, std::int64_t of);

}  // namespace murmur::moa
