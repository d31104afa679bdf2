#include "moa/run/strategy.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace murmur::moa {

std::optional<Strategy> strategy_from(std::string_view name) {
  const auto found = std::ranges::find(kStrategies, name, &Strategy::name);
  return found == kStrategies.end() ? std::nullopt : std::optional(**found);
}

Answer as_answer(const ProposalTrace& proposal, AnswerPath path, std::string reason) {
  const bool complete = proposal.outcome == ProposalOutcome::Done;
  const auto finish = complete ? prompt::FinishReason::Stop : prompt::FinishReason::Length;
  return {proposal.text, path, std::move(reason), finish, proposal, &proposal};
}

Step as_answer(const OwnText& text) {
  if (text.outcome == ProposalOutcome::Late) {
    return Failure{FailureKind::DeadlineExceeded, "the answer was not complete in time"};
  }
  if (text.failure) { return *text.failure; }
  const bool cut = text.outcome == ProposalOutcome::Cut || text.gate.looping();
  return Answer{text.gate.held(), text.task.path, text.task.reason,
                cut ? prompt::FinishReason::Length : prompt::FinishReason::Stop, text.trace};
}

prompt::ProposalsPtr texts_of(const std::vector<const ProposalTrace*>& proposals) {
  auto texts = std::make_shared<prompt::Proposals>();
  for (const ProposalTrace* proposal : proposals) { texts->push_back(proposal->text); }
  return texts;
}

std::optional<Verdict> verdict_of(const std::vector<const ProposalTrace*>& proposals,
                                  const Asked& asked) {
  std::vector<Ballot> ballots;
  for (const ProposalTrace* proposal : proposals) {
    const bool complete = proposal->outcome == ProposalOutcome::Done;
    ballots.push_back({complete ? std::string_view(proposal->text) : std::string_view(),
                       proposal->model_key, proposal->accuracy});
  }
  return weighted_vote(ballots, asked);
}

Step synthesis(const RunView& run, std::string reason) {
  if (!run.texts.empty()) { return as_answer(run.texts.back()); }
  if (run.obstacle) { return *run.obstacle; }
  return Generate{AnswerPath::Synthesis,
                  std::move(reason),
                  {run.conversation, texts_of(run.proposals), prompt::ProposalUse::Aggregate},
                  run.sampling};
}

}  // namespace murmur::moa
