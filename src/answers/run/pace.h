#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "answers/run/task.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::moa {

/// The size of a task, and the marks by which equal beginnings of prompts are recognised.
struct Workload {
  explicit Workload(const Task& task);

  /// Returns a hash of the whole prompt.
  [[nodiscard]] std::uint64_t key() const { return marks.empty() ? 0 : marks.back(); }

  std::size_t prompt_tokens;  ///< estimated
  std::size_t tokens_max;     ///< of its text
  /// For each block of the prompt, a hash of all text up to its end.
  std::vector<std::uint64_t> marks;
  std::optional<NodeId> cached_on;  ///< see Task
  /// Reading is most of its work, and an engine reads the prompts of a batch one after the other.
  bool mostly_reads;
};

/// Estimates how long members take for tasks. It begins with the reading and writing speeds that
/// they announce, and corrects these by the times that the run sees, which include the network,
/// batches and other people's work.
class Pace {
 public:
  /// An estimate for one attempt, before the correction.
  struct Estimate {
    NodeId node;
    double read_seconds = 0;
    double seconds_per_token = 0;
    std::size_t tokens_max = 0;
  };

  /// `batch` counts the texts that the member writes beside this one. The part of the prompt that
  /// it has cached costs nothing.
  [[nodiscard]] Estimate estimate(const Workload& work, const Member& member,
                                  std::size_t batch) const;
  /// Returns the expected time, with all that is known now; > 0.
  [[nodiscard]] double seconds(const Estimate& estimate) const;

  /// Notes that a member reads this prompt, and so will have it cached.
  void began(const Workload& work, const Member& member);
  void completed(const Estimate& estimate, std::size_t tokens, Duration took);
  /// Returns whether the member has had a task of this run.
  [[nodiscard]] bool knows(NodeId node) const { return members_.contains(node); }

 private:
  struct Known {
    std::deque<std::vector<std::uint64_t>> cached;  // the marks of its last prompt in each slot
    std::optional<double> factor;                   // real time over estimated time
  };

  std::map<NodeId, Known> members_;
  double usual_factor_ = 1;  // the newest, for members without one
  double tokens_ = 0;        // of all completed texts
  double texts_ = 0;
};

}  // namespace murmur::moa
