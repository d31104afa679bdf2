#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/failure.h"
#include "base/ids.h"
#include "moa/run/plan.h"
#include "moa/run/strategy.h"
#include "moa/run/trace.h"
#include "moa/trust/panel.h"
#include "moa/trust/reliability.h"
#include "prompt/generation.h"

namespace murmur::moa {

/// The result of a generation that a run ordered.
struct GenerationResult {
  /// Done means EngineFailed if there is a failure, and Cut if `end` says so.
  ProposalOutcome outcome = ProposalOutcome::Done;
  std::string detail;                   ///< the reason, if the outcome is a failure
  std::optional<Failure> failure = {};  ///< of the engine, this node's or a peer's
  prompt::GenerationEnd end;
};

/// Longer proposals are cut here, so that a peer cannot make the origin hold more.
inline constexpr std::size_t kProposalBytesMax = 64U << 10U;
/// The same for the events of an answer with a form. Each token has one, with some hundred bytes.
inline constexpr std::size_t kEventBytesMax = 16U << 20U;
/// The same for the thoughts of a member that writes the answer: some 250,000 tokens.
inline constexpr std::size_t kThoughtBytesMax = 1U << 20U;
/// The token limit of a proposal if the client sets none: enough for a long answer, or for a short
/// one after some reasoning.
inline constexpr std::uint32_t kProposalTokensDefault = 2048;

/// One prompt's whole way through MoA on its origin, as a value. It says what comes next and takes
/// the results; the node queues, sends and cancels.
///
/// Life: whenever due(), stop what is still under way (close_layer() or end_text()), call next(),
/// and do what it says. Ask: open_layer() or go_alone(), then pass proposals on with append() and
/// end(). Generate: begin_text(), push_text() and end_text(). Answer or Failure: the run has ended.
///
/// Differences from the paper: a layer may close without all of its proposals. If a layer brought
/// nothing, the one before it counts. Unless the strategy runs as in the paper, a layer waits for
/// missing proposals only in proportion to the time that the others took. A strategy that chooses
/// its members may ask others if all of them failed; that layer does not count.
class Run {
 public:
  Run(RunId id, const Plan& plan, prompt::ConversationPtr conversation, prompt::Sampling sampling,
      Instant now);

  [[nodiscard]] const Plan& plan() const { return plan_; }
  [[nodiscard]] const prompt::Sampling& sampling() const { return sampling_; }
  [[nodiscard]] const RunTrace& trace() const { return trace_; }

  /// Returns whether next() is due: nothing is under way, or it is late or useless.
  [[nodiscard]] bool due(Instant now) const;
  /// Returns when due() may change without any further input.
  [[nodiscard]] Instant deadline() const;
  /// Returns how much of the open step's share of the time is left; > 0.
  [[nodiscard]] Duration time_left(Instant now) const;
  /// Returns the next step. The strategy chooses it if more than one is possible. Requires that
  /// nothing is under way.
  [[nodiscard]] Step next(Instant now, Resources resources) const;
  /// Records in the trace how the answer was made, and which proposals agree with it.
  void record_answer(const Answer& answer);

  // --- Layers

  /// Returns the number of the open layer, from 1; 0 before the first.
  [[nodiscard]] std::uint32_t layer() const {
    return static_cast<std::uint32_t>(trace_.layers.size());
  }
  /// Returns 1 if the open layer's proposers see no earlier proposals; otherwise, how many layers
  /// of proposals there are with theirs.
  [[nodiscard]] std::uint32_t depth() const { return trace_.layers.back().depth; }
  /// Opens the next layer for these proposers; the order of seats is the recorded order. Requires
  /// that next() returned `ask`, and at least one seat.
  void open_layer(const std::vector<Member>& seats, Instant now, const Ask& ask = {});
  /// Lets the node's own model answer alone, as with M = 0, because there is no peer to ask.
  /// Requires that no layer was opened.
  void go_alone(std::string reason);
  /// Returns the prompt for the open layer's proposers.
  [[nodiscard]] prompt::Prompt prompt() const;
  /// Returns whether the client sees the open layer's only proposal as it is written (Ask::shown).
  [[nodiscard]] bool shows_layer() const { return ask_.shown; }
  /// Returns the client's sampling for the proposal in this seat, with a limit to its length and a
  /// seed of its own: with one seed for all, equal models would propose equal texts.
  [[nodiscard]] prompt::Sampling sampling_for(std::size_t seat) const;
  /// Returns the seed for drawing the next layer's proposers, if the client set a seed. So the same
  /// request asks the same peers again, whatever else the node has drawn.
  [[nodiscard]] std::optional<std::uint64_t> draw_seed() const;

  /// Returns whether the proposal in this seat of the open layer is still awaited.
  [[nodiscard]] bool pending(std::size_t seat) const;
  /// Adds text to a pending proposal and returns the part that was taken. Beyond kProposalBytesMax,
  /// the proposal ends as TooLong; so it does beyond kEventBytesMax of the engine's events.
  std::string_view append(std::size_t seat, std::string_view text, Instant now,
                          std::size_t event_bytes = 0);
  /// Takes what append() took of a shown layer; returns what may go to the client now. Ends the
  /// proposal as Cut if the text loops.
  [[nodiscard]] std::string show(std::string_view taken, Instant now);
  /// Notes that the member of a shown layer works, although it has no text yet. `is_read`: the
  /// client gets its thoughts. Without those, a peer is believed for a while only.
  void note_work(Instant now, bool is_read);
  /// Counts the thoughts of a shown layer's pending proposal. Beyond kThoughtBytesMax, the proposal
  /// ends as TooLong.
  void count_thoughts(std::size_t bytes, Instant now);
  /// Ends a pending proposal. If it was cut in a loop, only the first round of the loop stays.
  void end(std::size_t seat, GenerationResult result, Instant now);
  void add_traffic(std::size_t seat, std::uint64_t bytes_sent, std::uint64_t bytes_received);
  /// Ends all pending proposals as Late.
  void close_layer();
  /// Returns what the first layer's members answered, from which the reliability of its models can
  /// be learned. Empty if the strategy did not choose its members.
  [[nodiscard]] std::vector<Opinion> opinions() const;
  [[nodiscard]] const Asked& asked() const { return asked_; }

  // --- Texts of the node's own model

  /// Begins a text, which `node` writes.
  void begin_text(Generate task, std::string node);
  /// Starts the text's time limit (see Generate). Call it when the text leaves the queue, and
  /// whenever the engine has read more of the prompt.
  void text_started(Instant now);
  /// Takes the next piece of the text; returns what may go to the client now.
  [[nodiscard]] std::string push_text(std::string_view piece, Instant now);
  void end_text(GenerationResult result);
  /// Return whether the node's own model is writing a text, and whether that text is useless
  /// because it loops.
  [[nodiscard]] bool writing() const;
  [[nodiscard]] bool looping() const { return writing() && texts_.back().gate.looping(); }

 private:
  void record_path(AnswerPath path, std::string reason) {
    trace_.path = path;
    trace_.reason = std::move(reason);
  }
  [[nodiscard]] bool out_of_time(Instant now) const { return now >= run_deadline_; }
  [[nodiscard]] bool layer_complete() const;
  [[nodiscard]] bool layer_decided() const;
  [[nodiscard]] bool own_pending() const;
  [[nodiscard]] Duration layer_share(Instant now) const;
  /// Returns when the open layer stops waiting for the proposals that are still missing.
  [[nodiscard]] Instant patience_end() const;
  /// Returns how many layers brought a usable proposal, without those that join another.
  [[nodiscard]] std::uint32_t layers_used() const;
  /// Returns the last layer with a usable proposal, or null if there is none.
  [[nodiscard]] const LayerTrace* best_layer() const;
  /// Returns the usable proposals of that layer, after those of the layer that it joins.
  [[nodiscard]] std::vector<const ProposalTrace*> best_proposals() const;
  /// Returns the failure if the node's own engine refused the client's request in the first layer.
  /// It would refuse the synthesis too, so the run ends with this failure, even if peers are still
  /// writing.
  [[nodiscard]] std::optional<Failure> own_refusal() const;
  /// Returns whether the engines of several nodes failed on this prompt or refused it, so that the
  /// prompt may be the cause. Then no further peer is asked.
  [[nodiscard]] bool is_suspect() const;
  /// Returns whether the node's own engine is among those. Then no engine is asked again.
  [[nodiscard]] bool ends_engines() const;
  [[nodiscard]] bool failed(const Member& member) const;
  [[nodiscard]] Step alone() const;

  // For the strategy's view.
  [[nodiscard]] const ProposalTrace* draft() const;
  [[nodiscard]] bool can_ask(Instant now) const;
  [[nodiscard]] std::optional<Failure> obstacle(Instant now) const;

  Plan plan_;
  prompt::ConversationPtr conversation_;
  Asked asked_;
  prompt::ProposalsPtr references_;
  prompt::Sampling sampling_;
  Instant run_deadline_ = Instant::never();
  Instant step_deadline_ = Instant::never();  // of the layer's share, or of our model's text
  Instant layer_limit_ = Instant::never();    // if there is no proposal yet and our model failed
  Instant layer_opened_;
  Instant last_usable_;            // when the open layer's latest usable proposal ended
  Ask ask_;                        // how the open layer was asked for
  bool decided_ = false;           // its missing proposals can't change its vote
  std::size_t event_bytes_ = 0;    // of an answer with a form
  std::size_t thought_bytes_ = 0;  // of the open layer
  bool form_begun_ = false;  // another model writes the answer's form, and nobody can continue it
  AnswerGate shown_;         // what the client has seen of the shown layers' proposals
  RunTrace trace_;
  std::vector<OwnText> texts_;
};

}  // namespace murmur::moa
