#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/run/strategy.h"
#include "answers/trace/reading_report.h"
#include "answers/trace/trace.h"
#include "base/byte_count.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "cluster/membership/config.h"
#include "cluster/membership/device_facts.h"
#include "cluster/membership/events.h"
#include "cluster/membership/name_book.h"
#include "cluster/membership/node_meta.h"
#include "node/queueing/service_times.h"
#include "node/wire/headers.h"
#include "node/wire/load.h"

// The input of a node: facts, in the past tense. The driver assigns RequestIds; JobIds and CallIds
// come from the node's own orders. A fact about an id that has ended is ignored, so a peer that
// answers twice, or after its layer closed, changes nothing.

namespace murmur::node {

// From clients, and from peers that ask. Each RequestId is used once.

/// A client wants an answer by MoA.
struct PromptSubmitted {
  RequestId request;
  prompt::ChatGeneration chat;  ///< at least one message, and no proposals yet
  moa::Plan plan;
};
/// A client wants the local model alone.
struct PlainSubmitted {
  RequestId request;
  prompt::PlainGeneration generation;
  std::optional<std::uint32_t> tokens_max = {};  ///< that each generation writes; empty: no limit
  std::uint64_t digest = 0;                      ///< the same if the request is sent again
};
/// A peer asks for a proposal.
struct ProposalAsked {
  RequestId request;
  wire::Propose propose;
};
/// The client or peer that made the request hung up. Nothing more is sent to it.
struct RequestAbandoned {
  RequestId request;
};

/// A user says whether an answer of this node was right. One ReplyEnd follows; it has a failure if
/// the node does not remember that run. A later verdict on the same run replaces this one.
struct VerdictGiven {
  RequestId request;
  RunId run;
  std::optional<bool> is_right;  ///< empty: the user takes the verdict back
};

// From peers that were asked. A call ends with one of ProposalEnded, ProposalRefused, PeerFailed.

struct ProposalText {
  CallId call;
  prompt::Delta delta;
};
struct ProposalEnded {
  CallId call;
  prompt::GenerationEnd end;
  ByteCount traffic;
};
/// The peer reports its load with its answer. This comes before the end of the call, or not at all.
struct PeerLoad {
  CallId call;
  wire::Load load;
};
/// The peer works but refuses the request.
struct ProposalRefused {
  CallId call;
  Failure failure;
  ByteCount traffic;
};
/// The connection could not be made, broke, went silent, or carried invalid data.
struct PeerFailed {
  CallId call;
  Sentence reason;
  ByteCount traffic;
};

// From the engine. A piece without text or tokens means that it is still reading the prompt. Each
// started job ends with exactly one JobEnded, even if it was cancelled.

struct Generated {
  JobId job;
  prompt::Delta delta;
};
struct JobEnded {
  JobId job;
  /// The node itself measures the times, by the arrival of the pieces. That is coarse for a fast
  /// model, so a `decode_time` of the engine's own replaces its figure.
  std::variant<prompt::GenerationEnd, Failure> end;
};
/// The engine is ready for jobs, for the first time or after a restart. It comes again when the
/// hashes of the model change.
struct EngineReady {
  std::string model;
  std::uint32_t context_tokens = 0;  ///< of one slot
  std::uint64_t parameters = 0;      ///< 0: not known
  std::string model_hash;            ///< 16 hex digits, equal for equal models; empty: not known
  prompt::SelectionMode selection_mode =
      prompt::SelectionMode::Number;  ///< how the model names a selection
  bool on_gpu = false;
  bool aggregates = false;  ///< it was trained to make one answer of several proposals
  /// It keeps the prompts that it has read, and reads only the rest of one that begins alike. It
  /// takes ProposalUse::ReadAhead.
  bool reads_ahead = false;
  bool can_think = false;               ///< the model thinks first only if it is told to
  std::uint32_t offered_mebibytes = 0;  ///< of the model, if members may copy it
  bool sees = false;                    ///< the model takes pictures
  bool lacks_tools = false;
  std::string weights_hash = {};  ///< see membership::NodeMeta
  membership::Guessing guessing = {};
  prompt::ModelPlace place = {};
  bool decides_calls = false;  ///< if a chat's own `decides_calls` is empty
};
/// The engine is gone; the ends of its jobs follow. Two of these in a row mean that a restart
/// failed too. It may come before any EngineReady.
struct EngineLost {
  Sentence reason;
  /// No quick restart follows: the node has no model, or its model waits for memory. Until the next
  /// EngineReady, no job waits for the engine, and members are told so at once.
  bool is_lasting = false;
  bool is_set_aside = false;  ///< nothing has failed, so jobs wait however often this comes
};
/// Users have this many jobs at the device's other models. Background work gives way to them.
struct JobsBesideChanged {
  std::size_t jobs = 0;
};
/// While the device runs on a battery, the node neither asks nor answers the exam.
struct PowerChanged {
  bool on_battery = false;
};

// From the reranker.

/// The node has this reranker from now on.
struct RerankerChanged {
  std::string model;  ///< empty: none
};
struct TextsRanked {
  RankingId ranking;
  std::vector<double> scores;  ///< one for each text, higher is better; empty if it failed
  Sentence failure = {};       ///< the reason then, for the user
};

/// Follows each DoWork, in a later step.
struct WorkDone {
  RunId run;
};

// From the cluster.

/// This node is part of a cluster from now on. May come only once. Requires that Setup has
/// `records` and `signatures`.
struct ClusterEntered {
  membership::Config config;
  std::string name;           ///< unique in the cluster
  gossip::Endpoint endpoint;  ///< where gossip reaches this node
  std::uint32_t incarnation = 1;
  std::string peer_url;    ///< where peers ask this node for proposals
  std::string public_key;  ///< the key by which peers recognise it
  std::string version;     ///< of murmur
  membership::DeviceFacts device = {};
  membership::NameBook names = {};          ///< Membership::names() of the last run
  membership::NameBook audience_keys = {};  ///< Sharing::keys() of the last run
};
/// The memory that this node lends has changed. May come before ClusterEntered.
struct LendingChanged {
  membership::LendingFacts lending;
};
/// This node's own model is split in another way, or lacks memory. May come before ClusterEntered.
struct SplitChanged {
  membership::SplitFacts split;
  membership::GpuFacts gpu = {};
};
/// The owner has given this node's device another name for people. Requires ClusterEntered.
struct DeviceRenamed {
  std::string display_name;  ///< as to_display_name() returns it; empty: none
};
/// This node has another address from now on, because of a new network or a new lease. Requires
/// ClusterEntered.
struct ClusterMoved {
  gossip::Endpoint endpoint;
  std::string peer_url;
};
/// An input for Membership. Requires ClusterEntered. Its views are valid during the step.
struct GossipHeard {
  membership::Input fact;
};

/// The node has to stop: it takes nothing new, but running work may end.
struct DrainStarted {};
/// next_deadline() has come.
struct DeadlineReached {};

using Input =
    std::variant<PromptSubmitted, PlainSubmitted, ProposalAsked, RequestAbandoned, ProposalText,
                 ProposalEnded, ProposalRefused, PeerLoad, PeerFailed, Generated, JobEnded,
                 EngineReady, EngineLost, ClusterEntered, ClusterMoved, GossipHeard, DrainStarted,
                 DeadlineReached, RerankerChanged, TextsRanked, VerdictGiven, DeviceRenamed,
                 LendingChanged, SplitChanged, JobsBesideChanged, PowerChanged, WorkDone>;

// The output of a node: orders for the driver, and news for observers.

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

/// Has a slow calculation done on another thread.
struct DoWork {
  RunId run;
  std::function<void()> work;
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
using Action = std::variant<StartJob, CancelJob, AskPeer, CancelCall, AttachPeer, DetachPeer,
                            GossipOrder, ReplyPiece, ReplyProposalPiece, ReplyEnd, ReplyProgress,
                            ReplyReading, RankTexts, DoWork>;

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
