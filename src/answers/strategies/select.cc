#include <algorithm>
#include <cstdint>

#include "answers/helpers/layer.h"
#include "answers/helpers/relay.h"
#include "answers/helpers/synthesis.h"
#include "answers/run/machine.h"
#include "answers/trust/vote.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

/// Returns the most tokens that the model needs to name a proposal.
std::uint32_t tokens_to_name_one(const prompt::Proposals& offered, prompt::SelectionMode mode) {
  // Room for a number and a few words around it; the rest of the context is for the proposals.
  std::size_t most = 64;
  if (mode == prompt::SelectionMode::Text) {
    // A text has at most as many tokens as bytes, and one more token ends it.
    for (const std::string& text : offered) { most = std::max(most, text.size() + 1); }
  }
  return static_cast<std::uint32_t>(most);
}

/// Has the node's own model name the best proposal, in the likeliest tokens.
Task selection(const RunView& run, const Layers& layers, prompt::SelectionMode mode) {
  Task task{.prompt = {run.conversation, texts_of(layers.proposals()), prompt::ProposalUse::Select},
            .sampling = run.sampling,
            .member = run.cluster.own(),
            .purpose = Purpose::Join,
            .gate = AnswerGate(SIZE_MAX)};
  task.sampling.temperature = 0;
  task.sampling.max_tokens = tokens_to_name_one(*task.prompt.proposals, mode);
  task.sampling.stop.clear();
  task.sampling.sampler_fields.clear();
  return task;
}

/// Returns the proposal that the model named or, if it named none, the draft.
Answer selected(const Layers& layers, const TaskState& reply, prompt::SelectionMode mode) {
  const auto draft = [&](const Sentence& fault) {
    return as_answer(layers.draft(), AnswerPath::Draft, fault);
  };
  if (reply.error) { return draft(say("selection_failed", reply.error->message)); }
  if (reply.outcome == ProposalOutcome::Late) { return draft(say("selection_late")); }
  const auto index = selected_index(reply.task.gate->text(), *reply.task.prompt.proposals, mode);
  if (!index) { return draft(say("selection_empty")); }
  const TaskState& best = *layers.proposals()[*index];
  return as_answer(best, AnswerPath::Selection, say("selected", best.node));
}

/// Returns the proposal of the most reliable member, for a node whose own model cannot choose.
Answer most_reliable(const Layers& layers, const RunView& run) {
  const std::vector<TaskPtr>& proposals = layers.proposals();
  const TaskState* best = &layers.draft();
  for (const Member& member : by_strength(run.cluster.members(), run.asked.wanted)) {
    const auto its = std::ranges::find(proposals, member.node, &ProposalTrace::proposer);
    if (its == proposals.end()) { continue; }
    best = its->get();
    break;
  }
  return as_answer(*best, AnswerPath::Strongest,
                   say("no_model_selects", run.cluster.own().name, best->node));
}

class Select final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (reply_) {
      if (waits_unless_stalled(reply_, run, orders)) { return; }
      return orders.end(selected(layers_, *reply_, run.cluster.own_model().selection_mode));
    }
    if (layers_.waits(run, event, orders)) { return; }
    if (layers_.can_open(run)) { return layers_.open(run, orders); }
    if (run.plan.formed) { return orders.hand_over(answer_in_form(layers_.proposals())); }
    if (auto draft = layers_.draft_if_no_choice(run)) { return orders.end(*std::move(draft)); }
    if (run.cluster.own_model().is_gone) { return orders.end(most_reliable(layers_, run)); }
    reply_ = orders.start(selection(run, layers_, run.cluster.own_model().selection_mode));
  }

 private:
  Layers layers_;
  TaskPtr reply_;
};

}  // namespace

/// The node's own model names the best proposal, which is the answer unchanged.
constinit const Strategy Strategy::kSelect{.name = "select",
                                           .summary = "pick one proposal",
                                           .make = make_machine<Select>,
                                           .needs = needs_of_layers};

}  // namespace murmur::moa
