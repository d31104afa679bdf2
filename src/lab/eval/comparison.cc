#include "lab/eval/comparison.h"

#include <numeric>
#include <utility>

#include "base/assert.h"

namespace murmur::eval {

Comparison::Comparison(std::vector<std::string> skills, std::vector<Scores> members)
    : skills_(std::move(skills)),
      members_(std::move(members)),
      best_(best_of(members_)) {
  for (const std::string& skill : skills_) {
    if (skill.empty() || best_by_skill_.contains(skill)) { continue; }
    std::vector<Scores> parts;
    for (const Scores& member : members_) { parts.push_back(part(member, skill)); }
    best_by_skill_.emplace(skill, parts[best_of(parts)]);
  }
}

Scores Comparison::part(const Scores& scores, const std::string& skill) const {
  MURMUR_ASSERT(scores.size() == skills_.size());
  Scores of_skill;
  for (std::size_t i = 0; i < scores.size(); ++i) {
    if (skills_[i] == skill) { of_skill.push_back(scores[i]); }
  }
  return of_skill;
}

std::map<std::string, double> Comparison::by_skill(const Scores& scores) const {
  std::map<std::string, double> shares;
  for (const auto& [skill, best] : best_by_skill_) {
    const Scores of_skill = part(scores, skill);
    const double sum = std::accumulate(of_skill.begin(), of_skill.end(), 0.0);
    shares.emplace(skill, sum / static_cast<double>(of_skill.size()));
  }
  return shares;
}

Interval Comparison::over_best_member(const Scores& scores) const {
  return paired_difference(scores, members_[best_]);
}

std::map<std::string, Interval> Comparison::over_best_by_skill(const Scores& scores) const {
  std::map<std::string, Interval> differences;
  for (const auto& [skill, best] : best_by_skill_) {
    differences.emplace(skill, paired_difference(part(scores, skill), best));
  }
  return differences;
}

}  // namespace murmur::eval
