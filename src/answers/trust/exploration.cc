#include "answers/trust/exploration.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "answers/tuning.h"

namespace murmur::moa {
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
