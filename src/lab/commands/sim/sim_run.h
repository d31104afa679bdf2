#pragma once

#include <optional>

#include "base/result.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_report.h"

namespace murmur::study {

/// Runs the simulation with the requested checks and trace. The error says which file cannot be
/// written: before the start (kUsage), or during the run (kFailed).
[[nodiscard]] Result<SimResult, cli::Stop> run_sim(const SimOptions& sim);

/// Runs it without any output.
[[nodiscard]] SimResult live_sim(const SimOptions& sim);

}  // namespace murmur::study
