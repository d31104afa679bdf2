#include "answers/strategies/trained_auto.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/helpers/layer.h"
#include "answers/helpers/relay.h"
#include "answers/helpers/synthesis.h"
#include "answers/trust/vote.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Returns the answer on which the proposals agree, if they do.
std::optional<Answer> winner_of_vote(const std::vector<TaskPtr>& proposals, const Asked& asked) {
  std::vector<std::string_view> answers;
  for (const TaskPtr& voter : proposals) { answers.push_back(complete_text(*voter)); }
  const auto result = plurality(answers, asked);
  if (!result) { return std::nullopt; }
  return as_answer(*proposals[result->winner], AnswerPath::Vote,
                   say("answers_agree", result->votes, answers.size()));
}

/// Returns what is wrong with a synthesis, or an empty text if it is good.
Sentence fault_of(const TaskState& synthesis) {
  if (synthesis.loops()) { return say("synthesis_looped"); }
  if (synthesis.outcome == ProposalOutcome::Late) { return say("synthesis_late"); }
  if (synthesis.error) { return say("synthesis_failed", synthesis.error->message); }
  if (trimmed(synthesis.text).empty()) { return say("synthesis_empty"); }
  if (synthesis.outcome == ProposalOutcome::Cut) { return say("synthesis_cut"); }
  return {};
}

/// Returns the synthesis or, if that is bad and the client has seen nothing of it, the draft.
Ending synthesis_or_draft(const TaskState& synthesis, const TaskState& draft) {
  Sentence fault = fault_of(synthesis);
  if (!fault.empty() && !synthesis.task.gate->anything_sent()) {
    const bool only_cut = synthesis.outcome == ProposalOutcome::Cut && !synthesis.loops() &&
                          !trimmed(synthesis.text).empty();
    const bool no_better = only_cut && draft.outcome != ProposalOutcome::Done;
    if (!no_better) { return as_answer(draft, AnswerPath::Draft, std::move(fault)); }
  }
  // After a loop, the client keeps what it has seen.
  return ending_of(synthesis, AnswerPath::Synthesis,
                   synthesis.loops() ? fault : say("answers_open_ended"));
}

class VoteOrSynthesise final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (synthesis_) {
      if (waits_unless_stalled(synthesis_, run, orders)) { return; }
      if (was_lost(*synthesis_) && synthesis_->task.gate->anything_sent()) {
        return orders.hand_over(answer_by({.proposals = layers_.proposals(), .begun = synthesis_}));
      }
      return orders.end(synthesis_or_draft(*synthesis_, layers_.draft()));
    }
    if (layers_.waits(run, event, orders)) { return; }
    std::optional<Answer> answer = winner_of_vote(layers_.proposals(), run.asked);
    if (!answer && layers_.can_open(run)) { return layers_.open(run, orders); }
    if (run.plan.formed) { return orders.hand_over(answer_in_form(layers_.proposals())); }
    if (!answer) { answer = layers_.draft_if_no_choice(run); }
    if (answer) { return orders.end(*std::move(answer)); }
    synthesis_ =
        orders.start({.prompt = {run.conversation, texts_of(layers_.proposals())},
                      .sampling = run.likeliest(run.sampling),
                      .member = run.cluster.own(),
                      .purpose = Purpose::Join,
                      .gate = AnswerGate(run.plan.streams ? kTuning.texts.held_bytes : SIZE_MAX)});
  }

 private:
  Layers layers_;
  TaskPtr synthesis_;
};

}  // namespace

std::unique_ptr<Machine> vote_or_synthesise() { return make_machine<VoteOrSynthesise>(); }

}  // namespace murmur::moa
