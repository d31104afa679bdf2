#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/votes/asked.h"
#include "base/byte_count.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"

namespace murmur::moa {

using TaskId = StrongId<struct TaskTag>;  ///< a generation that a strategy wants; unique in a run
using AttemptId = StrongId<struct AttemptTag>;  ///< one task on one member; likewise

/// How a proposal ended. Done, Cut and TooLong leave text that the next step may use.
enum class ProposalOutcome {
  Pending,       ///< still being written
  Done,          ///< complete
  Cut,           ///< ended at its token limit
  TooLong,       ///< more bytes than this node takes; cut there and cancelled
  Empty,         ///< nothing but white space
  Refused,       ///< by the peer, or by the node's own queue
  PeerFailed,    ///< the connection broke, could not be made, or went silent
  EngineFailed,  ///< the engine that was writing it failed
  Late,          ///< not complete when its layer closed; cancelled
};
inline constexpr std::array kProposalOutcomes{
    ProposalOutcome::Pending,    ProposalOutcome::Done,         ProposalOutcome::Cut,
    ProposalOutcome::TooLong,    ProposalOutcome::Empty,        ProposalOutcome::Refused,
    ProposalOutcome::PeerFailed, ProposalOutcome::EngineFailed, ProposalOutcome::Late};
[[nodiscard]] std::string_view to_string(ProposalOutcome outcome);

/// A piece of a proposal as it grows, for a client that watches (TraceLevel::Stream).
struct ProposalPiece {
  std::uint32_t layer = 1;
  std::uint32_t seat = 0;
  std::string node;
  std::string text;
};
/// The progress of a run, for the same client: a proposal was asked for (Pending) or has ended, or
/// the aggregation begins. With `busy` or `prefill`, it says why there is no text yet.
struct Progress {
  std::uint32_t layer = 1;  ///< 0: the aggregation
  std::uint32_t seat = 0;
  std::string node;
  ProposalOutcome state = ProposalOutcome::Pending;
  bool busy = false;  ///< the node had no free slot when it was asked
  std::optional<prompt::Prefill> prefill = {};
  bool loading = false;  ///< the node has to load the model first
};

/// One generation in the trace: a proposal or an aggregation.
struct GenerationTrace : prompt::GenerationEnd {
  std::string node;  ///< name of the node that wrote it
};

struct ProposalTrace : GenerationTrace {
  NodeId proposer;
  bool own = false;
  ProposalOutcome outcome = ProposalOutcome::Pending;
  Sentence detail;                     ///< the reason, if the outcome is a failure
  std::optional<FailureKind> failure;  ///< of the node's own engine or queue
  std::string text;
  bool agrees = false;           ///< it gives the same final answer as the run, or is its answer
  std::uint64_t bytes_sent = 0;  ///< on the network for this proposal, both ways
  std::uint64_t bytes_received = 0;
  // What was known of the proposer when it was asked, if the strategy chose it.
  std::string model_key;
  std::uint64_t parameters = 0;
  double accuracy = 0.5;        ///< expected for this kind of question
  double proven = 0.5;          ///< the same, as it counts in a vote: see Skill
  double expected_seconds = 0;  ///< 0: not known
  bool votes = true;            ///< false: it was asked only to learn how reliable it is
  bool confirmed = false;       ///< it is this node, or the exam has upheld its claim
  bool is_stranger = false;     ///< see Member
  bool busy = false;            ///< it had no free slot, and has shown no work on the answer since
};

/// Proposals in their recorded order: the order in which they were asked for.
struct LayerTrace {
  std::vector<ProposalTrace> proposals;
  std::uint32_t depth = 1;  ///< 1: its proposers saw no other proposals
};

/// Where the answer came from.
enum class AnswerPath {
  Alone,      ///< the node's own model only: M = 0, or no other node is up
  Vote,       ///< final answers agreed, or whole texts
  Synthesis,  ///< a model joined the proposals
  Selection,  ///< the node's own model named the best proposal
  Draft,      ///< a proposal as it is, the origin's own if it has one
  Strongest,  ///< the text of the most reliable member
};
inline constexpr std::array kAnswerPaths{AnswerPath::Alone,     AnswerPath::Vote,
                                         AnswerPath::Synthesis, AnswerPath::Selection,
                                         AnswerPath::Draft,     AnswerPath::Strongest};
[[nodiscard]] std::string_view to_string(AnswerPath path);

/// How far a vote has settled its question.
enum class Sureness {
  Unsettled,  ///< its answer has no majority
  Likely,     ///< it has one
  Sure,       ///< the reasonings that reach it are far more than all others
};
/// Returns "unsettled", "likely" or "sure".
[[nodiscard]] std::string_view to_string(Sureness sureness);

struct VoteCount {
  std::size_t agree = 0;
  std::size_t answers = 0;
  Sureness sureness = Sureness::Unsettled;
};

/// Everything that happened in a run. It is part of the run's state, not gathered by observers.
struct RunTrace {
  RunId run;
  AnswerPath path = AnswerPath::Alone;
  Sentence reason;  ///< why this path
  std::vector<LayerTrace> layers;
  std::vector<ProposalTrace> aggregations;  ///< texts that join or judge the proposals
  std::string begun_by = {};         ///< the member that began the answer and failed; else empty
  std::uint64_t omitted = 0;         ///< generations of a long run that are not listed here
  prompt::Usage omitted_usage = {};  ///< their tokens
  ByteCount omitted_traffic = {};
  Wanted kind = Wanted::Anything;      ///< as which the run treated its question
  std::vector<Sentence> remarks = {};  ///< reasons for the user to doubt the answer
  Sentence continued_because = {};     ///< the failure of `begun_by`
  std::optional<VoteCount> vote = {};  ///< if several answers were counted
  std::vector<Sentence> checks = {};   ///< reasons to trust the answer, and who helped
  bool has_only_remarks = false;       ///< the client has asked for no trace
};

/// Returns "open questions", "facts", "numbers" or "multiple choice".
[[nodiscard]] Sentence say_kind(Wanted kind);

/// Returns whether the proposal left text that the next step may use.
[[nodiscard]] bool is_usable(const ProposalTrace& proposal);
/// Returns the text that counts in a vote: none unless the proposal is Done. A proposal that was
/// cut has no final answer, however short it is.
[[nodiscard]] std::string_view complete_text(const ProposalTrace& proposal);

}  // namespace murmur::moa
