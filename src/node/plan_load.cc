#include "node/plan_load.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "base/say.h"

namespace murmur::node {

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
