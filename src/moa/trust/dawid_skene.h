#pragma once

#include <span>
#include <vector>

#include "moa/trust/comparison.h"

namespace murmur::moa {

/// Estimates are at least this far from 0 and from 1.
inline constexpr double kAccuracyMin = 0.02;

/// Returns log(p / (1 - p)). Requires 0 < p < 1.
[[nodiscard]] double log_odds(double p);
/// Returns the accuracy whose log-odds are greater by `shift`, within the limits of an estimate.
[[nodiscard]] double shifted(double accuracy, double shift);

struct Voter {
  double prior;          ///< its expected accuracy for questions of usual difficulty; in (0, 1)
  bool believed = true;  ///< false: its answers are graded, but are no evidence of what is right
};

struct AccuracyEstimate {
  std::vector<double> accuracies;  ///< of each voter
  double ease = 0;                 ///< how much easier than usual the questions are, in log-odds
};

/// Estimates how often each voter is right, without knowing any right answer: expectation
/// maximisation after Dawid and Skene (1979), with one parameter for each voter. A wrong voter is
/// assumed to draw one of `wrong_answers` answers.
///
/// Unlike in the paper, the priors of believed voters move together with the ease of the questions.
/// Otherwise easy questions would favour the voter that answered most of them, and hard ones the
/// newest voter.
[[nodiscard]] AccuracyEstimate estimate_accuracies(std::span<const Comparison> comparisons,
                                                   std::span<const Voter> voters,
                                                   double wrong_answers);

}  // namespace murmur::moa
