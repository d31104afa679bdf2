#include "moa/trust/exploration.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "moa/tuning.h"

namespace murmur::moa {
namespace {

/// Returns whether a question of this kind can help to settle a member's credibility.
bool has_open_claim(const Member& member, Wanted kind) {
  const bool is_questioned = member.credibility == Credibility::Questioned;
  return !is_settled(member.credibility) && std::ranges::count(kUnguessableKinds, kind) > 0 &&
         member.skills[kind].asked < (is_questioned ? kTuning.learning.questions_if_questioned
                                                    : kTuning.learning.questions_to_settle);
}

/// Returns whether more evidence about a member's claim could change who answers.
bool any_claim_matters(std::span<const Member* const> members, Wanted kind) {
  const Member* leader =
      std::ranges::max(members, {}, [&](const Member* it) { return it->skills[kind].accuracy; });
  return std::ranges::any_of(members, [&](const Member* member) {
    return member->parameters >= leader->parameters && has_open_claim(*member, kind);
  });
}

/// Returns whether a member is another node with this node's model.
bool is_copy_of_own(const Member& member, std::span<const Member> members) {
  const auto own = std::ranges::find(members, true, &Member::own);
  return !member.own && own != members.end() && own->model == member.model;
}

}  // namespace

bool should_compare(std::span<const Member> members, Wanted kind, std::size_t others_max,
                    double chance) {
  std::vector<const Member*> idle;
  std::set<std::string_view> models;
  for (const Member& member : members) {
    if (member.busy) { continue; }
    idle.push_back(&member);
    models.insert(member.model);
  }
  // Equal models say nothing about each other.
  if (kind == Wanted::Anything || models.size() < 2) { return false; }
  const bool any_is_new = std::ranges::any_of(idle, [&](const Member* member) {
    return member->skills[kind].asked < kTuning.learning.questions_while_new;
  });
  const bool has_copy =
      std::ranges::any_of(idle, [&](const Member* it) { return is_copy_of_own(*it, members); });
  const bool can_outvote = (models.size() > 2 || has_copy) && others_max > 1;
  return any_is_new || chance < kTuning.learning.share_compared ||
         (can_outvote && any_claim_matters(idle, kind));
}

void order_for_comparison(std::vector<std::size_t>& order, std::span<const Member> members,
                          Wanted kind, std::size_t others_max) {
  const Member& best = members[order.front()];
  const bool checks_claim = others_max > 1 && has_open_claim(best, kind);
  std::set<std::string_view> models;
  std::erase_if(order, [&](std::size_t i) {
    const Member& member = members[i];
    if (&member == &best) {
      if (!checks_claim) { models.insert(best.model); }
      return false;
    }
    if (member.busy) { return true; }
    // Copies check a claim, or vote if their model leads.
    if (is_copy_of_own(member, members)) { return !checks_claim && best.model != member.model; }
    return !member.own && !models.insert(member.model).second;
  });
  enum class Turn { LeastAsked, Witness, Copy, Claimant };
  const auto rank = [&](std::size_t i) {
    const Member& member = members[i];
    const std::uint32_t asked = member.skills[kind].asked;
    if (is_copy_of_own(member, members)) { return std::pair(Turn::Copy, 0U); }
    if (!checks_claim || asked < kTuning.learning.questions_while_new) {
      return std::pair(Turn::LeastAsked, asked);
    }
    const bool is_witness = member.credibility == Credibility::Confirmed ||
                            member.parameters < best.parameters || member.model == best.model;
    return std::pair(is_witness ? Turn::Witness : Turn::Claimant, 0U);
  };
  std::ranges::stable_sort(order.begin() + (others_max > 1 ? 1 : 0), order.end(), {}, rank);
}

}  // namespace murmur::moa
