#include "answers/trust/panel.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <limits>
#include <numeric>
#include <set>
#include <string_view>
#include <vector>

#include "answers/trust/reliability.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

const Tuning::Trade& trade_of(Effort effort) {
  if (effort == Effort::Balanced) { return kTuning.choice.balanced; }
  return effort == Effort::Fast ? kTuning.choice.fast : kTuning.choice.best;
}

double seconds(const Member& member) {
  return std::max(member.seconds, kTuning.choice.quick_seconds);
}

/// Rates members for the first place.
class Strength {
 public:
  Strength(std::span<const Member> members, Wanted kind, Effort effort)
      : kind_(kind),
        any_is_believed_(std::ranges::any_of(
            members, [](const Member& it) { return it.claim != Claim::Refuted; })) {
    // Another model needs no proof if the client would rather not wait for this node.
    const bool own_is_busy =
        std::ranges::any_of(members, [](const Member& it) { return it.own && it.busy; });
    needs_proof_ = effort == Effort::Best || (effort == Effort::Balanced && !own_is_busy);
  }

  /// Returns the member's odds of being right, as a power of two.
  [[nodiscard]] double of(const Member& member) const {
    const Skill& skill = member.skills[kind_];
    const bool is_unknown =
        member.parameters == 0 && skill.checked == 0 && member.claim == Claim::Open;
    const bool is_refuted = member.claim == Claim::Refuted && any_is_believed_;
    const double known = needs_proof_ ? skill.proven() : skill.expected();
    const double accuracy = !member.own && (is_unknown || is_refuted) ? 0.01 : known;
    return std::log2(accuracy / (1 - accuracy));
  }

 private:
  Wanted kind_;
  bool any_is_believed_;
  bool needs_proof_ = true;
};

/// Returns whether the panel has this member's model already, but another model leads it. Such
/// copies would outvote the leader with the mistakes that they share.
bool repeats_weaker_model(const Member& member, std::span<const std::size_t> panel,
                          std::span<const Member> members) {
  const auto same =
      std::ranges::find_if(panel, [&](std::size_t i) { return members[i].model == member.model; });
  return !member.model.empty() && same != panel.end() && same != panel.begin();
}

}  // namespace

Duration worth_waiting(const Member& chosen, std::span<const Member> members, Wanted kind,
                       Effort effort) {
  constexpr double kWaitSecondsMax = 86'400;
  Duration wait = Duration::max();
  if (!chosen.busy) { return wait; }
  const Strength strength(members, kind, effort);
  for (const Member& other : members) {
    if (other.busy) { continue; }
    const double lead = strength.of(chosen) - strength.of(other);
    const double halvings = lead / trade_of(effort).price_of_time;
    const double spare = seconds(other) * std::exp2(halvings) - seconds(chosen);
    wait = std::min(wait, from_seconds(std::clamp(spare, to_seconds(kTuning.waiting.for_busy_min),
                                                  kWaitSecondsMax)));
  }
  return wait;
}

std::vector<Member> by_strength(std::vector<Member> members, Wanted kind) {
  const Strength strength(members, kind, Effort::Best);
  std::ranges::stable_sort(members, std::greater(),
                           [&](const Member& member) { return strength.of(member); });
  return members;
}

void Member::rate(const Reliability& reliability, const Source& self, document::Script script) {
  skills = reliability.of(source(), self, script);
  claim = reliability.claim_of(source());
}

void defer_to_larger(std::span<Member> members, const Reliability& reliability,
                     document::Script script) {
  const auto defer = [&](Member& worse, Member& better, double gap, const auto decides) {
    for (const Wanted kind : kKinds) {
      if (!(reliability.*decides)(better.source(), worse.source(), {kind, script})) { continue; }
      Skill& above = better.skills[kind];
      Skill& below = worse.skills[kind];
      above.caution = std::min(above.caution, below.caution);
      below.deference =
          std::max(below.deference, log_odds(below.accuracy) + gap - log_odds(above.expected()));
    }
  };
  std::vector<std::pair<std::uint32_t, Member*>> all;  // with their ranks
  for (Member& it : members) { all.emplace_back(reliability.rank_of(it.model_name), &it); }
  std::ranges::stable_sort(all, std::greater(), [](auto it) { return it.second->parameters; });
  for (const auto& [rank, smaller] : all) {
    for (const auto& [its_rank, larger] : all) {
      if (larger->parameters <= smaller->parameters) { break; }
      if (its_rank > 0 && its_rank < rank) { continue; }
      const double gap = log_odds(expected_accuracy(larger->parameters)) -
                         log_odds(expected_accuracy(smaller->parameters));
      defer(*smaller, *larger, gap, &Reliability::size_decides);
    }
  }
  std::erase_if(all, [](auto it) { return it.first == 0; });
  std::ranges::stable_sort(all, std::greater(), [](auto it) { return it.first; });
  for (const auto& [rank, worse] : all) {
    for (const auto& [its_rank, better] : all) {
      if (its_rank <= rank) { break; }
      defer(*worse, *better, kTuning.learning.ranked_ahead, &Reliability::rank_decides);
    }
  }
}

double accuracy_of_vote(std::span<const double> accuracies, Wanted kind) {
  const double coincide = 1 / wrong_answers(kind);
  double expected = 0;
  for (std::uint32_t right = 0; right < (1U << accuracies.size()); ++right) {
    double probability = 1;
    double for_it = 0;
    double against = 0;       // if all wrong answers are equal
    double most_against = 0;  // if no two are
    for (std::size_t i = 0; i < accuracies.size(); ++i) {
      const bool is_right = ((right >> i) & 1U) != 0;
      const double weight = vote_weight(accuracies[i], kind);
      probability *= is_right ? accuracies[i] : 1 - accuracies[i];
      (is_right ? for_it : against) += weight;
      if (!is_right) { most_against = std::max(most_against, weight); }
    }
    const bool first_is_right = (right & 1U) != 0;  // it wins a tie
    const auto wins = [&](double other) {
      return for_it > other || (for_it == other && first_is_right);
    };
    if (wins(against)) { expected += probability * coincide; }
    if (wins(most_against)) { expected += probability * (1 - coincide); }
  }
  return expected;
}

std::vector<std::size_t> choose_panel(std::span<const Member> members, Wanted kind,
                                      std::size_t others_max, Effort effort, bool checks) {
  double fastest = std::numeric_limits<double>::infinity();
  for (const Member& member : members) { fastest = std::min(fastest, seconds(member)); }
  const Strength strength(members, kind, effort);
  const auto value = [&](std::size_t i) {
    const Member& member = members[i];
    const double slower =
        std::min(std::log2(seconds(member) / fastest), kTuning.choice.halvings_max);
    const double price = trade_of(effort).price_of_time * slower +
                         (member.own ? 0 : kTuning.choice.price_of_network);
    return strength.of(member) - price;
  };
  std::vector<std::size_t> order(members.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(
      order, [&](std::size_t left, std::size_t right) { return value(left) > value(right); });
  const bool comparable = kind != Wanted::Anything;
  const auto own = static_cast<std::size_t>(std::ranges::count(members, true, &Member::own));
  checks = checks && comparable && own + std::min(others_max, members.size() - own) > 1;
  if (checks) { order_for_comparison(order, members, kind, others_max); }
  std::vector<std::size_t> panel;
  for (const std::size_t i : order) {
    const bool fits = members[i].own || others_max > 0;
    if (!fits || panel.size() == kPanelMax) { continue; }
    if (!checks && repeats_weaker_model(members[i], panel, members)) { continue; }
    if (!members[i].own) { --others_max; }
    panel.push_back(i);
  }
  if (panel.empty() || checks) { return panel; }
  std::size_t size = 1;
  std::vector<double> accuracies{members[panel.front()].skills[kind].accuracy};
  double expected = accuracies.front();
  for (std::size_t i = 1; comparable && i < panel.size(); ++i) {
    // A lead that is too doubtful for the first place must not count as the gain of a vote either.
    const Skill& skill = members[panel[i]].skills[kind];
    const bool is_proven = skill.proven() > members[panel.front()].skills[kind].proven();
    accuracies.push_back(is_proven ? skill.accuracy : std::min(skill.accuracy, accuracies.front()));
    const double joint = accuracy_of_vote(accuracies, kind);
    if (joint - expected < trade_of(effort).gain_wanted) { continue; }
    expected = joint;
    size = i + 1;
  }
  panel.resize(size);
  return panel;
}

namespace {

/// Returns whether a member is another node with this node's model.
bool is_copy_of_own(const Member& member, std::span<const Member> members) {
  const auto own = std::ranges::find(members, true, &Member::own);
  return !member.own && own != members.end() && own->model == member.model;
}

}  // namespace

bool should_compare(std::span<const Member> members, Wanted kind, double chance) {
  std::set<std::string_view> models;
  bool any_is_new = false;
  bool all_are_examined = true;
  for (const Member& member : members) {
    if (member.busy) { continue; }
    const Skill& skill = member.skills[kind];
    models.insert(member.model);
    any_is_new = any_is_new || skill.asked < kTuning.learning.questions_while_new;
    all_are_examined = all_are_examined && member.claim != Claim::Open;
  }
  // Equal models say nothing about each other, and two that differ do not show which is right.
  if (kind == Wanted::Anything || models.size() < (all_are_examined ? 3U : 2U)) { return false; }
  return any_is_new || chance < kTuning.learning.share_compared;
}

void order_for_comparison(std::vector<std::size_t>& order, std::span<const Member> members,
                          Wanted kind, std::size_t others_max) {
  const Member& best = members[order.front()];
  std::set<std::string_view> models{best.model};
  std::erase_if(order, [&](std::size_t i) {
    const Member& member = members[i];
    if (&member == &best) { return false; }
    if (member.busy) { return true; }
    if (is_copy_of_own(member, members)) { return best.model != member.model; }
    return !member.own && !models.insert(member.model).second;
  });
  const auto rank = [&](std::size_t i) {
    return is_copy_of_own(members[i], members) ? UINT32_MAX : members[i].skills[kind].asked;
  };
  std::ranges::stable_sort(order.begin() + (others_max > 1 ? 1 : 0), order.end(), {}, rank);
}

}  // namespace murmur::moa
