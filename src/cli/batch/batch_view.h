#pragma once

#include <chrono>
#include <set>
#include <string>

#include "cli/batch/batch_status.h"
#include "cli/terminal/live_block.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// Shows a batch's progress: in place on a terminal, and elsewhere as a line from time to time.
class BatchView {
 public:
  /// `output` must outlive this object.
  explicit BatchView(Output& output) : output_(output) {}

  void show(const BatchStatus& batch);
  /// Prints a line that stays.
  void say(const std::string& line);
  /// Prints a line that stays, unless it has been printed before.
  void say_once(const std::string& line);
  /// Replaces the progress by each member's share.
  void show_shares(const BatchStatus& batch);
  /// Removes the progress from a terminal.
  void erase() { output_.write(block_.erase()); }

 private:
  Output& output_;
  LiveBlock block_;
  std::chrono::steady_clock::time_point next_line_;
  std::set<std::string> said_;
};

}  // namespace murmur::cli
