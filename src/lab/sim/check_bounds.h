#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/checker.h"
#include "node/queueing/job_queue.h"

namespace murmur::sim {

/// Checks that queues and slots stay in their bounds and that no job is lost or invented. The jobs
/// that wait and run are those that were queued and have not finished. No more jobs run than there
/// are slots, no more places are taken than there are, and no slot is idle while a job waits for a
/// ready engine.
class CheckBounds final : public Checker {
 public:
  CheckBounds(std::size_t hosts, std::size_t slots, queueing::QueueLimits limits)
      : Checker("bounds"),
        slots_(slots),
        limits_(limits),
        hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  struct Host {
    std::size_t waiting = 0;
    std::vector<JobId> running;
    BackgroundWork background;
    bool engine_ready = false;
    std::uint64_t steps = 0;
  };

  void count(const Step& step);
  void finish(const Step& step, JobId job);
  void judge(const Step& step);
  void judge_orders(const Step& step);

  std::size_t slots_;
  queueing::QueueLimits limits_;
  std::vector<Host> hosts_;
};

}  // namespace murmur::sim
