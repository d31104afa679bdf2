#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "lab/eval/baselines.h"
#include "lab/eval/summary.h"
#include "lab/intervals/interval.h"

namespace murmur::eval {

/// Compares scores with those of the best member, on the same questions. The best member is chosen
/// afterwards, on these questions, which is the hardest fair comparison.
class Comparison {
 public:
  /// `skills` has each question's skill; `members` the scores of each member alone. Requires at
  /// least one member, and equal sizes.
  Comparison(std::vector<std::string> skills, std::vector<Scores> members);

  [[nodiscard]] std::size_t best_member() const { return best_; }
  /// Returns the mean score in each skill that has a name.
  [[nodiscard]] std::map<std::string, double> by_skill(const Scores& scores) const;
  [[nodiscard]] Interval over_best_member(const Scores& scores) const;
  /// Compares with the member that is the best in each skill.
  [[nodiscard]] std::map<std::string, Interval> over_best_by_skill(const Scores& scores) const;

 private:
  [[nodiscard]] Scores part(const Scores& scores, const std::string& skill) const;

  std::vector<std::string> skills_;
  std::vector<Scores> members_;
  std::size_t best_;
  std::map<std::string, Scores> best_by_skill_;
};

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
