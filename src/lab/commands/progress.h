#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>

#include "base/time.h"
#include "cli/terminal/output.h"

namespace murmur::study {

/// Shows how many steps of long work are done, and estimates the remaining time.
class Progress {
 public:
  struct Work {
    std::string name;       ///< may be empty
    std::string unit;       ///< for its steps, with the space before it: " s", " prompts"
    std::size_t steps = 0;  ///< of about equal length
    std::size_t done = 0;   ///< how many of them an earlier run has finished
    Duration after{0};      ///< approximate time of the work that follows
  };

  /// `output` must outlive this object.
  explicit Progress(cli::Output& output) : line_(output) {}

  void begin(Work work);
  /// Reports the number of finished steps, and the state in a few words. Call it several times a
  /// second.
  void show(std::size_t done, const std::string& state = "");
  /// Prints a line that stays.
  void say(const std::string& line) { line_.say(line); }
  /// Leaves the terminal at the start of a line.
  void end() { line_.end(); }

 private:
  using Clock = std::chrono::steady_clock;

  cli::ProgressLine line_;
  Work work_;
  Clock::time_point began_;
};

/// Calls job(0) .. job(count - 1), one per core at a time and in any order, and returns when all
/// are done. Meanwhile this thread calls `on_tick` from time to time with the number of finished
/// jobs. Jobs must not share data or throw.
void on_all_cores(std::size_t count, const std::function<void(std::size_t)>& job,
                  const std::function<void(std::size_t done)>& on_tick);

}  // namespace murmur::study
