#include "moa/run/run_failure.h"

#include <algorithm>
#include <set>

#include "prompt/deadly_request.h"

namespace murmur::moa {
namespace {

bool is_too_long_here(const ProposalTrace& proposal) {
  return proposal.own && proposal.failure == FailureKind::ContextExceeded;
}

/// A reason such as a full context does not count.
bool ended_engine(const ProposalTrace& proposal) {
  return proposal.outcome == ProposalOutcome::EngineFailed &&
         proposal.failure.value_or(FailureKind::EngineFailed) == FailureKind::EngineFailed;
}

FailureKind kind_of_failure(const LayerTrace& layer, bool out_of_time) {
  for (const ProposalTrace& proposal : layer.proposals) {
    // The client can fix this, whatever the peers said.
    if (proposal.failure == FailureKind::ContextExceeded ||
        proposal.failure == FailureKind::BadRequest) {
      return *proposal.failure;
    }
  }
  return out_of_time ? FailureKind::DeadlineExceeded : FailureKind::NoProposals;
}

}  // namespace

std::string outcomes_of(const std::vector<LayerTrace>& layers, const ProposalTrace* except) {
  std::string text;
  for (const LayerTrace& layer : layers) {
    for (const ProposalTrace& proposal : layer.proposals) {
      if (&proposal == except) { continue; }
      if (!text.empty()) { text += "; "; }
      text += proposal.node + " " + std::string(to_string(proposal.outcome));
      if (!proposal.detail.empty()) { text += " (" + proposal.detail + ")"; }
    }
  }
  return text;
}

FailedEngines engines_that_failed(const std::vector<LayerTrace>& layers,
                                  const std::vector<OwnText>& texts) {
  bool own = std::ranges::any_of(texts, [](const OwnText& text) {
    return text.failure && text.failure->kind == FailureKind::EngineFailed;
  });
  std::set<NodeId> others;
  for (const LayerTrace& layer : layers) {
    for (const ProposalTrace& proposal : layer.proposals) {
      if (proposal.own) {
        own = own || ended_engine(proposal);
      } else if (ended_engine(proposal) ||
                 proposal.detail.find(prompt::kEngineDiedTwice) != std::string::npos) {
        others.insert(proposal.proposer);
      }
    }
  }
  return {own, others.size()};
}

Failure no_proposals(const std::vector<LayerTrace>& layers, bool out_of_time) {
  const FailureKind kind = kind_of_failure(layers.back(), out_of_time);
  const auto& proposals = layers.back().proposals;
  const bool was_writing = proposals.size() == 1 && !proposals.front().text.empty();
  if (kind == FailureKind::DeadlineExceeded && was_writing) {
    return {kind, "the answer of " + proposals.front().node + " was not complete in time"};
  }
  const auto own = std::ranges::find_if(proposals, is_too_long_here);
  if (own == proposals.end()) {
    return {kind, "there is no usable proposal: " + outcomes_of(layers)};
  }
  const std::string others = outcomes_of(layers, &*own);
  return {kind, others.empty() ? own->detail : own->detail + "; " + others};
}

}  // namespace murmur::moa
