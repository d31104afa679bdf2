#include "lab/eval/rater.h"

#include <utility>

namespace murmur::eval {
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
  return {accuracy(scores), comparison_.by_skill(scores)};
}

void Rater::rate_members(Summary& summary) const {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    summary.members[i].accuracy = accuracy(members_[i]);
    summary.members[i].by_skill = comparison_.by_skill(members_[i]);
  }
  summary.best_member = comparison_.best_member();
  summary.any_right = rating(any_right(recording_, rounds_));
  summary.plain_vote = rating(plain_vote(recording_, rounds_));
}

void Rater::rate(const Scores& scores, std::span<const std::uint32_t> texts,
                 SettingSummary& setting) const {
  setting.accuracy = accuracy(scores);
  setting.by_skill = comparison_.by_skill(scores);
  setting.over_best_member = comparison_.over_best_member(scores);
  setting.over_best_by_skill = comparison_.over_best_by_skill(scores);
  if (const auto as_often = asked_as_often(recording_, best_model_, texts)) {
    setting.best_asked_as_often = accuracy(*as_often);
  }
}

}  // namespace murmur::eval
