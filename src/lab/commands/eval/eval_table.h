#pragma once

#include <cstddef>
#include <string>

#include "lab/eval/summary.h"

namespace murmur::study {

/// Returns an evaluation's tables for people: members, settings, and accuracy by skill. `columns`
/// is the terminal's width.
[[nodiscard]] std::string eval_table(const eval::Summary& summary, std::size_t columns);
/// Returns the same for recorded answers, where each node was asked all questions.
[[nodiscard]] std::string replay_table(const eval::Summary& summary, std::size_t columns);

}  // namespace murmur::study
