#include "lab/eval/baselines.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <string>
#include <string_view>

#include "answers/trust/vote.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::eval {
namespace {

/// Returns the mean over the rounds of `score(question, round)` for each question.
template <class Score>
Scores over_rounds(const Recording& recording, std::size_t rounds, Score score) {
  Scores scores;
  for (const RecordedQuestion& question : recording.questions) {
    double sum = 0;
    for (std::size_t round = 0; round < rounds; ++round) { sum += score(question, round); }
    scores.push_back(sum / static_cast<double>(rounds));
  }
  return scores;
}

/// Returns the share of right texts among those that agree with most others.
double score_of_vote(const std::vector<std::string_view>& texts, const RecordedQuestion& question) {
  const moa::Asked asked = moa::asked_by(question.question.prompt);
  const std::vector<std::string> answers = moa::final_answers(texts, asked);
  std::map<std::string, std::vector<std::string_view>> groups;
  std::size_t most = 0;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (trimmed(texts[i]).empty()) { continue; }
    auto& group = groups[answers[i].empty() ? "open: " + folded(texts[i]) : answers[i]];
    group.push_back(texts[i]);
    most = std::max(most, group.size());
  }
  double right = 0;
  double all = 0;
  for (const auto& [answer, group] : groups) {
    if (group.size() < most) { continue; }
    for (const std::string_view text : group) {
      right += is_right(text, question) ? 1 : 0;
      ++all;
    }
  }
  return all == 0 ? 0 : right / all;
}

}  // namespace

Scores scores_alone(const Recording& recording, std::size_t model, std::size_t rounds) {
  return over_rounds(recording, rounds, [&](const RecordedQuestion& question, std::size_t round) {
    return is_right(question.answers[model].at(round).text, question) ? 1.0 : 0.0;
  });
}

Scores any_right(const Recording& recording, std::size_t rounds) {
  return over_rounds(recording, rounds, [](const RecordedQuestion& question, std::size_t round) {
    const bool any = std::ranges::any_of(question.answers, [&](const auto& answers) {
      return is_right(answers.at(round).text, question);
    });
    return any ? 1.0 : 0.0;
  });
}

Scores plain_vote(const Recording& recording, std::size_t rounds) {
  return over_rounds(recording, rounds, [](const RecordedQuestion& question, std::size_t round) {
    std::vector<std::string_view> texts;
    for (const auto& answers : question.answers) { texts.push_back(answers.at(round).text); }
    return score_of_vote(texts, question);
  });
}

std::optional<Scores> asked_as_often(const Recording& recording, std::size_t model,
                                     std::span<const std::uint32_t> times) {
  MURMUR_ASSERT(times.size() == recording.questions.size());
  Scores scores;
  for (std::size_t i = 0; i < times.size(); ++i) {
    const RecordedQuestion& question = recording.questions[i];
    const auto& answers = question.answers[model];
    if (times[i] == 0 || times[i] > answers.size()) { return std::nullopt; }
    std::vector<std::string_view> texts;
    for (std::size_t n = 0; n < times[i]; ++n) { texts.push_back(answers[n].text); }
    scores.push_back(score_of_vote(texts, question));
  }
  return scores;
}

std::size_t best_of(const std::vector<Scores>& members) {
  const auto sum = [](const Scores& scores) {
    return std::accumulate(scores.begin(), scores.end(), 0.0);
  };
  return static_cast<std::size_t>(std::ranges::max_element(members, {}, sum) - members.begin());
}

}  // namespace murmur::eval
