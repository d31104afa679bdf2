#pragma once

#include <cstdint>
#include <string>

#include "cli/command.h"
#include "lab/sim/checker.h"

namespace murmur::study {

/// Returns the command that reproduces the violation: the original line without output flags, with
/// this seed and an end just after the violation.
[[nodiscard]] std::string reproduction(const cli::CommandLine& line, std::uint64_t seed,
                                       Instant at);

/// Returns one line: that command, the time, the checker and its message.
[[nodiscard]] std::string violation_text(const cli::CommandLine& line, std::uint64_t seed,
                                         const sim::Violation& violation);

}  // namespace murmur::study
