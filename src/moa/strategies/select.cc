#include <algorithm>
#include <cstdint>

#include "moa/answers/selection.h"
#include "moa/run/strategy.h"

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
Generate selection(const RunView& run) {
  Generate task{AnswerPath::Selection,
                "the plan always selects",
                {run.conversation, texts_of(run.proposals), prompt::ProposalUse::Select},
                run.sampling,
                SIZE_MAX};
  task.sampling.temperature = 0;
  task.sampling.max_tokens =
      tokens_to_name_one(*task.prompt.proposals, run.resources.selection_mode);
  task.sampling.stop.clear();
  task.sampling.sampler_fields.clear();
  return task;
}

/// Returns the proposal that the model named or, if it named none, the draft.
Answer selected(const RunView& run, const OwnText& reply) {
  const auto draft = [&](const std::string& fault) {
    return as_answer(*run.draft, AnswerPath::Draft, "the selection " + fault);
  };
  if (reply.failure) { return draft("failed: " + reply.failure->message); }
  if (reply.outcome == ProposalOutcome::Late) { return draft("took too long"); }
  const auto index =
      selected_index(reply.gate.text(), *reply.task.prompt.proposals, run.resources.selection_mode);
  if (!index) { return draft("named no proposal"); }
  const ProposalTrace& best = *run.proposals[*index];
  return as_answer(best, AnswerPath::Selection, "the aggregator chose " + best.node);
}

Step next_of_select(const RunView& run) {
  if (!run.texts.empty()) { return selected(run, run.texts.back()); }
  if (run.can_ask) { return Ask{}; }
  if (run.obstacle) { return as_answer(*run.draft, AnswerPath::Draft, run.obstacle->message); }
  if (run.proposals.size() == 1) {
    return as_answer(*run.proposals.front(), AnswerPath::Draft, "there was only one proposal");
  }
  return selection(run);
}

}  // namespace

/// The node's own model names the best proposal, which is the answer unchanged.
constinit const Strategy Strategy::kSelect{
    .name = "select", .summary = "pick one proposal", .next = next_of_select};

}  // namespace murmur::moa
