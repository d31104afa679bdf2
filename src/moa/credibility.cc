#include "moa/credibility.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace murmur::moa {
namespace {

// The test's two hypotheses: which share of a member's confirmed or outvoted answers is outvoted.
// For the best of three independent models it is a third at most. A half allows for weak models
// that share their mistakes.
constexpr double kHonestOutvoted = 0.5;
constexpr double kLiarOutvoted = 0.9;

constexpr double kOddsToDoubt = 10;    // four outvoted answers in a row
constexpr double kOddsToSettle = 100;  // eight in a row, or three confirmed ones

/// Two nodes that agree at least this often count as one.
constexpr double kTwinAgreement = 0.95;

/// Tells which witnesses are independent of each other.
class Independence {
 public:
  Independence(std::span<const Comparison> comparisons, std::span<const Witness> witnesses)
      : witnesses_(witnesses) {
    for (const Comparison& votes : comparisons) {
      for (const Vote& one : votes) {
        for (const Vote& other : votes) {
          if (one.voter >= other.voter) { continue; }
          Agreement& pair = pairs_[{one.voter, other.voter}];
          ++pair.compared;
          if (one.answer == other.answer) { ++pair.same; }
        }
      }
    }
  }

  /// Requires that both have voted in one comparison.
  [[nodiscard]] bool holds_for(std::size_t one, std::size_t other) const {
    const Witness& a = witnesses_[one];
    const Witness& b = witnesses_[other];
    if (a.model == b.model) { return false; }
    const bool same_size = a.parameters > 0 && a.parameters == b.parameters;
    if ((a.own || b.own) && !same_size) { return true; }
    const Agreement& pair = pairs_.at(std::minmax(one, other));
    return pair.same < kTwinAgreement * pair.compared;
  }

 private:
  struct Agreement {
    double same = 0;
    double compared = 0;
  };
  std::span<const Witness> witnesses_;
  std::map<std::pair<std::size_t, std::size_t>, Agreement> pairs_;
};

/// `evidence` is the logarithm of the odds that the member is honest.
Credibility credibility_for(double evidence) {
  if (evidence >= std::log(kOddsToSettle)) { return Credibility::Confirmed; }
  if (evidence > -std::log(kOddsToDoubt)) { return Credibility::Unproven; }
  return evidence > -std::log(kOddsToSettle) ? Credibility::Doubted : Credibility::Discredited;
}

}  // namespace

std::vector<Credibility> judge_credibility(std::span<const Comparison> comparisons,
                                           std::span<const Witness> witnesses) {
  const double if_confirmed = std::log((1 - kHonestOutvoted) / (1 - kLiarOutvoted));
  const double if_outvoted = std::log(kHonestOutvoted / kLiarOutvoted);
  const Independence independence(comparisons, witnesses);
  std::vector<double> evidence(witnesses.size());
  for (const Comparison& votes : comparisons) {
    const auto is_confirmed = [&](const Vote& vote) {
      return std::ranges::any_of(votes, [&](const Vote& other) {
        return other.answer == vote.answer && independence.holds_for(vote.voter, other.voter);
      });
    };
    for (const Vote& vote : votes) {
      const auto outvotes = [&](const Vote& other) {
        return other.answer != vote.answer && is_confirmed(other);
      };
      if (is_confirmed(vote)) {
        evidence[vote.voter] += if_confirmed;
      } else if (std::ranges::any_of(votes, outvotes)) {
        evidence[vote.voter] += if_outvoted;
      }
    }
  }
  std::vector<Credibility> verdicts;
  for (std::size_t i = 0; i < witnesses.size(); ++i) {
    verdicts.push_back(witnesses[i].own ? Credibility::Confirmed : credibility_for(evidence[i]));
  }
  return verdicts;
}

}  // namespace murmur::moa
