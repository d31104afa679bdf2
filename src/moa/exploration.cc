#include "moa/exploration.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

namespace murmur::moa {
namespace {

constexpr double kShareCompared = 0.05;
/// A model is new until it was asked this many questions of a kind.
constexpr std::uint32_t kQuestionsWhileNew = 10;
/// Members that are too weak to agree never settle a claim, so the attempt ends after this many.
constexpr std::uint32_t kQuestionsToSettle = 60;

/// Returns whether more evidence about a member's claim could change who answers.
bool has_open_claim(std::span<const Member* const> members, Wanted kind) {
  const Member* leader =
      std::ranges::max(members, {}, [&](const Member* it) { return it->skills[kind].accuracy; });
  return std::ranges::any_of(members, [&](const Member* member) {
    return member->parameters >= leader->parameters && !is_settled(member->credibility) &&
           member->skills[kind].asked < kQuestionsToSettle;
  });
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
  const bool any_is_new = std::ranges::any_of(
      idle, [&](const Member* member) { return member->skills[kind].asked < kQuestionsWhileNew; });
  const bool can_outvote =
      models.size() > 2 && others_max > 1 && std::ranges::count(kUnguessableKinds, kind) > 0;
  return any_is_new || chance < kShareCompared || (can_outvote && has_open_claim(idle, kind));
}

}  // namespace murmur::moa
