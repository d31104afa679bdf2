#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "lab/eval/baselines.h"
#include "lab/eval/comparison.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// Fills in the parts of a summary that say how many answers were right, and how that compares with
/// what the members reach alone.
class Rater {
 public:
  /// `recording` has the judged questions, and must outlive this object. `members` has the scores
  /// of each member alone, over `rounds` answers to each question. Requires a question and a
  /// member.
  Rater(const Recording& recording, std::size_t rounds, std::vector<Scores> members);

  /// Requires that the summary has all members.
  void rate_members(Summary& summary) const;
  /// `texts` says how many texts were written for each question; 0: not known.
  void rate(const Scores& scores, std::span<const std::uint32_t> texts,
            SettingSummary& setting) const;

 private:
  [[nodiscard]] Rating rating(const Scores& scores) const;

  const Recording& recording_;
  std::size_t rounds_;
  std::vector<Scores> members_;
  Comparison comparison_;
  std::size_t best_model_;  // in the recording
};

}  // namespace murmur::eval
