#pragma once

#include <span>

#include "cli/command.h"

// The commands that measure and simulate nodes.
namespace murmur::study {

/// Returns the commands of the study. Their summaries are in `murmur`, which prints the help.
[[nodiscard]] std::span<const cli::Command> commands();

[[nodiscard]] int eval_command(const cli::CommandLine& line);
[[nodiscard]] int bench_command(const cli::CommandLine& line);
[[nodiscard]] int sim_command(const cli::CommandLine& line);

// The measurements of `murmur bench`, chosen by its first word.
[[nodiscard]] int bench_load(const cli::CommandLine& line);
[[nodiscard]] int bench_calibrate(const cli::CommandLine& line);

// The studies of `murmur sim`, chosen by its first word.
[[nodiscard]] int sim_paper_command(const cli::CommandLine& line);
[[nodiscard]] int sim_stability_command(const cli::CommandLine& line);
[[nodiscard]] int sim_swarm_command(const cli::CommandLine& line);

}  // namespace murmur::study
