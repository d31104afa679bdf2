#pragma once

#include "cli/command.h"

namespace murmur::study {

/// Runs `murmur eval --ruler`. Returns the exit code.
[[nodiscard]] int ruler_command(const cli::CommandLine& line);

}  // namespace murmur::study
