#pragma once

#include <atomic>
#include <chrono>

#include "channel.h"
#include "model.h"

namespace murmur::together {

/// Lets one thread watch and stop the help that another one gives.
struct Progress {
  using Clock = std::chrono::steady_clock;
  std::atomic<bool> is_stopped = false;
  std::atomic<Clock::time_point> noted_at = Clock::now();

  void note() { noted_at = Clock::now(); }
  /// A writer that is stuck must not keep this device from its batches and its exam.
  [[nodiscard]] bool is_stuck() const {
    return Clock::now() - noted_at.load() > std::chrono::minutes(3);
  }
};

/// Computes the layers that a writer asks for, after its greeting, until the channel is closed.
void help_to_read(const Model& model, const Channel& channel, Progress& progress);

}  // namespace murmur::together
