#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "moa/answers/asked.h"
#include "moa/trust/panel.h"

namespace murmur::moa {

/// Returns whether a run should also ask idle members that its answer does not need, to learn how
/// reliable they are. Every run does so while a model is new, and while the credibility of a
/// leading member is not settled. Later one run in twenty does.
///
/// The run may ask `others_max` other nodes. `chance` is drawn in [0, 1).
[[nodiscard]] bool should_compare(std::span<const Member> members, Wanted kind,
                                  std::size_t others_max, double chance);

/// Rearranges `order`, which has the best member first, for a run that compares members. The best
/// one stays first if there is room for others. Idle members follow, those that were asked least
/// first.
///
/// While the best one's claim is open, the strongest witnesses follow instead: members that are
/// confirmed, claim less, or claim the same model. Otherwise equal models would only repeat each
/// other. Copies of this node's model take the seats that are left (see credibility.h).
void order_for_comparison(std::vector<std::size_t>& order, std::span<const Member> members,
                          Wanted kind, std::size_t others_max);

}  // namespace murmur::moa
