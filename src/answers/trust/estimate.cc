#include "answers/trust/estimate.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "answers/tuning.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kNoVoter = SIZE_MAX;

/// Two voters that differ do not show which of them is right.
bool can_tell_who_is_right(const Comparison& votes) { return votes.size() > 2; }

}  // namespace

Estimate::Estimate(const std::vector<Testimony>& voters, const Comparisons& comparisons) {
  constexpr int kRoundsMax = 30;
  constexpr double kSettled = 0.01;
  Rows rows = rows_of(voters, comparisons);
  number_effects(rows);
  for (int round = 0; round < kRoundsMax; ++round) {
    for (const auto& [topic, questions] : comparisons) { grade(topic, questions, rows); }
    std::vector<Regression::Row> list;
    for (const auto& [cell, row] : rows) { list.push_back(row); }
    if (regression_.improve(list) < kSettled) { break; }
  }
}

double Estimate::spread_of(Cause cause) {
  const Tuning::Spreads& spreads = kTuning.spreads;
  switch (cause) {
    case Cause::General: return spreads.general;
    case Cause::Kind: return spreads.kind;
    case Cause::Script: return spreads.script;
    case Cause::Liking: return spreads.liking;
    case Cause::ExamEase: return spreads.exam_ease;
    case Cause::Ease: break;
  }
  return spreads.ease;
}

std::vector<Estimate::Effect> Estimate::ability_of(std::size_t voter, Topic topic) {
  return {{voter, Cause::General},
          {voter, Cause::Kind, {.kind = topic.kind}},
          {voter, Cause::Script, {.script = topic.script}}};
}

Estimate::Effect Estimate::addition_of(const Cell& cell) {
  return {cell.cause == Cause::Liking ? cell.voter : kNoVoter, cell.cause, cell.topic};
}

Estimate::Rows Estimate::rows_of(const std::vector<Testimony>& voters,
                                 const Comparisons& comparisons) {
  Rows rows;
  const auto add = [&](const Cell& cell, Score score) {
    Regression::Row& row = rows[cell];
    row.offset = voters[cell.voter].prior;
    row.right += score.right;
    row.answers += score.answers;
  };
  for (std::size_t i = 0; i < voters.size(); ++i) {
    for (const auto& [topic, score] : voters[i].exam) { add({i, topic, Cause::ExamEase}, score); }
    for (const auto& [topic, score] : voters[i].verdicts) { add({i, topic, Cause::Liking}, score); }
  }
  for (const auto& [topic, questions] : comparisons) {
    for (const Comparison& votes : questions) {
      if (!can_tell_who_is_right(votes)) { continue; }
      for (const Vote& vote : votes) { add({vote.voter, topic, Cause::Ease}, {}); }
    }
  }
  return rows;
}

void Estimate::number_effects(Rows& rows) {
  const auto effects_of = [](const Cell& cell) {
    std::vector<Effect> effects = ability_of(cell.voter, cell.topic);
    effects.push_back(addition_of(cell));
    return effects;
  };
  for (const auto& [cell, row] : rows) {
    for (const Effect& effect : effects_of(cell)) { numbers_.emplace(effect, 0); }
  }
  std::vector<double> spreads;
  for (auto& [effect, number] : numbers_) {
    number = spreads.size();
    spreads.push_back(spread_of(effect.cause));
  }
  regression_ = Regression(std::move(spreads));
  for (auto& [cell, row] : rows) {
    for (const Effect& effect : effects_of(cell)) { row.effects.push_back(numbers_.at(effect)); }
  }
}

/// The expectation step: grades each answer with the probability that it is right. A wrong voter is
/// assumed to draw one of wrong_answers().
void Estimate::grade(Topic topic, const std::vector<Comparison>& comparisons, Rows& rows) const {
  struct Graded {
    Regression::Row* row = nullptr;
    double odds = 0;  // by which its vote multiplies those of an answer
  };
  const double wrong = wrong_answers(topic.kind);
  std::vector<Graded> voters;
  for (auto& [cell, row] : rows) {
    if (cell.topic != topic || cell.cause != Cause::Ease) { continue; }
    const double accuracy = accuracy_at(regression_.log_odds_of(row));
    voters.resize(cell.voter + 1);
    voters.back() = {&row, wrong * accuracy / (1 - accuracy)};
    row.right = row.answers = 0;
  }
  std::vector<double> odds;  // of each answer, against one that nobody gave
  for (const Comparison& votes : comparisons) {
    if (!can_tell_who_is_right(votes)) { continue; }
    odds.clear();
    for (const auto& [voter, answer] : votes) {
      odds.resize(std::max(odds.size(), answer + 1), 1);
      odds[answer] *= voters[voter].odds;
    }
    const double not_given = std::max(0.0, wrong + 1 - static_cast<double>(odds.size()));
    const double sum = std::accumulate(odds.begin(), odds.end(), not_given);
    for (const auto& [voter, answer] : votes) {
      voters[voter].row->answers += 1;
      voters[voter].row->right += odds[answer] / sum;
    }
  }
  for (const Graded& voter : voters) {
    if (voter.row == nullptr) { continue; }
    const double worth = kTuning.learning.agreement_worth;
    const double weight = worth / (worth + voter.row->answers);
    voter.row->right *= weight;
    voter.row->answers *= weight;
  }
}

double Estimate::value_of(const Effect& effect) const {
  const auto found = numbers_.find(effect);
  return found == numbers_.end() ? 0 : regression_.value(found->second);
}

double Estimate::accuracy_with(Cause ease, Voter voter, Topic topic) const {
  if (numbers_.empty()) { return accuracy_at(voter.prior); }
  double sum = voter.prior + value_of({kNoVoter, ease, topic}) +
               value_of({voter.number, Cause::Liking, topic});
  for (const Effect& effect : ability_of(voter.number, topic)) { sum += value_of(effect); }
  return accuracy_at(sum);
}

double Estimate::accuracy(Voter voter, Topic topic) const {
  return accuracy_with(Cause::Ease, voter, topic);
}

double Estimate::accuracy_in_exam(Voter voter, Topic topic) const {
  return accuracy_with(Cause::ExamEase, voter, topic);
}

Lead Estimate::lead(Voter one, Voter other, Topic topic) const {
  double size = one.prior - other.prior;
  double unknown = 0;  // the variance of the effects for which there is no evidence
  std::vector<double> factors(regression_.size());
  for (const auto& [voter, sign] : {std::pair(one.number, 1.0), std::pair(other.number, -1.0)}) {
    for (const Effect& effect : ability_of(voter, topic)) {
      const auto found = numbers_.find(effect);
      if (found == numbers_.end()) {
        unknown += std::pow(spread_of(effect.cause), 2);
        continue;
      }
      factors[found->second] = sign;
      size += sign * regression_.value(found->second);
    }
  }
  return {size, std::sqrt(unknown + regression_.variance(std::move(factors)))};
}

}  // namespace murmur::moa
