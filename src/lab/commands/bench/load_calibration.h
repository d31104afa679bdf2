#pragma once

#include <cstddef>
#include <vector>

#include "base/result.h"
#include "cli/demo/local_nodes.h"
#include "lab/commands/bench/load_users.h"
#include "lab/commands/progress.h"
#include "lab/sim/load_plan.h"

namespace murmur::study {

/// Measures the seconds of each node's generations while every user asks `prompts` questions one
/// after the other. The machine is then as busy as nodes that share it can make it, but no queue is
/// long. Fails if a prompt has no answer, or if the user cancels.
[[nodiscard]] Result<std::vector<std::vector<double>>> measure_service(
    cli::CommandContext& command, const cli::LocalNodes& nodes, const sim::LoadPlan& plan,
    std::size_t prompts, const LoadQuestions& questions, Progress& progress);

}  // namespace murmur::study
