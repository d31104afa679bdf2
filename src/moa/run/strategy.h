#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/failure.h"
#include "moa/answers/asked.h"
#include "moa/answers/vote.h"
#include "moa/run/answer_gate.h"
#include "moa/run/trace.h"
#include "moa/trust/panel.h"
#include "prompt/generation.h"

namespace murmur::moa {

struct Plan;

// A strategy says one of these, or a Failure, which ends the run without an answer.

/// Asks for another layer of proposals. Requires RunView::can_ask.
struct Ask {
  /// Who writes them. Empty: this node and others, drawn as the plan says.
  std::vector<Member> members = {};
  /// Those of them that are asked only to learn how reliable they are, and do not vote.
  std::vector<NodeId> learners = {};
  /// The client sees the text of the only member as it is written. If that member fails, the next
  /// one continues its text.
  bool shown = false;
  /// The layer closes as soon as the missing proposals can't change its weighted vote.
  bool decides_early = false;
  /// The members answer the question once more, without seeing other answers. Their proposals join
  /// those of the layer before. Requires RunView::can_ask_again.
  bool again = false;
  /// A shown layer closes if its member has shown no sign of work after this time.
  Duration starts_within = Duration::max();
  std::string reason = {};  ///< why a shown layer has this member, in words
};

/// The most members that are asked to answer once more (Ask::again).
inline constexpr std::size_t kAskedAgainMax = 2;

/// Has the node's own model write a text. The strategy finds it in RunView::texts.
struct Generate {
  AnswerPath path = AnswerPath::Synthesis;  ///< what the text is for
  std::string reason;                       ///< why this path, in words
  prompt::Prompt prompt;
  prompt::Sampling sampling;
  /// How many bytes the client does not see until the strategy has accepted the text (see
  /// AnswerGate). 0: it sees every piece at once. SIZE_MAX: it sees nothing. If the client has seen
  /// nothing yet and the model pauses for longer than the layer deadline, the text ends as Late.
  std::size_t held_bytes = 0;
};

/// Ends the run with an answer.
struct Answer {
  std::string text;  ///< what the client has not seen yet of the answer
  AnswerPath path = AnswerPath::Synthesis;
  std::string reason;
  prompt::FinishReason finish = prompt::FinishReason::Stop;
  GenerationTrace written;  ///< the generation that the answer came from
  /// That generation in the run's trace, if it is a proposal; otherwise null.
  const ProposalTrace* proposal = nullptr;
};

using Step = std::variant<Ask, Generate, Answer, Failure>;

/// A text that the node's own model wrote for the strategy.
struct OwnText {
  Generate task;
  AnswerGate gate;  ///< the text, and whether the client has seen any of it
  ProposalOutcome outcome = ProposalOutcome::Pending;  ///< Done, Cut, EngineFailed or Late
  std::optional<Failure> failure;
  GenerationTrace trace;
  bool has_begun = false;  ///< a piece has come, even one without text, such as a tool call

  /// Returns whether the model failed, or ended without any text.
  [[nodiscard]] bool is_useless() const {
    return failure || (outcome == ProposalOutcome::Done && gate.text().empty());
  }
};

/// What a node's runs can use: its own model, and the members of its cluster.
struct Resources {
  /// How the node's own model names the proposal that it selects.
  prompt::SelectionMode selection_mode = prompt::SelectionMode::Number;
  bool aggregates = false;  ///< the node's own model was trained to aggregate
  /// Who may be asked now, this node included. Only for a strategy that chooses members.
  std::vector<Member> members = {};
  bool needs_own_model = false;  ///< the client wants several answers, so `members` has no others
};

/// Shows a strategy the state of its run.
struct RunView {
  const Plan& plan;
  const prompt::ConversationPtr& conversation;
  const Asked& asked;                 ///< what its question asks for
  const prompt::Sampling& sampling;   ///< the client's
  const Resources& resources;         ///< without members that failed in this run
  const std::vector<OwnText>& texts;  ///< oldest first; all have ended
  /// The usable proposals of the last layer that has any, in their recorded order, after those of
  /// the layer that it joins (Ask::again). Empty before the first layer and, if the strategy
  /// chooses its members, while all that were asked have failed.
  std::vector<const ProposalTrace*> proposals;
  /// The newest own proposal or, if there is none, the first of `proposals`. Null if that is empty.
  const ProposalTrace* draft = nullptr;
  /// What the client has seen of the last layer's only proposal; null: that layer is not shown.
  const AnswerGate* shown = nullptr;
  std::string_view why_shown = {};    ///< Ask::reason of that layer
  std::string_view first_asked = {};  ///< the name of the run's first choice; empty at its start
  double chance = 0;                  ///< drawn in [0, 1); the same for the same seed of a client
  bool can_ask = false;        ///< the plan has another layer, and there is reason and time for it
  bool can_ask_again = false;  ///< this was not done yet, and there is time for it
  std::optional<Failure> obstacle;  ///< why the node's own model cannot write more
};

/// A way to make one answer from many. Each is a file in strategies/, and is named here.
struct Strategy {
  std::string_view name;     ///< as users write it
  std::string_view summary;  ///< for help, in a few words
  /// Decides what comes next. It is called at the start of a run and whenever its last step is
  /// done. It has no state: it decides only by what is in the view.
  Step (*next)(const RunView& run);
  /// Runs as in the paper's experiments: a layer waits for all of its proposals and is opened even
  /// if there is no peer, and all jobs of the node wait in one line.
  bool as_in_paper = false;
  /// Needs Resources::members.
  bool chooses_members = false;
  Effort effort = Effort::Balanced;  ///< for the choice of members

  static const Strategy kAuto;
  static const Strategy kFast;
  static const Strategy kBest;
  static const Strategy kMoa;
  static const Strategy kSelect;

  friend bool operator==(const Strategy& a, const Strategy& b) { return a.name == b.name; }
  friend auto operator<=>(const Strategy& a, const Strategy& b) { return a.name <=> b.name; }
};

/// All strategies. The API, the flags and the simulator take them from here.
inline constexpr std::array kStrategies{&Strategy::kAuto, &Strategy::kFast, &Strategy::kBest,
                                        &Strategy::kMoa, &Strategy::kSelect};

/// Returns the strategy with this name, or nothing.
[[nodiscard]] std::optional<Strategy> strategy_from(std::string_view name);

// Strategies share these functions.

/// Returns a proposal as the answer.
[[nodiscard]] Answer as_answer(const ProposalTrace& proposal, AnswerPath path, std::string reason);
/// Returns a text as the answer, or the failure that ended it.
[[nodiscard]] Step as_answer(const OwnText& text);
/// Returns the proposals' texts as a prompt has them.
[[nodiscard]] prompt::ProposalsPtr texts_of(const std::vector<const ProposalTrace*>& proposals);
/// Returns the result of a weighted vote over the proposals; those that were cut do not count.
[[nodiscard]] std::optional<Verdict> verdict_of(const std::vector<const ProposalTrace*>& proposals,
                                                const Asked& asked);
/// Has the node's own model aggregate the proposals. Its text is the answer, whatever it is.
[[nodiscard]] Step synthesis(const RunView& run, std::string reason);

}  // namespace murmur::moa
