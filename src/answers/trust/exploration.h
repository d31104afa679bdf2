#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "answers/trust/panel.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// Returns whether a run should also ask idle members that its answer does not need, to learn how
/// reliable they are on the user's own questions. Every run does so while a model is new, and later
/// one in twenty. Two models are not compared once they have taken the exam.
///
/// `chance` is drawn in [0, 1).
[[nodiscard]] bool should_compare(std::span<const Member> members, Wanted kind, double chance);

/// Rearranges `order`, which has the best member first, for a run that compares members and may ask
/// `others_max` other nodes. The best one stays first if there is room for others. One idle member
/// with each other model follows, those that were asked least first. Copies of this node's model
/// take the seats that are left, if that model leads.
void order_for_comparison(std::vector<std::size_t>& order, std::span<const Member> members,
                          Wanted kind, std::size_t others_max);

}  // namespace murmur::moa
