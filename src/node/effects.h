#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/reading/report.h"
#include "answers/run/trace.h"
#include "base/failure.h"
#include "base/ids.h"
#include "cluster/membership/effects.h"
#include "node/queueing/job_class.h"
#include "node/wire/propose.h"

// The output of a node: orders for the driver, and news for observers.
namespace murmur::node {

// To the engine.

/// Starts a job. There are never more of them at once than the node has slots.
struct StartJob {
  JobId job;
  std::shared_ptr<const prompt::Generation> generation;
};
/// Cancels a job. JobEnded still follows.
struct CancelJob {
  JobId job;
};

/// Has the node's reranker score how well each text answers the query. Exactly one TextsRanked
/// follows, in a later step.
struct RankTexts {
  RankingId ranking;
  std::string query;
  std::vector<std::string> texts;
};

// To peers.

struct AskPeer {
  CallId call;
  NodeId peer;
  wire::Propose propose;
};
/// Cancels a call. Nothing follows: the call is over.
struct CancelCall {
  CallId call;
};

/// A peer that takes proposals was found: it may be asked from now on.
struct AttachPeer {
  NodeId peer;
  std::string name;
  std::string url;
  std::string public_key;  ///< a connection to a node with another key is refused
};
/// The peer is gone; no call to it is open.
struct DetachPeer {
  NodeId peer;
};
/// An order from Membership.
struct GossipOrder {
  membership::Action order;
};

// To the client or peer that made a request: any number of pieces, then one end. Nothing follows
// once it has hung up.

struct ReplyPiece {
  RequestId request;
  prompt::Delta delta;
};
struct ReplyProposalPiece {
  RequestId request;
  moa::ProposalPiece piece;
};
struct ReplyProgress {
  RequestId request;
  moa::Progress progress;
};
struct ReplyReading {
  RequestId request;
  moa::ReadingNews news;
};
struct ReplyEnd {
  RequestId request;
  std::variant<prompt::GenerationEnd, Failure> end;  ///< of the generation that became the answer
  std::optional<moa::RunTrace> trace = {};           ///< of a run, if its client asked for it
};

/// Add new types at the end: the trace hashes of simulations contain the positions in this list.
using Action =
    std::variant<StartJob, CancelJob, AskPeer, CancelCall, AttachPeer, DetachPeer, GossipOrder,
                 ReplyPiece, ReplyProposalPiece, ReplyEnd, ReplyProgress, ReplyReading, RankTexts>;

// For observers: logs, metrics, dashboards, the simulator's checkers. They may be dropped; no
// protocol needs them.

struct JobQueued {
  JobId job;
  queueing::JobClass job_class;
  queueing::Line line = queueing::Line::Common;
  ClientId client = {};  ///< whose turns it takes
};
struct JobStarted {
  JobId job;
  queueing::JobClass job_class;
  Duration queue_wait;
};
struct JobFinished {
  JobId job;
  queueing::JobClass job_class;
  bool completed;
};
struct RunEnded {
  RunId run;
  Duration latency;
  bool answered;
  moa::AnswerPath path = moa::AnswerPath::Alone;  ///< of an answer
  FailureKind failure = FailureKind::Cancelled;   ///< of a run without one
  /// Proposals that peers were asked for, counted by outcome. Pending: cancelled with the run.
  std::array<std::uint32_t, moa::kProposalOutcomes.size()> asked{};
  std::uint64_t bytes_sent = 0;  ///< on the network, for all of them
  std::uint64_t bytes_received = 0;
  std::string mishaps = {};  ///< for the log: "; desk late; pi refused"
  std::string writer = {};   ///< the name of the node whose text is the answer
  bool is_background = false;
};
/// These two come only with Setup::reports_tasks.
struct TaskBegun {
  RunId run;
  moa::TaskId task;
};
struct TaskEnded {
  RunId run;
  moa::TaskId task;
  moa::ProposalOutcome outcome;  ///< Pending: given up with its run
};
struct PeerMarkedDown {
  std::string name;
  Duration backoff;
  std::string reason;
};

/// The exam has begun to ask questions, or has none left.
struct ExamNews {
  bool is_over = false;
};

/// A member has failed several questions of the exam in a row, without answering them.
struct ExamStuck {
  std::string name;
  std::string reason;
};

/// Runs with a plan that does not follow the load come faster than the members can answer them.
struct PlanUnstable {
  Sentence advice;
};

struct GossipNews {
  membership::Notice news;
};

using Notice = std::variant<JobQueued, JobStarted, JobFinished, RunEnded, PeerMarkedDown,
                            GossipNews, TaskBegun, TaskEnded, ExamNews, ExamStuck, PlanUnstable>;

/// Everything that one step orders and reports. The driver performs `actions` in order.
struct Effects {
  std::vector<Action> actions;
  std::vector<Notice> notices;

  void clear() {
    actions.clear();
    notices.clear();
  }
};

}  // namespace murmur::node
