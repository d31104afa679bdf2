#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/run/plan.h"
#include "base/byte_count.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/sentence.h"
#include "cluster/membership/config.h"
#include "cluster/membership/device_facts.h"
#include "cluster/membership/input.h"
#include "cluster/membership/lending_facts.h"
#include "cluster/membership/name_book.h"
#include "node/wire/load.h"
#include "node/wire/propose.h"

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
/// The engine is ready for jobs, for the first time or after a restart.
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
};
/// The engine is gone; the ends of its jobs follow. Two of these in a row mean that a restart
/// failed too. It may come before any EngineReady.
struct EngineLost {
  Sentence reason;
  /// No quick restart follows: the node has no model, or its model waits for memory. Until the next
  /// EngineReady, no job waits for the engine, and members are told so at once.
  bool is_lasting = false;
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

// From the cluster.

/// This node is part of a cluster from now on. May come only once. Requires that Setup has
/// `records` and `signatures`.
struct ClusterEntered {
  membership::Config config;
  std::string name;           ///< unique in the cluster
  gossip::Endpoint endpoint;  ///< where gossip reaches this node
  std::uint32_t incarnation = 1;
  bool keyed = false;      ///< the cluster's gossip is encrypted, so its key can be changed
  std::string peer_url;    ///< where peers ask this node for proposals
  std::string public_key;  ///< the key by which peers recognise it
  std::string version;     ///< of murmur
  membership::DeviceFacts device = {};
  membership::NameBook names = {};          ///< Membership::names() of the last run
  membership::NameBook audience_keys = {};  ///< Audience::keys() of the last run
  bool accepts_bulk = false;                ///< announced as membership::kAcceptsBulk
};
/// The memory that this node lends has changed. May come before ClusterEntered.
struct LendingChanged {
  membership::LendingFacts lending;
};
/// This node's own model is split in another way, or lacks memory. May come before ClusterEntered.
struct SplitChanged {
  membership::SplitFacts split;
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
                 LendingChanged, SplitChanged>;

}  // namespace murmur::node
