#include "answers/trust/estimate.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "answers/tuning.h"
#include "base/numbers.h"

namespace murmur::moa {

Regression::Regression(std::vector<double> spreads)
    : spreads_(std::move(spreads)),
      values_(spreads_.size()),
      begins_(spreads_.size()) {}

double Regression::log_odds_of(const Row& row) const {
  double sum = row.offset;
  for (const std::size_t effect : row.effects) { sum += values_[effect]; }
  return sum;
}

double Regression::improve(std::span<const Row> rows) {
  constexpr double kStepMax = 1;  // far from the fit the curve is flat, and a step overshoots
  std::vector<double> step(size());
  lower_.assign(size() * size(), 0);
  for (std::size_t i = 0; i < size(); ++i) {
    at(i, i) = 1 / (spreads_[i] * spreads_[i]);
    step[i] = -values_[i] * at(i, i);
    begins_[i] = i;
  }
  for (const Row& row : rows) {
    const double p = 1 / (1 + std::exp(-log_odds_of(row)));
    for (const std::size_t i : row.effects) {
      step[i] += row.right - (row.answers * p);
      for (const std::size_t j : row.effects) {
        if (j <= i) { at(i, j) += row.answers * p * (1 - p); }
        begins_[i] = std::min(begins_[i], j);
      }
    }
  }
  factorise();
  solve_lower(step);
  solve_upper(step);
  double longest = 0;
  for (const double each : step) { longest = std::max(longest, std::abs(each)); }
  const double share = kStepMax / std::max(longest, kStepMax);
  for (std::size_t i = 0; i < size(); ++i) { values_[i] += share * step[i]; }
  return longest;
}

double Regression::variance(std::vector<double> factors) const {
  solve_lower(factors);
  return std::inner_product(factors.begin(), factors.end(), factors.begin(), 0.0);
}

void Regression::factorise() {
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t j = begins_[i]; j <= i; ++j) {
      double rest = at(i, j);
      for (std::size_t k = std::max(begins_[i], begins_[j]); k < j; ++k) {
        rest -= at(i, k) * at(j, k);
      }
      at(i, j) = i == j ? std::sqrt(rest) : rest / at(j, j);
    }
  }
}

void Regression::solve_lower(std::vector<double>& vector) const {
  for (std::size_t i = 0; i < size(); ++i) {
    for (std::size_t j = begins_[i]; j < i; ++j) { vector[i] -= at(i, j) * vector[j]; }
    vector[i] /= at(i, i);
  }
}

void Regression::solve_upper(std::vector<double>& vector) const {
  for (std::size_t i = size(); i-- > 0;) {
    vector[i] /= at(i, i);
    for (std::size_t j = begins_[i]; j < i; ++j) { vector[j] -= at(i, j) * vector[i]; }
  }
}

double Skill::expected() const {
  return deference == 0 ? accuracy : accuracy_at(log_odds(accuracy) - deference);
}

double Skill::proven() const {
  return caution == 0 ? expected() : accuracy_at(log_odds(expected()) - caution);
}

double log_odds(double p) { return std::log(p / (1 - p)); }

double accuracy_at(double log_odds) {
  constexpr double kAccuracyMin = 0.02;
  return std::clamp(1 / (1 + std::exp(-log_odds)), kAccuracyMin, 1 - kAccuracyMin);
}

double wrong_answers(Wanted kind) { return kind == Wanted::Option ? 3 : 10; }

double vote_weight(double accuracy, Wanted kind) {
  return accuracy * (wrong_answers(kind) + 1) > 1 ? accuracy / (1 - accuracy) : 0;
}

double expected_accuracy(std::uint64_t parameters) {
  const double tenfolds = parameters == 0 ? 0 : std::log10(static_cast<double>(parameters) / 1e9);
  return std::clamp(accuracy_at(log_odds(kTuning.learning.accuracy_at_one_billion) +
                                (kTuning.learning.log_odds_per_tenfold * tenfolds)),
                    0.1, 0.9);
}

std::uint64_t parameters_in(std::string_view model_name) {
  constexpr std::string_view kSeparators = "-_:/ ";
  while (!model_name.empty()) {
    const std::size_t end = std::min(model_name.find_first_of(kSeparators), model_name.size());
    std::string_view word = model_name.substr(0, end);
    model_name.remove_prefix(std::min(end + 1, model_name.size()));
    if (word.ends_with(".gguf")) { word.remove_suffix(5); }
    const double number = take_leading<double>(word).value_or(0);
    if (word.size() != 1) { continue; }
    const char unit = word.front();
    if (number <= 0 || number > 1e4) { continue; }
    if (unit == 'b' || unit == 'B') { return static_cast<std::uint64_t>(number * 1e9); }
    if (unit == 'm' || unit == 'M') { return static_cast<std::uint64_t>(number * 1e6); }
  }
  return 0;
}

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
  std::vector<Effect> effects{{voter, Cause::General}, {voter, Cause::Kind, {.kind = topic.kind}}};
  if (topic.script != document::Script::Latin) {
    effects.push_back({voter, Cause::Script, {.script = topic.script}});
  }
  return effects;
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
