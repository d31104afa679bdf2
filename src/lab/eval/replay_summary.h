#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "lab/eval/recording.h"
#include "lab/eval/replay.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// All questions of a recording in one setting, asked through one node.
struct ReplayedSetting {
  Setting setting;
  std::size_t asked = 0;          ///< index of its model
  std::vector<Replayed> answers;  ///< of all questions
};

/// Returns the recording with its questions in random order.
[[nodiscard]] Recording shuffled(Recording recording, std::uint64_t seed);
/// Removes the first `count` questions, which were only for learning, from everything. Requires
/// that more than these were asked.
void drop_first(std::size_t count, Recording& recording, std::vector<ReplayedSetting>& replays);

/// Returns the same figures as for an evaluation with real nodes. In contrast to that, each node is
/// asked every question.
[[nodiscard]] Summary summarise(const Recording& recording,
                                const std::vector<ReplayedSetting>& replays);

}  // namespace murmur::eval
