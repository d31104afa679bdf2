#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "lab/eval/baselines.h"
#include "lab/eval/statistics.h"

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

}  // namespace murmur::eval
