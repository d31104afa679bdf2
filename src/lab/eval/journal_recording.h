#pragma once

#include <vector>

#include "lab/eval/dataset.h"
#include "lab/eval/journal.h"
#include "lab/eval/recording.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// Returns what each model alone answered, so that other plans can be tried without asking again.
/// Each repeat is one answer. Nodes with the same model give the same answers, so each model is in
/// it once. Questions without an expected answer are left out. Requires the trials of each node
/// alone.
[[nodiscard]] Recording recording_of(const Design& design, const std::vector<Question>& questions,
                                     const Journal& journal);

}  // namespace murmur::eval
