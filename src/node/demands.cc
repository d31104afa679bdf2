#include "node/demands.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

#include "answers/run/task.h"
#include "base/client_id.h"
#include "base/hash.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::node {

queueing::Demand demand_of(const PlainSubmitted& plain) {
  const std::size_t bytes = plain.generation.bytes;
  const std::size_t generations = prompt::generations_in(plain.generation);
  return {.bytes = bytes,
          .generations = generations,
          .parts = queueing::parts_for(bytes, plain.tokens_max),
          .client = plain.generation.client,
          .digest = plain.digest};
}

queueing::Demand demand_of(const wire::Propose& propose) {
  const std::size_t bytes =
      prompt::text_bytes(prompt::ChatGeneration{propose.prompt, propose.sampling, propose.form});
  return {.bytes = bytes,
          .generations = prompt::generations_in(propose.form),
          .parts = queueing::parts_for(bytes, propose.sampling.max_tokens),
          .client = propose.client,
          .is_member = true};
}

queueing::Demand demand_of(const prompt::ChatGeneration& chat, const moa::Plan& plan,
                           const moa::Needs& needs) {
  const std::size_t bytes =
      prompt::text_bytes(chat.prompt) + (chat.form ? chat.form->fields.size() : 0);
  TraceHash digest;
  if (plan.client != ClientId{}) {
    digest.add(bytes);
    digest.add(chat.prompt.conversation->back().content);
  }
  // A limit on the answer says little about a run that joins texts, or reads documents.
  const bool is_bounded = plan.strategy.chooses_members && !plan.documents;
  const std::size_t parts =
      queueing::parts_for(bytes, is_bounded ? chat.sampling.max_tokens : std::nullopt);
  // That leaves 256 bytes for each token of a short text.
  const std::size_t text_bytes = moa::kProposalBytesMax / queueing::kPlaceParts * parts;
  return {.bytes = bytes + needs.texts * text_bytes,
          .generations = std::max(needs.own_jobs, prompt::generations_in(chat.form)),
          .parts = parts,
          .client = plan.client,
          .digest = digest.value()};
}

ClientId client_for_turns(const moa::Plan& plan) {
  return plan.strategy.as_in_paper ? party_of(plan.client) : plan.client;
}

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

std::optional<Sentence> PlanLoad::begin(Instant now, const moa::Plan& plan, const NodeParts& node,
                                        Effects& out) {
  if (plan.background) { return std::nullopt; }
  ++open_;
  if (!plan.strategy.as_in_paper) { return std::nullopt; }
  runs_.record(now);
  const queueing::JobQueue& queue = node.dispatcher.queue();
  const std::optional<Duration> service_time = queue.service_times().mean();
  // A client that waits for each answer keeps a node busy, but makes no queue grow.
  if (!service_time || queue.waiting() == 0) { return std::nullopt; }
  // The node writes M + 1 texts of each of its runs, which is more than any one peer does. Its
  // measured load has the proposals for other nodes too.
  const double own_runs =
      queueing::offered_load(plan.layers, 0, runs_.per_second(now), *service_time) /
      static_cast<double>(queue.slots());
  const double load = std::max(own_runs, queue.measured_load(now));
  if (load < 1) { return std::nullopt; }
  Sentence advice = say("plan_unstable", plan.layers, plan.fan_out,
                        static_cast<std::uint64_t>(std::lround(100 * load)));
  if (!warned_at_ || now - *warned_at_ >= std::chrono::minutes(1)) {
    warned_at_ = now;
    out.notices.emplace_back(PlanUnstable{advice});
  }
  return advice;
}

void PlanLoad::end(Instant now, const moa::Plan& plan) {
  constexpr Duration kPeakMemory = std::chrono::seconds(1);
  if (plan.background) { return; }
  if (open_ >= runs_at_once(now)) {
    peak_ = open_;
    peak_until_ = now + kPeakMemory;
  }
  --open_;
}

std::size_t PlanLoad::runs_at_once(Instant now) const {
  return std::max(open_, now < peak_until_ ? peak_ : 0);
}

}  // namespace murmur::node
