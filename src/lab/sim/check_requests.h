#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/checker.h"
#include "node/queueing/job_queue.h"

namespace murmur::sim {

/// Checks that every request that a node took ends exactly once, that nothing follows its end or
/// its asker's hanging up, and that its user is told once.
class CheckRequests final : public Checker {
 public:
  explicit CheckRequests(std::size_t hosts) : Checker("requests"), hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_submitted(std::size_t host, RequestId request) override;
  void on_completed(const Completion& completion) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  struct Host {
    std::set<RequestId> open;     // requests that the node got and has not ended
    std::set<RequestId> prompts;  // prompts whose users wait
  };

  void begin(const Step& step, RequestId request);
  void judge(const Step& step, const node::Action& action);

  std::vector<Host> hosts_;
};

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
