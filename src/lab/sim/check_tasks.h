#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that each task begins once and ends exactly once, no later than its run. The nodes must
/// report their tasks (WorldOptions::reports_tasks).
class CheckTasks final : public Checker {
 public:
  explicit CheckTasks(std::size_t hosts) : Checker("tasks"), hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

  /// Makes the last check. Call it when all runs have ended.
  void judge_end(Instant at);

 private:
  struct Run {
    std::set<moa::TaskId> open;
    std::set<moa::TaskId> ended;
  };

  void begin(const Step& step, const node::TaskBegun& begun);
  void end(const Step& step, const node::TaskEnded& ended);
  void end(const Step& step, const node::RunEnded& ended);

  std::vector<std::map<RunId, Run>> hosts_;
};

}  // namespace murmur::sim
