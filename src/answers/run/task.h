#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/document.h"
#include "answers/language/support.h"
#include "answers/prompt/generation.h"
#include "answers/run/answer_gate.h"
#include "answers/sums/checker.h"
#include "answers/trace/trace.h"
#include "answers/trust/panel.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/thought_tags.h"
#include "base/time.h"

namespace murmur::moa {

/// Longer texts are cut here, so that a peer cannot make the origin hold more.
inline constexpr std::size_t kProposalBytesMax = 64U << 10U;
/// The same for the events of an answer with a form. Each token has one, with some hundred bytes.
inline constexpr std::size_t kEventBytesMax = 16U << 20U;
/// The same for the thoughts of a member that writes the answer: some 250,000 tokens.
inline constexpr std::size_t kThoughtBytesMax = 1U << 20U;

/// The use of a task's text. It decides the task's place in the trace and its class in a queue.
enum class Purpose {
  Propose,    ///< one answer among others; the trace lists it in a layer
  Join,       ///< makes one text of proposals; the trace lists it as an aggregation
  Alone,      ///< the answer of the node's own model, without proposals; listed likewise
  ReadAhead,  ///< only fills the own engine's cache; not listed
  Probe,      ///< only shows which model a peer has, or what it can do; not listed
  Read,       ///< a job on documents; the trace lists it in a layer, but no client watches it
};

/// One generation that a strategy wants.
struct Task {
  prompt::Prompt prompt;
  prompt::Sampling sampling;
  /// The member that writes it. Empty: the scheduler chooses one, and tries others if that fails.
  std::optional<Member> member = {};
  std::string model = {};  ///< the scheduler chooses only members with this Member::model, if set
  Purpose purpose = Purpose::Propose;
  /// The client sees the text through this gate, and the model gets the client's tools and schema.
  /// Requires `member`. Empty: only the strategy gets the text.
  std::optional<AnswerGate> gate = {};
  Instant due = Instant::never();  ///< a peer refuses the task if it cannot begin before this time
  // For proposals.
  std::uint32_t layer = 1;  ///< in the trace; at most one more than any before
  std::uint32_t depth = 1;  ///< 1: it reads no other proposals; 2: it reads those of depth 1
  bool votes = true;        ///< see ProposalTrace
  bool teaches = false;     ///< the node compares it with the others, to learn who is reliable
  bool is_opinion = false;  ///< it only checks the answer, and gives way to a peer's other work
  bool live = false;        ///< a peer sends the text in small pieces
  /// A grammar or log-probabilities (reading/prompts.h); null: plain text. The client never sees
  /// these, and with a gate, its own form replaces this one.
  prompt::AnswerFormPtr form = nullptr;
  /// The scheduler chooses only among these members, if set.
  std::shared_ptr<const std::vector<NodeId>> among = nullptr;
  std::optional<NodeId> cached_on = {};  ///< this member has read most of the prompt before
  /// The passages of Plan::documents that are in its prompt.
  std::vector<document::Range> reads = {};
  std::vector<document::Quote> found = {};  ///< in those, for a client that waits
};

/// Why a strategy cancels a task.
enum class CancelReason {
  Late,      ///< there is no time to wait for it
  Needless,  ///< its text could change nothing; this is not held against its member
  Silent,    ///< its member let the client wait, and is avoided for a while
};

/// The result of a generation.
struct GenerationResult {
  /// Done means EngineFailed if there is a failure, and Cut if `end` says so.
  ProposalOutcome outcome = ProposalOutcome::Done;
  Sentence detail;                      ///< the reason, if the outcome is a failure
  std::optional<Failure> failure = {};  ///< of the engine, this node's or a peer's
  prompt::GenerationEnd end;
};

/// A task and what has become of it: its writer (`node`), `text` and `outcome`. A task that the
/// scheduler places gets these when it ends, from its last attempt; others get them as they come.
struct TaskState : ProposalTrace {
  TaskId id;
  Task task;
  std::optional<Failure> error;           ///< the whole failure, if an engine or a queue gave one
  std::optional<CancelReason> cancelled;  ///< then the outcome is Late
  /// The outcome of the last attempt, while the task waits for another one.
  ProposalOutcome last_outcome = ProposalOutcome::Refused;
  Instant asked_at;
  std::optional<Instant> started_at;  ///< of its first sign of work
  std::optional<Instant> wrote_at;    ///< of its first token
  std::optional<Instant> worked_at;   ///< of its last sign of work
  std::optional<Instant> output_at;   ///< of its last piece with output
  Instant ended_at;
  std::size_t continued_bytes = 0;  ///< that its gate held when it began
  std::size_t event_bytes = 0;
  std::size_t thought_bytes = 0;
  ThoughtTags thought_tags;
  std::vector<prompt::TokenOdds> odds;     ///< for its first token, if Task::form asked for them
  std::vector<prompt::TokenOdds> opening;  ///< likewise, the first pieces of a shown text
  std::vector<sums::Equation> equations;   ///< those of its text that code has computed

  [[nodiscard]] bool is_open() const { return outcome == ProposalOutcome::Pending; }
  /// Returns whether a piece has come, even one without text, such as a tool call.
  [[nodiscard]] bool has_begun() const { return output_at.has_value(); }
  [[nodiscard]] bool is_shown() const { return task.gate.has_value(); }
  /// Returns whether the client sees it, and its model repeats itself without end.
  [[nodiscard]] bool loops() const { return task.gate && task.gate->looping(); }

  // Run calls these.

  /// Notes who writes it. `kind` is the kind of the run's question.
  void begin(const Member& member, Wanted kind, Instant now);
  void note_work(Instant now);
  /// Takes a piece and returns the part of its text that may be passed on. Ends the generation if
  /// it has become too long or loops.
  [[nodiscard]] std::string append(const prompt::Delta& delta, bool is_formed, Instant now);
  /// Ends the generation. If it was cut in a loop, only the first round of the loop stays.
  void end(GenerationResult&& result, bool is_formed, Instant now);
  void cancel(CancelReason reason, Instant now);

 private:
  [[nodiscard]] bool is_final_text() const;
  void measure_until(Instant now);
};

/// Returns whether an attempt has ended its engine, or a peer says that the same request did so
/// earlier. A reason such as a full context does not count.
[[nodiscard]] bool has_ended_engine(const ProposalTrace& attempt);

/// A strategy's view of its task. It stays current, and the text lives as long as the pointer.
using TaskPtr = std::shared_ptr<const TaskState>;

}  // namespace murmur::moa
