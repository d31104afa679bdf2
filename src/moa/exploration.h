#pragma once

#include <cstddef>
#include <span>

#include "moa/asked.h"
#include "moa/panel.h"

namespace murmur::moa {

/// Returns whether a run should also ask idle members that its answer does not need, to learn how
/// reliable they are. Every run does so while a model is new, and while the credibility of a
/// leading member is not settled. Later one run in twenty does.
///
/// The run may ask `others_max` other nodes. `chance` is drawn in [0, 1).
[[nodiscard]] bool should_compare(std::span<const Member> members, Wanted kind,
                                  std::size_t others_max, double chance);

}  // namespace murmur::moa
