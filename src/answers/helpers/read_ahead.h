#pragma once

#include <cstddef>
#include <vector>

#include "answers/run/machine.h"

namespace murmur::moa {

/// Lets the node's own engine read the prompt of its synthesis while it would be idle: first the
/// proposals that are finished, then the beginning of one that is still being written. An engine
/// can reuse only the beginning of a prompt, so the synthesis must have the proposals in the order
/// of reading. If the client set a seed, that is their recorded order, so that the answer does not
/// depend on which member was quicker.
class ReadAhead {
 public:
  /// Call it in every step while the last layer is open.
  void step(const RunView& run, const std::vector<TaskPtr>& layer, Orders& orders);
  /// Returns the proposals in the order for the synthesis.
  [[nodiscard]] std::vector<TaskPtr> in_order(std::vector<TaskPtr> proposals) const;

 private:
  /// Returns whether the next proposal to finish goes before the open one that is being read.
  [[nodiscard]] bool may_reorder(const RunView& run, const std::vector<TaskPtr>& layer) const;
  [[nodiscard]] std::vector<TaskPtr> readable(const RunView& run,
                                              const std::vector<TaskPtr>& layer) const;

  TaskPtr reader_;
  std::vector<TaskPtr> read_;   // the last one perhaps in part
  std::size_t last_bytes_ = 0;  // that were read of it
};

}  // namespace murmur::moa
