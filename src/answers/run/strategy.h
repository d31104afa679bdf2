#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/custody.h"
#include "answers/trust/panel.h"
#include "base/ids.h"
#include "base/time.h"

namespace murmur::moa {

class Machine;
struct Plan;

/// The most samples that a client can ask for.
inline constexpr std::uint32_t kSamplesMax = 1024;

/// The most that one run holds at a time. The node reserves it when it accepts the run.
struct Needs {
  std::size_t texts;     ///< of at most kProposalBytesMax each
  std::size_t own_jobs;  ///< at the node's own engine; further ones wait for these
};

/// A way to make one answer from many. Each is a file in strategies/.
struct Strategy {
  std::string_view name;     ///< as users write it
  std::string_view summary;  ///< for help, in a few words
  /// Returns the state machine for one run (run/machine.h).
  std::unique_ptr<Machine> (*make)();
  /// Returns the needs of a run on a node with so many peers. Null: the scheduler's whole window.
  Needs (*needs)(const Plan& plan, std::size_t peers) = nullptr;
  /// Runs as in the paper's experiments: a layer waits for all of its proposals and is opened even
  /// if there is no peer, and all jobs of the node wait in one line.
  bool as_in_paper = false;
  /// Chooses among the members' own answers by their reliability, which it learns from them.
  bool chooses_members = false;
  Effort effort = Effort::Balanced;         ///< for the choice of members
  bool takes_samples = false;               ///< it uses Plan::samples, and no layers of drawn peers
  bool takes_aggregator = false;            ///< it uses Plan::aggregator
  std::uint32_t samples_max = kSamplesMax;  ///< a strategy may take fewer
  /// It is a way to read Plan::documents, and answers as kAuto if there are none. With any other
  /// strategy, the run chooses a way itself.
  bool reads_documents = false;

  // Those that other code names.
  static const Strategy kAuto;
  static const Strategy kFast;
  static const Strategy kBest;
  static const Strategy kMoa;
  static const Strategy kSelect;
  static const Strategy kSelfMoa;
  static const Strategy kSelfMoaSeq;

  friend bool operator==(const Strategy& a, const Strategy& b) { return a.name == b.name; }
  friend auto operator<=>(const Strategy& a, const Strategy& b) { return a.name <=> b.name; }
};

/// All strategies, in the order of their files' names. The API, the flags and the simulator take
/// them from here. The build collects them (cmake/list_strategies.cmake).
extern const std::span<const Strategy* const> kStrategies;

/// Returns the strategy with this name, or nothing.
[[nodiscard]] std::optional<Strategy> strategy_from(std::string_view name);

struct Documents;

/// Which of the other nodes are asked in a layer.
enum class PeerChoice {
  Uniform,   ///< the paper's: each equally likely
  Capacity,  ///< by spare capacity: a slow device does not bound the whole cluster
  Distinct,  ///< as many different models as possible; uniform among equals
};

/// The member whose model joins the proposals of the strategy `moa`.
enum class Aggregator {
  Own,        ///< the paper's: the asked node
  Strongest,  ///< Together's: the most reliable member for this kind of question
};

/// How much of a run its client wants to see.
enum class TraceLevel {
  Off,
  Final,   ///< the trace comes with the answer
  Stream,  ///< and the proposals' text as it is written
};

/// Work that nobody waits for: a line of a batch. It takes no place in any queue, and runs only on
/// members that have nothing else to do. It fails with FailureKind::QueueFull if a member that it
/// needs is away, has other work or gets some. Its client may then submit it again.
struct Background {
  /// The names of those that may take part, from NodeCore::background_members(). If there is one,
  /// its failure is the run's.
  std::vector<std::string> members;
};

/// The shape of a run.
struct Plan {
  Strategy strategy = Strategy::kAuto;  ///< how one answer is made from the proposals
  /// M >= 0; 0 asks the node's own model alone. This is a maximum: with kAuto, no further layer is
  /// opened once answers agree.
  std::uint32_t layers = 1;
  std::uint32_t fan_out = 3;                ///< k >= 0 *other* nodes per layer
  PeerChoice choice = PeerChoice::Uniform;  ///< unless the strategy chooses the members itself
  Aggregator aggregator = Aggregator::Own;
  /// How many texts the best model writes for `self-moa` and `self-moa-seq`; 1 to kSamplesMax. Six
  /// is the number of the Self-MoA paper.
  std::uint32_t samples = 6;
  /// An idle aggregator reads the finished proposals while others are still being written.
  bool read_ahead = true;
  /// Time from submission to answer. Each layer and the answer get an equal share of what is left;
  /// while there is no usable proposal, a layer may take more. Empty: only the limit below applies.
  std::optional<Duration> deadline;
  /// The longest wait for a layer's proposals, and for the next token of a running synthesis. It
  /// applies only if there is something else to answer with; otherwise the node's own model gets
  /// all the time that it needs. Longer: slow devices can take part; shorter: a stuck device costs
  /// less. Requires > 0.
  Duration layer_deadline = std::chrono::seconds(120);
  /// Layers wait for all proposals, however long the others took; the deadlines still apply. A
  /// strategy that chooses its members takes no account of their speeds.
  bool wait_for_all = false;
  TraceLevel trace = TraceLevel::Off;
  /// Whether the client reads the answer as it is written. If not, a synthesis is checked as a
  /// whole before any of it is sent.
  bool streams = true;
  bool wants_thoughts = false;  ///< the client has switched thinking on
  /// Whether the answer has a form that proposals do not have (tools, a grammar). Then one model
  /// writes all of it, and no other can continue it.
  bool formed = false;
  /// The documents that the question is about (reading_report.h); null: there are none.
  std::shared_ptr<const Documents> documents = nullptr;
  std::optional<Wanted> kind = {};  ///< of the question, if the client states it
  std::optional<Background> background = {};
  ClientId client = {};
  bool needs_thinker = false;  ///< the client demands thoughts, and only peers can have any
  bool needs_sight = false;  ///< the conversation has pictures
  bool wants_verdict = false;  ///< the client would see a second opinion
  prompt::Custody custody = {.audience = prompt::Audience::Helpers};  ///< of all its texts

  /// Returns whether such an answer is held back until it is complete, so that another member can
  /// begin again if its writer fails.
  [[nodiscard]] bool can_restart() const { return formed && !streams && layers > 0; }
};

/// Returns "uniform", "capacity" or "distinct".
[[nodiscard]] std::string_view to_string(PeerChoice choice);
/// Returns the choice with this name, or nothing.
[[nodiscard]] std::optional<PeerChoice> peer_choice_from(std::string_view name);
/// Returns "own" or "strongest".
[[nodiscard]] std::string_view to_string(Aggregator aggregator);
/// Returns the aggregator with this name, or nothing.
[[nodiscard]] std::optional<Aggregator> aggregator_from(std::string_view name);

}  // namespace murmur::moa
