#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "answers/run/task.h"
#include "answers/votes/vote.h"
#include "base/failure.h"
#include "base/sentence.h"

// Functions on proposals that have ended.
namespace murmur::moa {

/// Returns those that left text for the next step, in the same order.
[[nodiscard]] std::vector<TaskPtr> usable_of(std::span<const TaskPtr> proposals);
/// Returns their texts as a prompt has them.
[[nodiscard]] prompt::ProposalsPtr texts_of(std::span<const TaskPtr> proposals);
/// Returns the result of a weighted vote; those that were cut do not count.
[[nodiscard]] std::optional<Verdict> verdict_of(std::span<const TaskPtr> proposals,
                                                const Asked& asked);

/// Returns what became of each but `except`.
[[nodiscard]] std::vector<Sentence> outcomes_of(std::span<const TaskPtr> proposals,
                                                const TaskPtr& except = nullptr);
/// Returns the failure of a run in which none of `all` is usable. Its kind follows from `last`,
/// those that were tried last.
[[nodiscard]] Failure no_proposals(std::span<const TaskPtr> all, std::span<const TaskPtr> last,
                                   bool is_out_of_time);

}  // namespace murmur::moa
