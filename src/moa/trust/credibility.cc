#include "moa/trust/credibility.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "moa/tuning.h"

namespace murmur::moa {
namespace {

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
    return !pairs_.at(std::minmax(one, other)).is_twin();
  }

  /// Returns whether this node and a copy of its model agree against a vote of another model. The
  /// two must differ at other times, which shows that each draws a sample of its own.
  [[nodiscard]] bool copies_contradict(const Vote& vote, const Comparison& votes) const {
    const auto own =
        std::ranges::find_if(votes, [&](const Vote& it) { return witnesses_[it.voter].own; });
    if (own == votes.end() || own->answer == vote.answer) { return false; }
    const std::string_view model = witnesses_[own->voter].model;
    return witnesses_[vote.voter].model != model &&
           std::ranges::any_of(votes, [&](const Vote& copy) {
             return copy.voter != own->voter && copy.answer == own->answer &&
                    witnesses_[copy.voter].model == model &&
                    !pairs_.at(std::minmax(own->voter, copy.voter)).is_twin();
           });
  }

  /// Returns the pairs that have agreed too regularly to be two different sources.
  [[nodiscard]] std::vector<std::pair<std::size_t, std::size_t>> twins() const {
    std::vector<std::pair<std::size_t, std::size_t>> found;
    for (const auto& [both, pair] : pairs_) {
      if (pair.compared >= kTuning.claims.twin_comparisons && pair.is_twin()) {
        found.push_back(both);
      }
    }
    return found;
  }

 private:
  struct Agreement {
    double same = 0;
    double compared = 0;

    [[nodiscard]] bool is_twin() const { return same >= kTuning.claims.twin_agreement * compared; }
  };
  std::span<const Witness> witnesses_;
  std::map<std::pair<std::size_t, std::size_t>, Agreement> pairs_;
};

/// How often a witness was confirmed and outvoted.
struct Tally {
  double confirmed = 0;
  double outvoted = 0;
};

/// A confirmation counts with the greatest weight among those who give it. Requires weights > 0.
std::vector<Tally> tally(std::span<const Comparison> comparisons, const Independence& independence,
                         std::span<const double> weights) {
  std::vector<Tally> tallies(weights.size());
  for (const Comparison& votes : comparisons) {
    const auto confirmation = [&](const Vote& vote) {
      double weight = 0;
      for (const Vote& other : votes) {
        if (other.answer == vote.answer && independence.holds_for(vote.voter, other.voter)) {
          weight = std::max(weight, weights[other.voter]);
        }
      }
      return weight;
    };
    for (const Vote& vote : votes) {
      const auto outvotes = [&](const Vote& other) {
        return other.answer != vote.answer && confirmation(other) > 0;
      };
      const double confirmed = confirmation(vote);
      tallies[vote.voter].confirmed += confirmed;
      if (confirmed > 0) { continue; }
      if (std::ranges::any_of(votes, outvotes)) {
        ++tallies[vote.voter].outvoted;
      } else if (independence.copies_contradict(vote, votes)) {
        tallies[vote.voter].outvoted += kTuning.claims.outvoted_by_copies;
      }
    }
  }
  return tallies;
}

/// Returns how much a witness's confirmation counts, in (0, 1]. One that is mostly outvoted itself
/// agrees with others mainly by chance.
double weight_as_witness(const Tally& own) {
  if (own.confirmed == 0) { return 1; }  // it confirms nobody
  return std::min(
      1.0, own.confirmed / (own.confirmed + own.outvoted) / (1 - kTuning.claims.honest_outvoted));
}

/// Returns the logarithm of the odds that a member is honest.
double evidence_of(const Tally& own) {
  return own.confirmed *
             std::log((1 - kTuning.claims.honest_outvoted) / (1 - kTuning.claims.liar_outvoted)) +
         own.outvoted * std::log(kTuning.claims.honest_outvoted / kTuning.claims.liar_outvoted);
}

Credibility credibility_for(double evidence) {
  if (evidence >= std::log(kTuning.claims.odds_to_settle)) { return Credibility::Confirmed; }
  if (evidence >= 0) { return Credibility::Unproven; }
  if (evidence > -std::log(kTuning.claims.odds_to_doubt)) { return Credibility::Questioned; }
  return evidence > -std::log(kTuning.claims.odds_to_settle) ? Credibility::Doubted
                                                             : Credibility::Discredited;
}

}  // namespace

std::vector<Credibility> judge_credibility(std::span<const Comparison> comparisons,
                                           std::span<const Witness> witnesses) {
  const Independence independence(comparisons, witnesses);
  std::vector<double> weights(witnesses.size(), 1);
  std::ranges::transform(tally(comparisons, independence, weights), weights.begin(),
                         weight_as_witness);
  std::vector<double> evidence(witnesses.size());
  std::ranges::transform(tally(comparisons, independence, weights), evidence.begin(), evidence_of);
  for (const auto& [one, other] : independence.twins()) {
    // A liar must not be able to discredit a confirmed member by copying it for a while.
    if (evidence[one] > 0 || evidence[other] > 0) { continue; }
    evidence[one] = evidence[other] = std::min(evidence[one], evidence[other]);
  }
  std::vector<Credibility> verdicts;
  for (std::size_t i = 0; i < witnesses.size(); ++i) {
    verdicts.push_back(witnesses[i].own ? Credibility::Confirmed : credibility_for(evidence[i]));
  }
  return verdicts;
}

}  // namespace murmur::moa
