#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "answers/run.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/time.h"
#include "node/absences.h"
#include "node/demands.h"
#include "node/events.h"
#include "node/job_dispatcher.h"
#include "node/run_client.h"
#include "node/run_cluster.h"

namespace murmur::node {

/// When the node needs DeadlineReached, and why.
struct Deadline {
  Instant at = Instant::never();
  std::string_view reason = "none";
};

/// The runs of a node. moa::Run decides what comes next; here it is queued, sent and cancelled.
class ActiveRuns {
 public:
  /// `reports_tasks`: see Setup.
  ActiveRuns(NodeParts node, bool reports_tasks) : node_(node), reports_tasks_(reports_tasks) {}

  /// Reserves places in the queue for a whole run and starts it, or answers why it cannot.
  void start(Instant now, const PromptSubmitted& input, Effects& out);
  /// Cancels the run of this request. Returns false if there is none.
  bool abandon(Instant now, RequestId request, Effects& out);
  /// Ends the runs that are part of a batch.
  void stop_background(Instant now, const Failure& failure, Effects& out);

  // From the node's own engine.
  void add_text(Instant now, const AttemptOfRun& to, const prompt::Delta& delta, Effects& out);
  /// Tells a run how an attempt has ended.
  void end_attempt(Instant now, const AttemptOfRun& of, moa::GenerationResult&& result,
                   ByteCount traffic, Effects& out);

  void on(const TextsRanked& input);
  void on(const WorkDone& input);

  // From peers that were asked.
  void on(Instant now, const ProposalText& input, Effects& out);
  void on(Instant now, const ProposalEnded& input, Effects& out);
  void on(Instant now, const ProposalRefused& input, Effects& out);
  void on(Instant now, const PeerFailed& input, Effects& out);
  /// Returns the peer that was asked; nothing if the call has ended.
  [[nodiscard]] std::optional<NodeId> peer_of(CallId call) const;
  /// Ends all calls to a peer that is gone. Requires that it is still in the table.
  void part_with(Instant now, NodeId peer, const Sentence& reason, Effects& out);
  /// Stops missing a member that the owner has removed.
  void forget_member(const std::string& name) { absences_.forget(name); }

  /// Takes every step that is due, and starts waiting jobs while the engine has free slots.
  void settle(Instant now, Effects& out);
  [[nodiscard]] Deadline next_deadline() const;
  [[nodiscard]] std::size_t size() const { return runs_.size(); }
  void check_invariants() const;

 private:
  /// A run with its open calls and jobs.
  struct ActiveRun {
    RunId id;
    RunClient client;
    Instant submitted_at;
    queueing::Demand reserved;
    moa::Run run;
    prompt::AnswerFormPtr form;
    /// Whether the node's own model joins the proposals. It may become ready during the run, which
    /// then stays as it began.
    bool aggregates;
    std::map<moa::AttemptId, std::variant<JobId, CallId>> attempts = {};
    Instant due = Instant::never();  // as in deadlines_
    RankingId ranking = {};          // the open one
    std::optional<Sentence> overload = {};  // see PlanLoad
    std::optional<Failure> refusal = {};    // by the own engine, which ends a background run
  };
  struct Call {
    AttemptOfRun of;
    NodeId peer;
    Instant begun_at;
    bool is_background;
  };

  void note_start(Instant now, const JobOwner& owner, Effects& out);
  void advance_due(Instant now, Effects& out);
  void note_deadline(ActiveRun& active);
  [[nodiscard]] JobCounts jobs_beside(const ActiveRun& active) const;
  void advance(Instant now, RunId id, Effects& out);
  /// Carries out commands_. Returns false if they have ended the run; `active` is invalid then.
  bool carry_out(Instant now, ActiveRun& active, Effects& out);
  void ask_own_model(Instant now, ActiveRun& active, const moa::StartAttempt& start, Effects& out);
  void end_at_once(Instant now, ActiveRun& active, moa::AttemptId attempt,
                   moa::GenerationResult&& result);
  void ask_peer(Instant now, ActiveRun& active, const moa::StartAttempt& start, Effects& out);
  void stop(Instant now, ActiveRun& active, const moa::StopAttempt& stop, Effects& out);
  /// Ends an open call, and tells its run.
  void end_call(Instant now, CallId call, moa::GenerationResult&& result, ByteCount traffic,
                Effects& out);
  [[nodiscard]] Call forget_call(CallId call);
  /// Ends a run that its strategy would go on with. `active` is invalid afterwards.
  void break_off(Instant now, ActiveRun& active, Failure failure, Effects& out);
  void end_run(Instant now, ActiveRun& active, moa::Ending ending, Effects& out);
  void forget_run(Instant now, ActiveRun& active, RunEnded ended, Effects& out);

  NodeParts node_;
  bool reports_tasks_;
  Absences absences_;
  PlanLoad plan_load_;
  std::map<RunId, ActiveRun> runs_;
  std::set<std::pair<Instant, RunId>> deadlines_;  // of runs that have one
  std::map<RequestId, RunId> requests_;
  std::map<CallId, Call> calls_;
  moa::Commands commands_;  // of the run that was told something last
  IdSequence<RankingId> ranking_ids_;
  std::vector<RunId> touched_;  // runs that this step changed: their next step may be due
};

}  // namespace murmur::node
