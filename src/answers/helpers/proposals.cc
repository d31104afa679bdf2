#include "answers/helpers/proposals.h"

#include <algorithm>
#include <memory>
#include <string_view>

#include "answers/run/sentences.h"
#include "base/say.h"

namespace murmur::moa {
namespace {

bool is_too_long_here(const TaskPtr& proposal) {
  return proposal->own && proposal->failure == FailureKind::ContextExceeded;
}

FailureKind kind_of_failure(std::span<const TaskPtr> proposals, bool is_out_of_time) {
  for (const TaskPtr& proposal : proposals) {
    // The client can fix this, whatever the peers said.
    if (proposal->failure == FailureKind::ContextExceeded ||
        proposal->failure == FailureKind::BadRequest) {
      return *proposal->failure;
    }
  }
  return is_out_of_time ? FailureKind::DeadlineExceeded : FailureKind::NoProposals;
}

}  // namespace

std::vector<TaskPtr> usable_of(std::span<const TaskPtr> proposals) {
  std::vector<TaskPtr> usable;
  usable.reserve(proposals.size());
  for (const TaskPtr& proposal : proposals) {
    if (is_usable(*proposal)) { usable.push_back(proposal); }
  }
  return usable;
}

prompt::ProposalsPtr texts_of(std::span<const TaskPtr> proposals) {
  auto texts = std::make_shared<prompt::Proposals>();
  texts->reserve(proposals.size());
  for (const TaskPtr& proposal : proposals) { texts->push_back(proposal->text); }
  return texts;
}

std::optional<Verdict> verdict_of(std::span<const TaskPtr> proposals, const Asked& asked) {
  std::vector<Ballot> ballots;
  for (const TaskPtr& proposal : proposals) {
    const bool complete = proposal->outcome == ProposalOutcome::Done;
    ballots.push_back({complete ? std::string_view(proposal->text) : std::string_view(),
                       proposal->model_key, proposal->proven});
  }
  return weighted_vote(ballots, asked);
}

std::vector<Sentence> outcomes_of(std::span<const TaskPtr> proposals, const TaskPtr& except) {
  std::vector<Sentence> outcomes;
  for (const TaskPtr& proposal : proposals) {
    if (proposal != except) { outcomes.push_back(say_outcome(*proposal)); }
  }
  return outcomes;
}

Failure no_proposals(std::span<const TaskPtr> all, std::span<const TaskPtr> last,
                     bool is_out_of_time) {
  const FailureKind kind = kind_of_failure(last, is_out_of_time);
  const bool was_writing = last.size() == 1 && !last.front()->text.empty();
  if (kind == FailureKind::DeadlineExceeded && was_writing) {
    return {kind, say("answer_of_node_late", last.front()->node)};
  }
  const auto own = std::ranges::find_if(last, is_too_long_here);
  if (own == last.end()) { return {kind, say("no_usable_proposal", outcomes_of(all))}; }
  const std::vector<Sentence> others = outcomes_of(all, *own);
  return {kind, others.empty() ? (*own)->detail : say("with_outcomes", (*own)->detail, others)};
}

}  // namespace murmur::moa
