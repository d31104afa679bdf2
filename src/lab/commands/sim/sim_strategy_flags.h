#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/sim/experiment.h"

// The flags of `murmur sim` that go beyond the paper's plan.
namespace murmur::study {

/// The flags as given; set_strategy() applies them.
struct StrategyFlags {
  std::string plan = "moa";
  std::optional<std::uint32_t> samples;
  std::string aggregator = "own";
  std::optional<std::size_t> models;
  bool reads_ahead = false;
};

/// `given` must outlive the parsing.
void add_strategy_flags(cli::Options& options, StrategyFlags& given);

/// Call it after set_world(). A flag that would have no effect is an error.
[[nodiscard]] Result<void> set_strategy(const StrategyFlags& given, sim::ExperimentOptions& asked);

/// Returns an error if the line has one of these flags, for a study that needs the paper's theory.
[[nodiscard]] Result<void> refuse_strategy_flags(const cli::CommandLine& line);

}  // namespace murmur::study
