#include "answers/trust/vote.h"

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "answers/trust/estimate.h"
#include "answers/tuning.h"
#include "answers/votes/fact_form.h"
#include "answers/votes/final_answer.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// What a text says, so that texts that agree say the same: whether it is a whole text, and the
/// final answer or that text. So an open answer never equals a final one.
using Said = std::pair<bool, std::string>;

/// Reads a numeral such as "1.250" as the other answers do. Those that have only one reading decide
/// first.
void settle_decimal_signs(std::vector<std::string>& answers,
                          std::span<const std::string_view> texts, const Asked& asked) {
  std::vector<std::vector<std::string>> readings;
  std::vector<std::string> settled;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    readings.push_back(possible_numbers(texts[i], asked));
    if (readings[i].empty()) { settled.push_back(answers[i]); }
  }
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (readings[i].empty() || std::ranges::count(settled, answers[i]) > 0) { continue; }
    const auto same = std::ranges::find_first_of(settled, readings[i]);
    if (same != settled.end()) { answers[i] = *same; }
    settled.push_back(answers[i]);
  }
}

}  // namespace

std::optional<Plurality> plurality(std::span<const std::string_view> answers, const Asked& asked) {
  std::map<Said, Plurality> groups;
  const std::vector<std::string> forms = final_answers(answers, asked);
  std::size_t closed = 0;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const bool is_open = forms[i].empty();
    if (is_open && declines(answers[i])) { continue; }
    closed += is_open ? 0U : 1U;
    Said said{is_open, is_open ? folded(answers[i]) : forms[i]};
    ++groups.try_emplace(std::move(said), Plurality{i, 0}).first->second.votes;
  }
  const auto votes = [](const auto& group) { return group.second.votes; };
  const auto most = std::ranges::max_element(groups, {}, votes);
  if (most == groups.end() || most->second.votes < 2) { return std::nullopt; }
  const auto ties = std::ranges::count(groups, most->second.votes, votes);
  const bool open = most->first.first;
  if (ties > 1 || (!open && closed * 2 <= answers.size())) { return std::nullopt; }
  return most->second;
}

std::vector<std::string> final_answers(std::span<const std::string_view> texts,
                                       const Asked& asked) {
  std::vector<std::string> answers;
  for (const std::string_view text : texts) {
    answers.push_back(final_answer(text, asked).value_or(""));
  }
  settle_decimal_signs(answers, texts, asked);
  if (asked.wanted != Wanted::Fact) { return answers; }
  return with_facts_joined(std::move(answers), texts, asked);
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
    group.weight += vote_weight(ballot.accuracy, asked.wanted) *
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
      if (&proposal == answer) { chosen = proposals.size(); }
      proposals.push_back(&proposal);
      texts.push_back(complete_text(proposal));
    }
  }
  if (!chosen) { return; }
  const std::vector<std::string> answers = final_answers(texts, asked);
  for (std::size_t i = 0; i < proposals.size(); ++i) {
    const bool is_same = !answers[i].empty() && answers[i] == answers[*chosen];
    proposals[i]->agrees = i == *chosen || is_same;
  }
}

namespace {

std::optional<std::size_t> numbered(std::string_view reply, std::size_t count) {
  const std::size_t at = reply.find_first_of("0123456789");
  if (at == std::string_view::npos) { return std::nullopt; }
  const auto number = number_or<std::size_t>(reply.substr(at), 0);
  if (number < 1 || number > count) { return std::nullopt; }
  return number - 1;
}

std::optional<std::size_t> repeated(std::string_view reply, const prompt::Proposals& offered) {
  const std::string_view text = trimmed(reply);
  const auto said = final_answer(reply);
  const auto same_text = [&](const std::string& one) { return trimmed(one) == text; };
  const auto same_answer = [&](const std::string& one) { return final_answer(one) == said; };
  auto found = std::ranges::find_if(offered, same_text);
  if (found == offered.end() && said) { found = std::ranges::find_if(offered, same_answer); }
  if (found == offered.end()) { return std::nullopt; }
  return static_cast<std::size_t>(found - offered.begin());
}

}  // namespace

std::optional<std::size_t> selected_index(std::string_view reply, const prompt::Proposals& offered,
                                          prompt::SelectionMode selection_mode) {
  return selection_mode == prompt::SelectionMode::Number ? numbered(reply, offered.size())
                                                         : repeated(reply, offered);
}

}  // namespace murmur::moa
