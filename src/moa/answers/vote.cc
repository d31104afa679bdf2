#include "moa/answers/vote.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/trim.h"
#include "moa/trust/skill.h"
#include "moa/tuning.h"

namespace murmur::moa {
namespace {

/// What a text says, so that texts that agree say the same: whether it is a whole text, and the
/// final answer or that text. So an open answer never equals a final one.
using Said = std::pair<bool, std::string>;

/// Returns nothing for a text that declines to answer.
std::optional<Said> said_by(std::string_view text, const Asked& asked) {
  if (auto form = final_answer(text, asked)) { return Said{false, *std::move(form)}; }
  if (declines(text)) { return std::nullopt; }
  return Said{true, folded(text)};
}

std::set<std::string_view> words_in(std::string_view text) {
  std::set<std::string_view> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    words.insert(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

/// Returns whether a fact is another one with fewer words, as "marple" is "miss marple".
bool is_part_of(std::string_view fact, std::string_view longer) {
  const auto words = words_in(fact);
  const auto all = words_in(longer);
  if (words.empty() || !std::ranges::includes(all, words)) { return false; }
  return std::ranges::none_of(std::array{"no", "not", "never"}, [&](std::string_view denial) {
    return all.contains(denial) && !words.contains(denial);
  });
}

/// Returns whether the longer forms of a fact mean the same. Those of "korea" may not: "north
/// korea" and "south korea".
bool is_unambiguous(std::string_view fact, const std::vector<std::string>& shorter_first) {
  std::string_view longest = fact;
  for (const std::string& longer : shorter_first) {
    if (!is_part_of(fact, longer)) { continue; }
    if (!is_part_of(longest, longer)) { return false; }
    longest = longer;
  }
  return true;
}

/// Returns the only one of these facts that the first sentence of a text contains, or an empty
/// text.
std::string fact_given_by(std::string_view text, std::set<std::string> facts) {
  std::erase_if(facts, [&](const std::string& fact) {
    return fact.empty() || !first_sentence_gives(text, fact);
  });
  return facts.size() == 1 ? *facts.begin() : "";
}

}  // namespace

std::optional<Plurality> plurality(std::span<const std::string_view> answers, const Asked& asked) {
  std::map<Said, Plurality> groups;
  std::size_t final_answers = 0;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    auto said = said_by(answers[i], asked);
    if (!said) { continue; }
    final_answers += said->first ? 0U : 1U;
    ++groups.try_emplace(*std::move(said), Plurality{i, 0}).first->second.votes;
  }
  const auto fewer = [](const auto& a, const auto& b) { return a.second.votes < b.second.votes; };
  const auto most = std::max_element(groups.begin(), groups.end(), fewer);
  if (most == groups.end() || most->second.votes < 2) { return std::nullopt; }
  const auto ties = std::count_if(groups.begin(), groups.end(), [&](const auto& group) {
    return group.second.votes == most->second.votes;
  });
  const bool open = most->first.first;
  if (ties > 1 || (!open && final_answers * 2 <= answers.size())) { return std::nullopt; }
  return most->second;
}

std::vector<std::string> final_answers(std::span<const std::string_view> texts,
                                       const Asked& asked) {
  std::vector<std::string> answers;
  for (const std::string_view text : texts) {
    answers.push_back(final_answer(text, asked).value_or(""));
  }
  if (asked.wanted != Wanted::Fact) { return answers; }
  std::vector<std::string> shorter_first = answers;
  std::ranges::stable_sort(shorter_first, {}, [](const auto& one) { return words_in(one).size(); });
  for (std::string& answer : answers) {
    const auto within = std::ranges::find_if(shorter_first, [&](const std::string& other) {
      return is_part_of(other, answer) && is_unambiguous(other, shorter_first);
    });
    if (within != shorter_first.end()) { answer = *within; }
  }
  const std::set<std::string> facts(answers.begin(), answers.end());
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (answers[i].empty()) { answers[i] = fact_given_by(texts[i], facts); }
  }
  return answers;
}

std::optional<Verdict> weighted_vote(std::span<const Ballot> ballots, const Asked& asked) {
  struct Group {
    std::size_t rank;  // of its most reliable member
    std::size_t votes = 0;
    double weight = 0;
    std::set<std::string_view> models = {};
  };
  std::vector<std::size_t> order(ballots.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, std::greater<>(),
                           [&](std::size_t i) { return ballots[i].accuracy; });
  std::vector<std::string_view> texts;
  for (const Ballot& ballot : ballots) { texts.push_back(ballot.text); }
  const std::vector<std::string> answers = final_answers(texts, asked);
  std::map<Said, Group> groups;
  for (std::size_t rank = 0; rank < order.size(); ++rank) {
    const Ballot& ballot = ballots[order[rank]];
    const std::string& answer = answers[order[rank]];
    if (trimmed(ballot.text).empty()) { continue; }
    Said said = answer.empty() ? Said{true, folded(ballot.text)} : Said{false, answer};
    // Each refusal is a group of its own: two members that do not know the answer are no evidence
    // against one that does.
    if (answer.empty() && declines(ballot.text)) {
      said.second = "refusal " + std::to_string(rank);
    }
    Group& group = groups.try_emplace(std::move(said), Group{rank}).first->second;
    const bool is_new = group.models.insert(ballot.model).second;
    group.weight += vote_weight(ballot.accuracy, ballots[order.front()].accuracy, asked.wanted) *
                    (is_new ? 1 : kTuning.learning.same_model_weight);
    ++group.votes;
  }
  const Group* best = nullptr;
  double second = 0;
  for (const auto& [said, group] : groups) {
    const bool wins = best == nullptr || group.weight > best->weight ||
                      (group.weight == best->weight && group.rank < best->rank);
    if (best != nullptr) { second = std::max(second, wins ? best->weight : group.weight); }
    if (wins) { best = &group; }
  }
  if (best == nullptr) { return std::nullopt; }
  return Verdict{order[best->rank], best->votes, best->weight - second};
}

void mark_agreement(RunTrace& trace, const Asked& asked, const ProposalTrace* answer) {
  std::vector<ProposalTrace*> proposals;
  std::vector<std::string_view> texts;
  std::optional<std::size_t> chosen;
  for (LayerTrace& layer : trace.layers) {
    for (ProposalTrace& proposal : layer.proposals) {
      const bool is_complete = proposal.outcome == ProposalOutcome::Done;
      if (&proposal == answer) { chosen = proposals.size(); }
      proposals.push_back(&proposal);
      texts.push_back(is_complete ? std::string_view(proposal.text) : std::string_view());
    }
  }
  if (!chosen) { return; }
  const std::vector<std::string> answers = final_answers(texts, asked);
  for (std::size_t i = 0; i < proposals.size(); ++i) {
    const bool is_same = !answers[i].empty() && answers[i] == answers[*chosen];
    proposals[i]->agrees = i == *chosen || is_same;
  }
}

}  // namespace murmur::moa
