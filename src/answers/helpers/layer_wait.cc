#include "answers/helpers/layer_wait.h"

#include <algorithm>
#include <cstdint>

#include "answers/trust/estimate.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

/// Expected times follow from what peers announce, so they need a bound.
constexpr double kExpectedSecondsMax = 86'400;

using Proposals = std::span<const ProposalTrace* const>;

std::int64_t count(Proposals layer, bool (*counts)(const ProposalTrace&)) {
  return std::ranges::count_if(layer, [&](const ProposalTrace* it) { return counts(*it); });
}

bool is_missing(const ProposalTrace& proposal) {
  return proposal.outcome == ProposalOutcome::Pending;
}

/// A stranger may be the best member. If it is always cut off, the node never finds that out.
bool is_missing_stranger(const ProposalTrace& proposal) {
  return is_missing(proposal) && proposal.is_stranger;
}

/// Returns whether a proposal's member is clearly more reliable than all that `counts` selects.
bool excels(const ProposalTrace& proposal, Proposals layer, bool (*counts)(const ProposalTrace&)) {
  return std::ranges::all_of(layer, [&](const ProposalTrace* other) {
    return !counts(*other) ||
           log_odds(proposal.accuracy) > log_odds(other->accuracy) + kTuning.waiting.clearly_better;
  });
}

/// Returns how many times as long as the others the missing members may take. That follows from
/// their speeds. A member that knows clearly more counts as slow, because large models are.
double slowness_of_missing(Proposals layer) {
  double there = 0;
  double awaited = 0;
  double slower = 0;
  for (const ProposalTrace* each : layer) {
    const ProposalTrace& proposal = *each;
    double& slowest = is_missing(proposal) ? awaited : there;
    slowest = std::max(slowest, proposal.expected_seconds);
    if (is_missing(proposal) && excels(proposal, layer, is_usable)) {
      slower = kTuning.waiting.best_is_slower;
    }
  }
  if (there > 0) { slower = std::max(slower, kTuning.waiting.speed_margin * awaited / there); }
  return std::min(slower, kTuning.waiting.slower_max);
}

}  // namespace

/// Adds half of the time that the slowest usable proposal took, times the missing over
/// the usable ones. With 3 of 4 there, that is a sixth more; with 2 of 4, a half.
///
/// The first member is the strategy's first choice. If it is clearly the best, its answer is the
/// one that matters: quick weak members do not cut it off, and slow ones do not hold it up. Until
/// it has taken the exam, they still get their time if they are enough to outvote it.
Duration layer_wait(std::span<const ProposalTrace* const> layer, Duration took) {
  const auto usable = count(layer, is_usable);
  const auto missing = count(layer, is_missing);
  const Duration with_grace = took + took / 2 * missing / usable;
  const bool awaits_stranger = count(layer, is_missing_stranger) > 0;
  const Duration floor = awaits_stranger ? kTuning.waiting.with_few : kTuning.waiting.with_most;
  const ProposalTrace& first = *layer.front();
  const bool checks_claim = !first.confirmed && layer.size() > 2;
  if (is_usable(first) && !checks_claim && excels(first, layer, is_missing)) {
    return std::max(with_grace, floor);
  }
  Duration least = missing < usable ? floor : kTuning.waiting.with_few * missing / usable;
  if (is_missing(first) && excels(first, layer, is_usable)) {
    const double seconds =
        std::min(kTuning.waiting.slower_max * first.expected_seconds, kExpectedSecondsMax);
    least = std::max({least, kTuning.waiting.with_few, from_seconds(seconds)});
  }
  const auto as_expected = std::chrono::duration_cast<Duration>(took * slowness_of_missing(layer));
  return std::max({with_grace, least, as_expected});
}

}  // namespace murmur::moa
