#include "moa/trust/dawid_skene.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "moa/tuning.h"

namespace murmur::moa {
namespace {

constexpr int kRounds = 20;

struct Grade {
  double answers = 0;
  double right = 0;  // the expected number
};

/// The expectation step: grades each answer with the probability that it is right.
std::vector<Grade> grade(std::span<const Comparison> comparisons, std::span<const Voter> voters,
                         std::span<const double> accuracies, double wrong_answers) {
  std::vector<Grade> grades(voters.size());
  std::vector<double> odds;  // of each answer, against one that nobody gave
  for (const Comparison& votes : comparisons) {
    odds.clear();
    for (const auto& [voter, answer] : votes) {
      odds.resize(std::max(odds.size(), answer + 1), 1);
      if (!voters[voter].believed) { continue; }
      odds[answer] *= wrong_answers * accuracies[voter] / (1 - accuracies[voter]);
    }
    const double not_given = std::max(0.0, wrong_answers + 1 - static_cast<double>(odds.size()));
    const double sum = std::accumulate(odds.begin(), odds.end(), not_given);
    for (const auto& [voter, answer] : votes) {
      ++grades[voter].answers;
      grades[voter].right += odds[answer] / sum;
    }
  }
  return grades;
}

/// Takes one step of Newton's method toward the ease at which the priors fit the grades best. The
/// ease itself has a standard normal prior.
double better_ease(double ease, std::span<const Voter> voters, std::span<const Grade> grades) {
  double slope = -ease;
  double curvature = 1;
  for (std::size_t i = 0; i < voters.size(); ++i) {
    if (!voters[i].believed) { continue; }
    const auto [answers, right] = grades[i];
    // No voter counts more than its prior does: beyond that, its answers show its own skill.
    const double weight =
        kTuning.learning.prior_answers / (answers + kTuning.learning.prior_answers);
    const double prior = shifted(voters[i].prior, ease);
    slope += weight * (right - answers * prior);
    curvature += weight * answers / 4;  // its upper bound, so that no step overshoots
  }
  return ease + slope / curvature;
}

double within_limits(double accuracy) {
  return std::clamp(accuracy, kAccuracyMin, 1 - kAccuracyMin);
}

}  // namespace

double log_odds(double p) { return std::log(p / (1 - p)); }

double shifted(double accuracy, double shift) {
  return within_limits(accuracy / (accuracy + (1 - accuracy) * std::exp(-shift)));
}

AccuracyEstimate estimate_accuracies(std::span<const Comparison> comparisons,
                                     std::span<const Voter> voters, double wrong_answers) {
  AccuracyEstimate estimate;
  for (const Voter& voter : voters) { estimate.accuracies.push_back(voter.prior); }
  for (int round = 0; round < kRounds; ++round) {
    const auto grades = grade(comparisons, voters, estimate.accuracies, wrong_answers);
    estimate.ease = better_ease(estimate.ease, voters, grades);
    for (std::size_t i = 0; i < voters.size(); ++i) {
      const double prior = shifted(voters[i].prior, voters[i].believed ? estimate.ease : 0);
      estimate.accuracies[i] =
          within_limits((grades[i].right + prior * kTuning.learning.prior_answers) /
                        (grades[i].answers + kTuning.learning.prior_answers));
    }
  }
  return estimate;
}

}  // namespace murmur::moa
