#include "moa/trust/reliability.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>
#include <utility>

#include "moa/trust/dawid_skene.h"
#include "moa/tuning.h"

namespace murmur::moa {
namespace {

/// The first field of each line of to_text().
constexpr std::string_view kFormatVersion = "2";

std::string_view name_of(Wanted kind) {
  switch (kind) {
    case Wanted::Anything: return "open";
    case Wanted::Fact: return "fact";
    case Wanted::Number: return "number";
    case Wanted::Option: return "option";
  }
  return "open";
}

/// Removes the text up to the next separator, and returns it.
std::string_view next_part(std::string_view& text, char separator) {
  const std::size_t end = std::min(text.find(separator), text.size());
  const std::string_view part = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return part;
}

/// Returns the number that Reliability::add() gave to an answer.
std::size_t answer_number(std::string_view text) {
  std::size_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Adds an opinion, unless it has no answer or its voter has voted already.
void add_vote(Comparison& votes, std::size_t voter, const Opinion& opinion) {
  if (opinion.answer.empty() || std::ranges::count(votes, voter, &Vote::voter) > 0) { return; }
  votes.push_back({voter, answer_number(opinion.answer)});
}

/// Returns whether a peer's text can be a field of to_text().
bool is_one_field(std::string_view text) {
  return text.find_first_of("\t\n") == std::string_view::npos;
}

}  // namespace

double vote_weight(double accuracy, Wanted kind) {
  return std::max(0.0, std::log(wrong_answers(kind)) + log_odds(accuracy));
}

double wrong_answers(Wanted kind) { return kind == Wanted::Option ? 3 : 10; }

double expected_accuracy(std::uint64_t parameters) {
  if (parameters == 0) { return kTuning.learning.unknown_accuracy; }
  const double tenfolds = std::log10(static_cast<double>(parameters) / 1e9);
  return std::clamp(shifted(kTuning.learning.accuracy_at_one_billion,
                            kTuning.learning.log_odds_per_tenfold * tenfolds),
                    0.1, 0.9);
}

std::uint64_t parameters_in(std::string_view model_name) {
  constexpr std::string_view kSeparators = "-_:/ ";
  while (!model_name.empty()) {
    const std::size_t end = std::min(model_name.find_first_of(kSeparators), model_name.size());
    std::string_view word = model_name.substr(0, end);
    model_name.remove_prefix(std::min(end + 1, model_name.size()));
    if (word.ends_with(".gguf")) { word.remove_suffix(5); }
    double number = 0;
    const auto read = std::from_chars(word.data(), word.data() + word.size(), number);
    if (read.ec != std::errc() || read.ptr + 1 != word.data() + word.size()) { continue; }
    const char unit = *read.ptr;
    if (number <= 0 || number > 1e4) { continue; }
    if (unit == 'b' || unit == 'B') { return static_cast<std::uint64_t>(number * 1e9); }
    if (unit == 'm' || unit == 'M') { return static_cast<std::uint64_t>(number * 1e6); }
  }
  return 0;
}

void Reliability::record(Wanted kind, std::vector<Opinion> opinions) {
  if (add(kind, std::move(opinions))) { learn(); }
}

/// Returns whether the question was worth keeping.
bool Reliability::add(Wanted kind, Question question) {
  const bool models_differ = std::ranges::any_of(question, [&](const Opinion& opinion) {
    return opinion.source.model != question.front().source.model;
  });
  if (kind == Wanted::Anything || !models_differ) { return false; }
  std::map<std::string, std::size_t> numbers;
  for (Opinion& opinion : question) {
    if (opinion.answer.empty()) { continue; }
    opinion.answer =
        std::to_string(numbers.try_emplace(opinion.answer, numbers.size()).first->second);
  }
  auto& questions = kinds_[static_cast<std::size_t>(kind)].questions;
  questions.push_back(std::move(question));
  if (questions.size() > kQuestionsMax) { questions.pop_front(); }
  ++recorded_;
  return true;
}

std::string Reliability::to_text() const {
  std::string text;
  for (const Wanted kind : kClosedKinds) {
    for (const Question& question : kinds_[static_cast<std::size_t>(kind)].questions) {
      text.append(kFormatVersion).append("\t").append(name_of(kind));
      for (const auto& [source, answer] : question) {
        if (!is_one_field(source.node) || !is_one_field(source.model)) { continue; }
        text += '\t' + source.node + '\t' + source.model + '\t' +
                std::to_string(source.parameters) + '\t' + answer;
      }
      text += '\n';
    }
  }
  return text;
}

Reliability Reliability::from_text(std::string_view text) {
  Reliability reliability;
  while (!text.empty()) {
    std::string_view line = next_part(text, '\n');
    if (next_part(line, '\t') != kFormatVersion) { continue; }
    const auto kind = std::ranges::find(kClosedKinds, next_part(line, '\t'), name_of);
    Question question;
    bool valid = kind != kClosedKinds.end();
    while (valid && !line.empty()) {
      auto& [source, answer] = question.emplace_back();
      source.node = next_part(line, '\t');
      source.model = next_part(line, '\t');
      const std::string_view size = next_part(line, '\t');
      valid = std::from_chars(size.data(), size.data() + size.size(), source.parameters).ec ==
              std::errc();
      answer = next_part(line, '\t');
    }
    if (valid) { reliability.add(*kind, std::move(question)); }
  }
  reliability.learn();
  return reliability;
}

void Reliability::learn() {
  judge_members();
  for (const Wanted kind : kClosedKinds) { estimate_skills(kind); }
}

void Reliability::judge_members() {
  std::map<Source, std::size_t> numbers;
  std::vector<Witness> witnesses;
  std::vector<Comparison> comparisons;
  for (const Wanted kind : kUnguessableKinds) {
    for (const Question& question : kinds_[static_cast<std::size_t>(kind)].questions) {
      Comparison& votes = comparisons.emplace_back();
      for (const Opinion& opinion : question) {
        const auto [found, is_new] = numbers.try_emplace(opinion.source, numbers.size());
        if (is_new) {
          witnesses.push_back(
              {opinion.source.model, opinion.source.node.empty(), opinion.source.parameters});
        }
        add_vote(votes, found->second, opinion);
      }
    }
  }
  const std::vector<Credibility> verdicts = judge_credibility(comparisons, witnesses);
  credibility_.clear();
  for (const auto& [source, number] : numbers) { credibility_.emplace(source, verdicts[number]); }
}

void Reliability::estimate_skills(Wanted kind) {
  Kind& learned = kinds_[static_cast<std::size_t>(kind)];
  std::map<Source, std::size_t> numbers;  // by voter_for()
  std::vector<Voter> voters;
  std::vector<Skill> skills;
  std::vector<Comparison> comparisons;
  for (const Question& question : learned.questions) {
    Comparison votes;
    std::set<std::size_t> asked;
    for (const Opinion& opinion : question) {
      const auto [found, is_new] = numbers.try_emplace(voter_for(opinion.source), numbers.size());
      if (is_new) {
        voters.push_back({prior_for(opinion.source), is_believed(credibility_of(opinion.source))});
        skills.emplace_back();
      }
      asked.insert(found->second);
      if (!repeats_relative(opinion, question)) { add_vote(votes, found->second, opinion); }
    }
    for (const std::size_t voter : asked) { ++skills[voter].asked; }
    if (votes.size() < 2) { continue; }  // a single answer says nothing
    for (const Vote& vote : votes) { ++skills[vote.voter].checked; }
    comparisons.push_back(std::move(votes));
  }
  const AccuracyEstimate estimate = estimate_accuracies(comparisons, voters, wrong_answers(kind));
  learned.ease = estimate.ease;
  learned.skills.clear();
  for (const auto& [voter, number] : numbers) {
    skills[number].accuracy = estimate.accuracies[number];
    learned.skills.emplace(voter, skills[number]);
  }
}

/// Models of exactly the same size are usually quantisations or fine-tunes of one model, and share
/// its mistakes. Beside a much larger model, only the first of them counts. Otherwise their
/// agreement would make the larger one look unreliable.
bool Reliability::repeats_relative(const Opinion& opinion, const Question& question) const {
  const std::uint64_t size = opinion.source.parameters;
  const Opinion* first = nullptr;
  bool has_larger = false;
  for (const Opinion& other : question) {
    const bool is_larger = other.source.parameters / 2 >= size;
    if (other.answer.empty() || !is_believed(credibility_of(other.source))) { continue; }
    if (first == nullptr && other.source.parameters == size) { first = &other; }
    has_larger = has_larger || is_larger;
  }
  return size > 0 && has_larger && first != nullptr && first != &opinion;
}

Credibility Reliability::credibility_of(const Source& source) const {
  if (source.node.empty()) { return Credibility::Confirmed; }
  const auto found = credibility_.find(source);
  return found == credibility_.end() ? Credibility::Unproven : found->second;
}

/// Returns the same value for all members that share an estimate.
Source Reliability::voter_for(const Source& source) const {
  return is_believed(credibility_of(source)) ? Source{{}, source.model} : source;
}

double Reliability::prior_for(const Source& source) const {
  return is_believed(credibility_of(source)) ? expected_accuracy(source.parameters) : kAccuracyMin;
}

Skills Reliability::of(const Source& source) const {
  const Source voter = voter_for(source);
  const double prior = prior_for(source);
  const bool believed = is_believed(credibility_of(source));
  Skills skills;
  double surplus = 0;  // over the prior, in log-odds
  double weights = 0;
  for (const Wanted kind : kClosedKinds) {
    const Kind& learned = kinds_[static_cast<std::size_t>(kind)];
    const double expected = shifted(prior, believed ? learned.ease : 0);
    const auto found = learned.skills.find(voter);
    skills[kind] = found == learned.skills.end() ? Skill{expected} : found->second;
    const double weight = skills[kind].checked + kTuning.learning.prior_answers;
    surplus += (log_odds(skills[kind].accuracy) - log_odds(expected)) * weight;
    weights += weight;
    skills[Wanted::Anything].checked += skills[kind].checked;
  }
  skills[Wanted::Anything].accuracy = believed ? shifted(prior, surplus / weights) : prior;
  return skills;
}

}  // namespace murmur::moa
