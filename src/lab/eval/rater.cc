#include "lab/eval/rater.h"

#include <numeric>
#include <utility>

#include "base/result.h"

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

namespace {

std::vector<std::string> skills_of(const Recording& recording) {
  std::vector<std::string> skills;
  for (const RecordedQuestion& question : recording.questions) {
    skills.push_back(question.question.skill);
  }
  return skills;
}

std::size_t best_model_in(const Recording& recording, std::size_t rounds) {
  std::vector<Scores> models;
  for (std::size_t model = 0; model < recording.models.size(); ++model) {
    models.push_back(scores_alone(recording, model, rounds));
  }
  return best_of(models);
}

}  // namespace

Rater::Rater(const Recording& recording, std::size_t rounds, std::vector<Scores> members)
    : recording_(recording),
      rounds_(rounds),
      members_(std::move(members)),
      comparison_(skills_of(recording), members_),
      best_model_(best_model_in(recording, rounds)) {}

Rating Rater::rating(const Scores& scores) const {
  return {share_interval(scores), comparison_.by_skill(scores)};
}

void Rater::rate_members(Summary& summary) const {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    summary.members[i].accuracy = share_interval(members_[i]);
    summary.members[i].by_skill = comparison_.by_skill(members_[i]);
  }
  summary.best_member = comparison_.best_member();
  summary.any_right = rating(any_right(recording_, rounds_));
  summary.plain_vote = rating(plain_vote(recording_, rounds_));
}

void Rater::rate(const Scores& scores, std::span<const std::uint32_t> texts,
                 SettingSummary& setting) const {
  setting.accuracy = share_interval(scores);
  setting.by_skill = comparison_.by_skill(scores);
  setting.over_best_member = comparison_.over_best_member(scores);
  setting.over_best_by_skill = comparison_.over_best_by_skill(scores);
  if (const auto as_often = asked_as_often(recording_, best_model_, texts)) {
    setting.best_asked_as_often = share_interval(*as_often);
  }
}

}  // namespace murmur::eval
