#pragma once

#include <cstddef>
#include <set>

#include "base/ids.h"
#include "lab/sim/observer.h"

namespace murmur::sim {

/// Follows the work that one node does for batches, from its input and output. Such jobs are in no
/// queue, so no notice tells of them.
class BackgroundWork {
 public:
  void on_step(const Step& step);

  /// Returns the jobs that the engine has got and not ended.
  [[nodiscard]] const std::set<JobId>& jobs() const { return jobs_; }
  /// Returns how many of them have not been cancelled.
  [[nodiscard]] std::size_t wanted() const { return jobs_.size() - cancelled_.size(); }
  /// Returns how many of them the last step has started.
  [[nodiscard]] std::size_t started() const { return started_; }
  [[nodiscard]] std::size_t runs() const { return runs_.size(); }

 private:
  void hear(const node::Input& input);

  std::set<RequestId> requests_;  // that are open
  std::set<RequestId> runs_;      // those of them that are runs
  std::set<JobId> jobs_;
  std::set<JobId> cancelled_;
  std::size_t started_ = 0;
};

}  // namespace murmur::sim
