#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"
#include "cli/command.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_report.h"
#include "lab/sim/checker.h"

namespace murmur::study {

/// Runs the simulation with the requested checks and trace. The error says which file cannot be
/// written: before the start (kUsage), or during the run (kFailed).
[[nodiscard]] Result<SimResult, cli::Stop> run_sim(const SimOptions& sim);

/// Runs it without any output.
[[nodiscard]] SimResult live_sim(const SimOptions& sim);

/// Returns the command that reproduces the violation: the original line without output flags, with
/// this seed and an end just after the violation.
[[nodiscard]] std::string reproduction(const cli::CommandLine& line, std::uint64_t seed,
                                       Instant at);

/// Returns one line: that command, the time, the checker and its message.
[[nodiscard]] std::string violation_text(const cli::CommandLine& line, std::uint64_t seed,
                                         const sim::Violation& violation);

}  // namespace murmur::study
