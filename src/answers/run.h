#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"
#include "answers/run/run_record.h"
#include "answers/run/scheduler.h"
#include "answers/run/strategy.h"
#include "answers/run/task.h"
#include "base/byte_count.h"
#include "base/ids.h"
#include "base/say.h"

namespace murmur::moa {

// A run gives these commands to its node.

/// Queues a job, or calls a peer. `state` has the task and its member.
struct StartAttempt {
  AttemptId attempt;
  TaskPtr state;
  Duration time_left;  ///< for a peer; > 0
};
/// Cancels that job or call. The run takes nothing more about it, but may start the attempt again.
struct StopAttempt {
  AttemptId attempt;
  bool is_silent = false;  ///< see CancelReason::Silent
};
/// A member begins to write the answer. Pieces of earlier writers that are held back are void.
struct WriterChosen {};
/// A piece of the answer, for the client.
struct AnswerPiece {
  prompt::Delta delta;
};
/// For checkers: a task has begun or ended. One that is given up with its run ends as Pending.
struct TaskNews {
  TaskId task;
  std::optional<ProposalOutcome> outcome;  ///< empty: it has begun
};
/// Gives texts to the reranker. Run::ranked() takes the result; that of an earlier one is void.
struct StartRanking {
  RankingPtr ranking;
};
/// Has a function called, on any thread. Run::worked() must follow.
struct StartWork {
  std::function<void()> work;
};
/// Progress, ProposalPiece and ReadingProgress come only if the client watches. Ending is the last
/// command.
using Command =
    std::variant<StartAttempt, StopAttempt, WriterChosen, AnswerPiece, Progress, ProposalPiece,
                 TaskNews, StartRanking, StartWork, ReadingProgress, Ending>;
using Commands = std::vector<Command>;

/// One prompt's whole way to its answer on its origin, as a value: the ledger of its open tasks,
/// between its strategy and its node. The node tells it what attempts did, in any order, and calls
/// advance() while it is due. Each call appends commands, which the node carries out in order.
class Run {
 public:
  /// `needs` were reserved for it; own_jobs >= 1.
  Run(RunId id, const Plan& plan, prompt::ConversationPtr conversation, prompt::Sampling sampling,
      Needs needs, Instant now);

  // Facts about an attempt that was started and has not ended or been stopped.

  /// It has left the node's own queue.
  void started(AttemptId attempt, Instant now, Commands& out);
  void wrote(AttemptId attempt, const prompt::Delta& written, Instant now, Commands& out);
  void ended(AttemptId attempt, GenerationResult&& result, ByteCount traffic, Instant now,
             Commands& out);

  /// Ends the newest ranking. `scores` is empty if it failed.
  void ranked(std::vector<double> scores, Sentence failure);
  void worked() { events_.push_back({Event::Kind::Done}); }

  /// Returns when advance() is due. That may be in the past.
  [[nodiscard]] Instant due() const;
  /// Takes one step of the strategy or the scheduler. Requires that it is due.
  void advance(Instant now, Cluster& cluster, Commands& out);
  /// Stops all attempts, because nobody wants the answer.
  void abandon(Commands& out);

  [[nodiscard]] RunId id() const { return id_; }
  [[nodiscard]] const Plan& plan() const { return plan_; }
  [[nodiscard]] const prompt::Conversation& conversation() const { return *conversation_; }
  [[nodiscard]] const prompt::Sampling& sampling() const { return sampling_; }
  [[nodiscard]] const Asked& asked() const { return asked_; }
  /// Returns the kind of its question; open if the answer has a form, which no vote can compare.
  [[nodiscard]] Wanted kind() const { return plan_.formed ? Wanted::Anything : asked_.wanted; }
  [[nodiscard]] const RunRecord& record() const { return record_; }
  /// Returns what the node can learn from this run about the reliability of models.
  [[nodiscard]] std::vector<Opinion> opinions() const;
  /// Returns whether a text is being written that is not a proposal.
  [[nodiscard]] bool is_joining() const;

 private:
  using StatePtr = std::shared_ptr<TaskState>;
  struct Attempt {
    StatePtr state;                     // the task's own if that has a member
    std::optional<std::uint32_t> seat;  // in its layer of the trace
    bool is_scheduled;
    std::shared_ptr<sums::Checker> sums = nullptr;  // null: its text stays as it is
    std::uint32_t tokens = 0;
    std::uint32_t tokens_before = 0;  // of those, before its last restart
    std::optional<Instant> first_token_at = {};
  };
  using Attempts = std::map<AttemptId, Attempt>;

  [[nodiscard]] prompt::Delta checked(Attempt& attempt, prompt::Delta delta, Instant now) const;
  void pass_on(const Attempt& attempt, prompt::Delta delta, Instant now, Commands& out) const;
  void restart(AttemptId id, Attempt& attempt, Instant now, Commands& out) const;
  void take_step(Instant now, Cluster& cluster, Commands& out);
  void step(const Event& event, Instant now, Cluster& cluster, Commands& out);
  void carry_out(Orders& orders, Instant now, Commands& out);
  void schedule(Instant now, Cluster& cluster, Commands& out);
  [[nodiscard]] Instant silence_limit(const Attempt& attempt) const;
  void start_waiting(Instant now, Commands& out);
  void start(const StatePtr& state, bool is_scheduled, Instant now, Commands& out);
  void stop_cancelled(Instant now, Commands& out);
  void finish(Attempts::iterator attempt, Instant now, Commands& out);
  Attempts::iterator forget(Attempts::iterator attempt, Commands& out);
  void note_reading(const TaskState& attempt, Instant now, Commands& out);
  void end_task(TaskId id, Commands& out);
  void tell(const Attempt& attempt, std::optional<prompt::Prefill> prefill, Commands& out) const;
  [[nodiscard]] bool is_watched() const { return plan_.trace == TraceLevel::Stream; }

  RunId id_;
  Plan plan_;
  prompt::ConversationPtr conversation_;
  Asked asked_;
  prompt::Sampling sampling_;
  bool client_set_temperature_ = sampling_.temperature.has_value();
  Instant deadline_ = Instant::never();
  std::unique_ptr<Machine> machine_;
  Instant wake_ = Instant::never();
  std::vector<Event> events_;  // that the machine has not seen, oldest first

  IdSequence<TaskId> task_ids_;
  std::map<TaskId, StatePtr> tasks_;  // the open ones
  Scheduler scheduler_;
  IdSequence<AttemptId> attempt_ids_;
  Attempts attempts_;
  std::size_t own_jobs_max_;
  std::size_t own_jobs_ = 0;
  bool is_only_run_ = true;
  std::vector<Attempt> waiting_for_own_;  // while own_jobs_max_ are running
  std::optional<bool> may_correct_;                  // empty until a text is checked
  std::shared_ptr<const sums::Checker> shown_sums_;  // of the last text that the client saw
  RunRecord record_;
  std::unique_ptr<ReadingLedger> ledger_;  // null without documents
  std::shared_ptr<Ranking> ranking_;       // the open one
};

}  // namespace murmur::moa
