#include "node/background.h"

#include <algorithm>
#include <string>

#include "base/assert.h"
#include "base/say.h"

namespace murmur::node {
namespace {

/// A line may wait behind the lines of other batches. A member that hangs shows by its connection,
/// or by its own watch over its engine.
constexpr Duration kBackgroundPatience = std::chrono::minutes(30);

}  // namespace

std::optional<Failure> prepare_background(Instant now, const NodeParts& node, moa::Plan& plan) {
  MURMUR_ASSERT(plan.background.has_value());
  const auto is_there = [&](const std::string& name) {
    return node.members.for_background(now, name, document::Script::Latin).has_value();
  };
  if (std::ranges::none_of(plan.background->members, is_there)) { return no_spare_time(); }
  plan.layer_deadline = std::max(plan.layer_deadline, kBackgroundPatience);
  const bool needs_peers = own_model_barred(node, plan).has_value();
  if (needs_peers && plan.strategy.takes_aggregator) {
    plan.aggregator = moa::Aggregator::Strongest;
  }
  if (needs_peers || (plan.background->members.size() == 1 && plan.strategy.chooses_members)) {
    plan.fan_out = std::max(plan.fan_out, 1U);  // whatever the node's default is
  }
  return std::nullopt;
}

std::optional<Failure> own_model_barred(const NodeParts& node, const moa::Plan& plan) {
  if (!plan.background || std::ranges::count(plan.background->members, node.self.name) > 0) {
    return std::nullopt;
  }
  return Failure{FailureKind::NoProposals, say("batch_model_barred", node.self.name)};
}

std::optional<Failure> background_failure(const moa::Plan& plan,
                                          const moa::GenerationResult& result, ByteCount traffic) {
  if (!plan.background) { return std::nullopt; }
  const bool is_alone = plan.background->members.size() == 1;
  if (!result.failure) {
    const bool is_lost = result.outcome == moa::ProposalOutcome::PeerFailed ||
                         result.outcome == moa::ProposalOutcome::Refused;
    if (!is_alone || !is_lost) { return std::nullopt; }
    if (result.outcome == moa::ProposalOutcome::PeerFailed && traffic.sent > 0) {
      return Failure{FailureKind::EngineUnavailable, result.detail};
    }
    return Failure{FailureKind::QueueFull, result.detail, no_spare_time().retry_after};
  }
  const FailureKind kind = result.failure->kind;
  const bool may_pass = kind == FailureKind::QueueFull || kind == FailureKind::Draining ||
                        (is_alone && kind == FailureKind::EngineUnavailable);
  if (may_pass) {
    return Failure{FailureKind::QueueFull, result.failure->message, no_spare_time().retry_after};
  }
  return is_alone ? result.failure : std::nullopt;
}

}  // namespace murmur::node
