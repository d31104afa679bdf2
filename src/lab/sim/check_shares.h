#pragma once

#include <cstddef>
#include <map>
#include <tuple>
#include <vector>

#include "lab/sim/checker.h"
#include "node/queueing/demand.h"

namespace murmur::sim {

/// Checks that floods shut nobody out:
/// - a user's party that has no open run is not refused, unless very many other parties have one
/// or the limits leave no further room;
/// - whatever the limits, members alone never make a node refuse a run that needs one place;
/// - a run that was accepted never ends for want of a place;
/// - while a client waits in a line, no other party, and no other program of its own party, starts
/// more than two jobs there. That requires jobs of equal cost, as all simulated ones are.
class CheckShares final : public Checker {
 public:
  CheckShares(std::size_t hosts, std::size_t slots, queueing::QueueLimits limits)
      : Checker("shares"),
        slots_(slots),
        limits_(limits),
        hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

 private:
  /// A line, whether the id is that of a whole party, and the id.
  using Sharer = std::tuple<queueing::Line, bool, ClientId>;
  struct Waiter {
    std::size_t jobs = 0;
    std::map<ClientId, std::size_t> passed_by;  // since its last start
  };
  struct Host {
    std::map<RequestId, ClientId> runs;  // by their party
    std::map<JobId, node::JobQueued> jobs;
    std::map<Sharer, Waiter> waiters;
  };

  void check_admission(const Step& step);
  [[nodiscard]] bool must_admit(const Host& host, ClientId party) const;
  void leave(const Step& step, JobId job, bool has_started);

  std::size_t slots_;
  queueing::QueueLimits limits_;
  std::vector<Host> hosts_;
};

}  // namespace murmur::sim
