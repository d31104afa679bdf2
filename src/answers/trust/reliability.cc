#include "answers/trust/reliability.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "answers/tuning.h"
#include "base/hash.h"
#include "base/numbers.h"

namespace murmur::moa {
namespace {

using Scores = std::map<Topic, Score>;

/// The numbers of two voters of which nothing is known.
constexpr std::size_t kNewcomer = SIZE_MAX - 1;
constexpr std::size_t kOtherNewcomer = SIZE_MAX - 2;

/// Returns an empty value for a key that the map lacks.
template <class Key, class Value>
const Value& value_for(const std::map<Key, Value>& values, const Key& key) {
  static const Value kNone{};
  const auto found = values.find(key);
  return found == values.end() ? kNone : found->second;
}

Score total_of(const Scores& scores) {
  Score total;
  for (const auto& [topic, score] : scores) { total += score; }
  return total;
}

/// Returns how much of the exam's first round is done, from 0 to 1.
double first_round_done(const Scores& exam) {
  constexpr double kFirstRound = kTuning.exam.round * kWantedCount;
  return std::min(1.0, total_of(exam).answers / kFirstRound);
}

/// Returns by how many standard deviations one member's whole exam is behind another's.
double shortfall(const Scores& exam, const Scores& reference) {
  double missing = 0;
  double variance = 0;
  for (const auto& [topic, own] : exam) {
    const Score other = value_for(reference, topic);
    if (own.answers == 0 || other.answers == 0) { continue; }
    const double answers = own.answers;
    const double share = (own.right + other.right + 0.5) / (answers + other.answers + 1);
    missing += (answers * other.right / other.answers) - own.right;
    variance += answers * share * (1 - share) * (1 + (answers / other.answers));
  }
  return variance > 0 ? missing / std::sqrt(variance) : 0;
}

/// Adds an opinion, unless it has no answer or its voter has voted already.
void add_vote(Comparison& votes, std::size_t voter, const Opinion& opinion) {
  if (opinion.answer.empty() || std::ranges::count(votes, voter, &Vote::voter) > 0) { return; }
  // The answer is the number that Reliability::add() gave to it.
  votes.push_back({voter, number_or<std::size_t>(opinion.answer, 0)});
}

}  // namespace

// --- Evidence

void Reliability::record(Topic topic, std::vector<Opinion> opinions) {
  if (add(topic, std::move(opinions))) { learn(); }
}

/// Returns whether the question was worth keeping.
bool Reliability::add(Topic topic, Question question) {
  const bool models_differ = std::ranges::any_of(question, [&](const Opinion& opinion) {
    return opinion.source.model != question.front().source.model;
  });
  if (topic.kind == Wanted::Anything || !models_differ) { return false; }
  std::map<std::string, std::size_t> numbers;
  for (Opinion& opinion : question) {
    if (opinion.answer.empty()) { continue; }
    opinion.answer =
        std::to_string(numbers.try_emplace(opinion.answer, numbers.size()).first->second);
  }
  auto& questions = questions_[topic];
  questions.push_back(std::move(question));
  if (questions.size() > kQuestionsMax) { questions.pop_front(); }
  ++recorded_;
  return true;
}

Reliability::Results& Reliability::results_of(const Source& source) {
  if (results_.size() >= kSourcesMax && !results_.contains(source)) {
    results_.erase(std::ranges::min_element(results_, {}, [](const auto& it) {
      return total_of(it.second.exam).answers + total_of(it.second.verdicts).answers;
    }));
  }
  ++recorded_;
  return results_[source];
}

void Reliability::record_exam(const Source& source, Topic topic, bool is_right, bool ends_round) {
  Results& results = results_of(source);
  results.open_round[topic] += {is_right ? 1U : 0U, 1};
  if (!ends_round) { return; }
  results.exam[topic] += results.open_round.extract(topic).mapped();
  learn();
}

void Reliability::record_answer(const Source& source, Topic topic) {
  const Results& results = value_for(results_, source);
  const Score verdicts = value_for(results.verdicts, topic);
  const std::uint32_t needed =
      (verdicts.answers - verdicts.right) * kTuning.learning.answers_to_forgive;
  if (value_for(results.since_wrong, topic).answers >= needed) { return; }
  results_of(source).since_wrong[topic] += {0, 1};
  learn();
}

void Reliability::record_verdict(const Source& source, Topic topic, std::optional<bool> before,
                                 std::optional<bool> now) {
  Score& score = results_of(source).verdicts[topic];
  // The earlier verdict is missing if the member was forgotten in between.
  if (before && (*before ? score.right : score.answers - score.right) > 0) {
    score.right -= *before ? 1U : 0U;
    --score.answers;
  }
  if (now) { score += {*now ? 1U : 0U, 1}; }
  learn();
}

// --- The estimate

void Reliability::learn() {
  find_impostors();
  numbers_.clear();
  voters_.clear();
  counts_.clear();
  for (const auto& [source, results] : results_) {
    const std::size_t number = enrol(source);
    Testimony& voter = voters_[number];
    // Members get mostly the same questions, so a second one with this model adds little.
    for (const auto& [topic, score] : results.exam) {
      if (score.answers > voter.exam[topic].answers) { voter.exam[topic] = score; }
    }
    for (const auto& [topic, score] : results.verdicts) {
      const std::uint32_t forgiven =
          value_for(results.since_wrong, topic).answers / kTuning.learning.answers_to_forgive;
      voter.verdicts[topic] +=
          {score.right, score.answers - std::min(forgiven, score.answers - score.right)};
      counts_[number][topic].verdicts += score;
    }
  }
  const Estimate::Comparisons comparisons = enrol_compared();
  discount_sizes();
  estimate_ = Estimate(voters_, comparisons);
}

void Reliability::find_impostors() {
  impostors_.clear();
  for (const auto& [source, results] : results_) {
    for (const auto& [other, its] : results_) {
      if (other.model == source.model &&
          shortfall(results.exam, its.exam) > kTuning.exam.impostor_deviations) {
        impostors_.insert(source);
      }
    }
  }
}

/// Returns the number of a member's voter, which it adds if necessary.
std::size_t Reliability::enrol(const Source& source) {
  const auto [found, is_new] = numbers_.try_emplace(key_of(source), numbers_.size());
  if (is_new) {
    voters_.push_back({log_odds(expected_accuracy(source.parameters))});
    counts_.emplace_back();
  }
  return found->second;
}

Estimate::Comparisons Reliability::enrol_compared() {
  Estimate::Comparisons comparisons;
  std::vector<std::size_t> asked;
  for (const auto& [topic, questions] : questions_) {
    for (const Question& question : questions) {
      Comparison votes;
      asked.clear();
      for (const Opinion& opinion : question) {
        const std::size_t voter = enrol(opinion.source);
        if (std::ranges::count(asked, voter) == 0) { ++counts_[voter][topic].asked; }
        asked.push_back(voter);
        add_vote(votes, voter, opinion);
      }
      if (votes.size() < 2) { continue; }  // a single answer says nothing
      for (const Vote& vote : votes) { ++counts_[vote.voter][topic].checked; }
      comparisons[topic].push_back(std::move(votes));
    }
  }
  return comparisons;
}

/// A size is only a claim. During the first round of its exam, a voter's prior moves to the mean of
/// all examined voters. So among models that fail the exam, one that claims more has no advantage.
void Reliability::discount_sizes() {
  double sum = 0;
  double weights = 0;
  for (const Testimony& voter : voters_) {
    sum += first_round_done(voter.exam) * voter.prior;
    weights += first_round_done(voter.exam);
  }
  if (weights == 0) { return; }
  for (Testimony& voter : voters_) {
    voter.prior = std::lerp(voter.prior, sum / weights, first_round_done(voter.exam));
  }
}

/// Returns the same value for all members that share an estimate.
Source Reliability::key_of(const Source& source) const {
  if (!impostors_.contains(source)) { return {{}, source.model}; }
  return {"impostor " + source.node, source.model};
}

Estimate::Voter Reliability::voter_of(const Source& source, std::size_t if_new) const {
  const auto found = numbers_.find(key_of(source));
  if (found == numbers_.end()) { return {if_new, log_odds(expected_accuracy(source.parameters))}; }
  return {found->second, voters_[found->second].prior};
}

// --- Questions

Skills Reliability::of(const Source& source, const Source& own, document::Script script) const {
  const Estimate::Voter voter = voter_of(source, kNewcomer);
  Skills skills;
  for (const Wanted kind : kKinds) {
    const Topic topic{kind, script};
    Skill& skill = skills[kind];
    skill.accuracy = estimate_.accuracy(voter, topic);
    add_caution(source, own, topic, skill);
    skill.gains_by_thinking = gains_by_thinking(source, kind);
    if (voter.number == kNewcomer) { continue; }
    const Counts counts = value_for(counts_[voter.number], topic);
    skill.asked = counts.asked;
    skill.checked = counts.checked;
    skill.exam = value_for(voters_[voter.number].exam, topic);
    skill.verdicts = counts.verdicts;
  }
  return skills;
}

void Reliability::add_caution(const Source& source, const Source& own, Topic topic,
                              Skill& skill) const {
  const Tuning::Learning& learning = kTuning.learning;
  const std::optional<Lead> over_own = lead(source, own, topic);
  if (!over_own) { return; }
  // Otherwise any model would win at home in a script that is not examined yet.
  const double doubt =
      std::min(over_own->doubt, lead(source, own, {topic.kind}).value_or(*over_own).doubt);
  // If this node's model may have any size, another one needs more than a somewhat large one.
  const bool sizes_compare =
      own.parameters > 0 || source.parameters == 0 || claim_of(own) != Claim::Open;
  skill.caution = learning.caution_deviations * doubt;
  if (sizes_compare) { skill.caution = std::min(skill.caution, learning.caution_max); }
  if (first_round_done(testimony_of(source).exam) == 1 &&
      first_round_done(testimony_of(own).exam) == 1) {
    skill.caution = 0;
  }
}

/// Returns whether the exam or the user speaks against what a member's size or rank promises.
bool Reliability::is_discredited(const Source& source, Topic topic) const {
  const Score verdicts = value_for(testimony_of(source).verdicts, topic);
  return impostors_.contains(source) || fails_for_its_size(source) ||
         verdicts.right < verdicts.answers;
}

bool Reliability::rank_decides(const Source& better, const Source& worse, Topic topic) const {
  if (is_discredited(better, topic)) { return false; }
  const std::optional<Lead> upset = lead(worse, better, topic);
  return upset && (claim_of(better) == Claim::Open || claim_of(worse) == Claim::Open ||
                   upset->size < kTuning.learning.ranked_deviations * upset->doubt);
}

bool Reliability::gains_by_thinking(const Source& source, Wanted kind) const {
  const Source thinking = while_thinking(source);
  if (value_for(testimony_of(thinking).exam, {kind}).answers < kTuning.exam.thinking_questions) {
    return false;
  }
  const Lead gain = lead(thinking, source, {kind}).value_or(Lead{});
  return gain.size > kTuning.exam.thinking_deviations * gain.doubt;
}

const Testimony& Reliability::testimony_of(const Source& source) const {
  static const Testimony kNone;
  const auto found = numbers_.find(key_of(source));
  return found == numbers_.end() ? kNone : voters_[found->second];
}

double Reliability::accuracy_in_exam(const Source& source, Topic topic) const {
  return estimate_.accuracy_in_exam(voter_of(source, kNewcomer), topic);
}

std::optional<Lead> Reliability::lead(const Source& one, const Source& other, Topic topic) const {
  if (key_of(one) == key_of(other)) { return std::nullopt; }
  return estimate_.lead(voter_of(one, kNewcomer), voter_of(other, kOtherNewcomer), topic);
}

Claim Reliability::claim_of(const Source& source) const {
  if (impostors_.contains(source)) { return Claim::Refuted; }
  if (first_round_done(value_for(results_, source).exam) < 1) { return Claim::Open; }
  const bool promises_much = expected_accuracy(source.parameters) > 0.5;
  return promises_much && fails_for_its_size(source) ? Claim::Refuted : Claim::Upheld;
}

bool Reliability::fails_for_its_size(const Source& source) const {
  const Scores& exam = value_for(results_, source).exam;
  if (first_round_done(exam) < 1) { return false; }
  // Only English counts: a large model need not know every language.
  Score english;
  for (const Wanted kind : kKinds) { english += value_for(exam, {kind}); }
  const double promised = expected_accuracy(source.parameters);
  return english.right < kTuning.exam.promise_kept * promised * english.answers;
}

bool Reliability::size_decides(const Source& larger, const Source& smaller, Topic topic) const {
  const double least = kTuning.learning.clearly_larger * static_cast<double>(smaller.parameters);
  if (least == 0 || static_cast<double>(larger.parameters) < least) { return false; }
  if (is_discredited(larger, topic)) { return false; }
  if (!numbers_.contains(key_of(larger)) || !numbers_.contains(key_of(smaller))) { return true; }
  const bool is_exam_over = std::ranges::all_of(std::array{&larger, &smaller}, [&](auto* source) {
    return value_for(testimony_of(*source).exam, topic).answers >= kTuning.exam.questions_max;
  });
  const std::optional<Lead> upset = lead(smaller, larger, topic);
  return !is_exam_over && upset && upset->size < kTuning.exam.clear_deviations * upset->doubt;
}

Score Reliability::exam_of(const Source& source, Topic topic) const {
  const Results& results = value_for(results_, source);
  Score score = value_for(results.exam, topic);
  return score += value_for(results.open_round, topic);
}

std::string Reliability::call_marks(const Source& source) const {
  return value_for(results_, source).call_marks;
}

std::set<document::Script> Reliability::scripts_examined() const {
  std::set<document::Script> scripts;
  for (const auto& [source, results] : results_) {
    for (const auto& [topic, score] : results.exam) { scripts.insert(topic.script); }
  }
  return scripts;
}

std::vector<Opinion> RepeatFilter::apply(const Asked& asked, std::vector<Opinion> opinions) {
  if (opinions.size() < 2) { return opinions; }
  std::set<std::string> members;
  for (const auto& [source, answer] : opinions) {
    members.insert(source.node + '\t' + source.model);
  }
  TraceHash hash;
  hash.add(asked.words);
  for (const std::string& member : members) { hash.add(member); }
  if (std::ranges::count(questions_, hash.value()) > 0) {
    for (Opinion& opinion : opinions) { opinion.answer.clear(); }
  } else {
    questions_.push_back(hash.value());
    if (questions_.size() > Reliability::kQuestionsMax) { questions_.pop_front(); }
  }
  return opinions;
}

}  // namespace murmur::moa
