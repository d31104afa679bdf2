#include "moa/run/layer_wait.h"

#include <algorithm>
#include <cstdint>

#include "moa/trust/dawid_skene.h"

namespace murmur::moa {
namespace {

/// The least time that a layer stays open. If at most half of its proposals have come, they may be
/// only the quick ones, such as those of a phone's tiny model: then it is kFewWait, times the
/// missing over the usable ones. If more than half have come, they show how long a proposal takes,
/// but not to fractions of a second: then it is kMostWait.
constexpr Duration kFewWait = std::chrono::seconds(30);
constexpr Duration kMostWait = std::chrono::seconds(1);
/// A member never gets more than this many times the time that the others took, or that it was
/// expected to take.
constexpr double kSlowerMax = 5;
/// Expected times follow from what peers announce, so they need a bound.
constexpr double kExpectedSecondsMax = 86'400;
/// A member whose log-odds are that much greater is clearly better: 55% against 50%.
constexpr double kClearlyBetter = 0.2;
/// How much slower than the others the best member may always be.
constexpr double kBestIsSlower = 3.75;
/// A member may take this much longer than its speed suggests.
constexpr double kSpeedMargin = 1.125;

bool is_missing(const ProposalTrace& proposal) {
  return proposal.outcome == ProposalOutcome::Pending;
}

/// A stranger may be the best member. If it is always cut off, the node never finds that out.
bool is_missing_stranger(const ProposalTrace& proposal) {
  return is_missing(proposal) && proposal.is_stranger;
}

/// Returns whether a proposal's member is clearly more reliable than all that `counts` selects.
bool excels(const ProposalTrace& proposal, const LayerTrace& layer,
            bool (*counts)(const ProposalTrace&)) {
  return std::ranges::all_of(layer.proposals, [&](const ProposalTrace& other) {
    return !counts(other) ||
           log_odds(proposal.accuracy) > log_odds(other.accuracy) + kClearlyBetter;
  });
}

/// Returns how many times as long as the others the missing members may take. That follows from
/// their speeds. A member that knows clearly more counts as slow, because large models are.
double slowness_of_missing(const LayerTrace& layer) {
  double there = 0;
  double awaited = 0;
  double slower = 0;
  for (const ProposalTrace& proposal : layer.proposals) {
    double& slowest = is_missing(proposal) ? awaited : there;
    slowest = std::max(slowest, proposal.expected_seconds);
    if (is_missing(proposal) && excels(proposal, layer, is_usable)) { slower = kBestIsSlower; }
  }
  if (there > 0) { slower = std::max(slower, kSpeedMargin * awaited / there); }
  return std::min(slower, kSlowerMax);
}

}  // namespace

/// Adds half of the time that the slowest usable proposal took, times the missing over
/// the usable ones. With 3 of 4 there, that is a sixth more; with 2 of 4, a half.
///
/// The first member is the strategy's first choice. If it is clearly the best, its answer is the
/// one that matters: quick weak members do not cut it off, and slow ones do not hold it up. They
/// still get their time while they are needed to check its claim, which takes two of them.
Duration layer_wait(const LayerTrace& layer, Duration took) {
  const auto usable = static_cast<std::int64_t>(usable_count(layer));
  const auto missing = static_cast<std::int64_t>(pending_count(layer));
  const Duration with_grace = took + took / 2 * missing / usable;
  const bool awaits_stranger = std::ranges::any_of(layer.proposals, is_missing_stranger);
  const Duration floor = awaits_stranger ? kFewWait : kMostWait;
  const ProposalTrace& first = layer.proposals.front();
  const bool checks_claim = !first.confirmed && layer.proposals.size() > 2;
  if (is_usable(first) && !checks_claim && excels(first, layer, is_missing)) {
    return std::max(with_grace, floor);
  }
  Duration least = missing < usable ? floor : kFewWait * missing / usable;
  if (is_missing(first) && excels(first, layer, is_usable)) {
    const double seconds = std::min(kSlowerMax * first.expected_seconds, kExpectedSecondsMax);
    least = std::max({least, kFewWait, from_seconds(seconds)});
  }
  const auto as_expected = std::chrono::duration_cast<Duration>(took * slowness_of_missing(layer));
  return std::max({with_grace, least, as_expected});
}

}  // namespace murmur::moa
