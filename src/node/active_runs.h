#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"
#include "moa/run/run.h"
#include "node/effects.h"
#include "node/input.h"
#include "node/job_dispatcher.h"
#include "node/known_members.h"
#include "node/peer_table.h"
#include "node/run_client.h"

namespace murmur::node {

/// When the node needs DeadlineReached, and why.
struct Deadline {
  Instant at = Instant::never();
  std::string_view reason = "none";
};

/// The runs of a node. moa::Run decides what comes next; here it is queued, sent and cancelled.
class ActiveRuns {
 public:
  /// Uses these parts of its node, which must outlive it. `engine` is its newest state.
  ActiveRuns(const Identity& self, const EngineReady& engine, PeerTable& peers,
             KnownMembers& members, JobDispatcher& dispatcher, Rng& rng)
      : self_(self),
        engine_(engine),
        peers_(peers),
        members_(members),
        dispatcher_(dispatcher),
        rng_(rng) {}

  /// Reserves places in the queue for a whole run and starts it, or answers why it cannot.
  void start(Instant now, const PromptSubmitted& input, Effects& out);
  /// Cancels the run of this request. Returns false if there is none.
  bool abandon(Instant now, RequestId request, Effects& out);

  // From the node's own engine.
  void add_text(Instant now, const ProposalOfRun& to, const prompt::Delta& delta, Effects& out);
  void add_text(Instant now, const TextOfRun& to, const prompt::Delta& delta, Effects& out);
  void end_job(Instant now, const ProposalOfRun& of, moa::GenerationResult result);
  void end_job(Instant now, const TextOfRun& of, moa::GenerationResult result);

  // From peers that were asked.
  void on(Instant now, const ProposalText& input, Effects& out);
  void on(Instant now, const ProposalEnded& input);
  void on(Instant now, const ProposalRefused& input, Effects& out);
  void on(Instant now, const PeerFailed& input, Effects& out);
  /// Returns the peer that was asked; nothing if the call has ended.
  [[nodiscard]] std::optional<NodeId> peer_of(CallId call) const;
  /// Ends all calls to a peer that is gone.
  void cancel_calls(Instant now, NodeId peer, const std::string& reason, Effects& out);

  /// Takes every step that is due, and starts waiting jobs while the engine has free slots.
  void settle(Instant now, Effects& out);
  [[nodiscard]] Deadline next_deadline() const;
  [[nodiscard]] std::size_t size() const { return runs_.size(); }
  void check_invariants() const;

 private:
  /// A run with its open calls and its job.
  struct ActiveRun {
    RunClient client;
    Instant submitted_at;
    std::size_t reserved_bytes;
    moa::Run run;
    std::map<std::size_t, CallId> calls;  // by seat of the open layer
    std::optional<JobId> job;             // writes the node's own proposal or another text
    Instant due = Instant::never();       // the run's deadline, as in deadlines_
    prompt::AnswerFormPtr form = nullptr;
    /// Whether the node's own model joins the proposals. It may become ready during the run, which
    /// then stays as it began.
    bool aggregates = false;
  };
  struct Call {
    RunId run;
    std::size_t seat;
    NodeId peer;
  };

  void note_start(Instant now, const JobOwner& owner, Effects& out);
  void advance_due(Instant now, Effects& out);
  void note_deadline(ActiveRun& active);
  void advance(Instant now, RunId id, Effects& out);
  [[nodiscard]] std::vector<NodeId> draw_peers(Instant now, const moa::Run& run);
  [[nodiscard]] moa::Resources resources(Instant now, const ActiveRun& active);
  [[nodiscard]] std::vector<moa::Member> drawn_members(Instant now, const moa::Run& run);
  void open_layer(Instant now, ActiveRun& active, const moa::Ask& ask, Effects& out);
  void ask_own_model(Instant now, ActiveRun& active, std::size_t seat, Effects& out);
  void ask_peer(Instant now, ActiveRun& active, std::size_t seat, NodeId peer, Effects& out);
  void add_proposal_text(Instant now, ActiveRun& active, std::size_t seat,
                         const prompt::Delta& delta, Effects& out);
  /// Ends a call. Returns the run that waits for it, or null if none does.
  ActiveRun* take_call(CallId call, const ByteCount& traffic, Call& ended);
  void drop_pending(ActiveRun& active, Effects& out);
  void stop_waiting(Instant now, ActiveRun& active, Effects& out);
  void generate(Instant now, ActiveRun& active, const moa::Generate& task, Effects& out);
  void answer(Instant now, ActiveRun& active, moa::Answer answer, Effects& out);
  void give_up(Instant now, ActiveRun& active, Failure failure, Effects& out);
  /// `failure`: why there is no answer; empty if there is one.
  void stop_proposal(ActiveRun& active, std::size_t seat, Effects& out);
  void forget_run(Instant now, ActiveRun& active, std::optional<FailureKind> failure, Effects& out);

  const Identity& self_;
  const EngineReady& engine_;
  PeerTable& peers_;
  KnownMembers& members_;
  JobDispatcher& dispatcher_;
  Rng& rng_;
  std::map<RunId, ActiveRun> runs_;
  std::set<std::pair<Instant, RunId>> deadlines_;  // of runs that have one
  std::map<RequestId, RunId> requests_;
  std::map<CallId, Call> calls_;
  IdSequence<CallId> call_ids_;
  std::vector<RunId> touched_;  // runs that this step changed: their next step may be due
};

}  // namespace murmur::node
