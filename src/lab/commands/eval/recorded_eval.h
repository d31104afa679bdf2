#pragma once

#include "base/result.h"
#include "cli/terminal/output.h"
#include "lab/commands/eval/eval_options.h"

namespace murmur::study {

/// Evaluates recorded answers, and prints the results. Starts no node.
[[nodiscard]] Result<void> evaluate_recordings(const EvalOptions& options, cli::Output& output);

}  // namespace murmur::study
