#pragma once

#include <optional>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Has the leader of an inquiry do one task that the client does not see. A server that refuses
/// grammars or odds is asked without them. If the leader fails, the next one is asked.
class Consultation {
 public:
  void start(Inquiry& inquiry, Task task, Orders& orders);
  /// Call it in every step. Returns true while the task is open.
  [[nodiscard]] bool waits(Inquiry& inquiry, const RunView& run, Orders& orders);

  /// Returns the last attempt. Requires start().
  [[nodiscard]] const TaskState& reply() const { return *attempt_; }
  /// Returns whether the leader replied, even if with nothing.
  [[nodiscard]] bool has_reply() const;
  /// Returns why it did not.
  [[nodiscard]] Failure failure() const;

 private:
  Task task_;
  TaskPtr attempt_;
};

}  // namespace murmur::moa
