#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/batch_load.h"
#include "lab/sim/checker.h"
#include "node/queueing/demand.h"

namespace murmur::sim {

/// Checks that each line of a batch ends exactly once, by a model that the batch permits, and never
/// with an error for having given way. It also checks that a node with a job in its queue has
/// cancelled all jobs of batches.
class CheckBatches final : public Checker {
 public:
  CheckBatches(std::size_t hosts, BatchLoad load)
      : Checker("batches"),
        load_(std::move(load)),
        records_(load_.batches.size()),
        hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;
  void on_batch(const BatchNews& news) override;

 private:
  struct Record {
    std::map<batch::LineNumber, LineResult> results;
    /// The models that were the best: at first, or later beside one that was the best before.
    std::set<std::string> bests;
    std::string own_model;
    bool has_memory = false;
    bool has_ended = false;
  };

  void judge(const BatchNews& news, const batch::MembersListed& listed);
  void judge(const BatchNews& news, const BatchNews::Stored& stored);
  void judge(const BatchNews& news, const batch::StoreMemory& memory);
  void judge(const BatchNews& news, const batch::EndBatch& end);
  [[nodiscard]] bool permits(std::size_t index, batch::LineNumber line,
                             const std::string& model) const;
  void object_to(const BatchNews& news, const std::string& what);

  BatchLoad load_;
  std::vector<Record> records_;
  std::vector<BackgroundWork> hosts_;
};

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
