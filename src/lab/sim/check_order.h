#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that each client's jobs start in the order in which they came, in each line of a queue.
class CheckOrder final : public Checker {
 public:
  explicit CheckOrder(std::size_t hosts) : Checker("order"), waiting_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  void start(const Step& step, JobId job);

  std::vector<std::deque<node::JobQueued>> waiting_;  // of each host, in order of arrival
};

}  // namespace murmur::sim
