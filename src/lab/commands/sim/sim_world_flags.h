#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/options/options.h"
#include "lab/sim/experiment.h"

// The flags that `murmur sim` shares with its studies: nodes, engines and network.
namespace murmur::study {

/// The flags as given; set_world() turns them into a world.
struct WorldFlags {
  std::optional<std::uint32_t> fan_out;
  std::vector<std::string> services;
  std::vector<double> slowdown;
  double refine = 1;
  double aggregate = 1;
  sim::Distribution answer_tokens = sim::Distribution::log_normal(200, 0.5);
  std::string topology = "complete";
  std::string choice = "uniform";
  std::optional<double> loss;
  std::optional<double> duplication;
  std::optional<double> reordering;
  std::optional<double> breaks;
  std::optional<double> asymmetry;
  std::uint32_t drift_ppm = 0;
  bool gossip = false;
};

/// Returns whether the topology is a regular one, which is drawn from the seed.
[[nodiscard]] bool draws_topology(const WorldFlags& given);

// `asked` and `given` must outlive the parsing.
void add_plan_flags(cli::Options& options, sim::ExperimentOptions& asked, WorldFlags& given);
void add_engine_flags(cli::Options& options, sim::ExperimentOptions& asked, WorldFlags& given);
void add_network_flags(cli::Options& options, sim::ExperimentOptions& asked, WorldFlags& given);

/// Call it after parsing. The error names the flag and its valid range.
[[nodiscard]] Result<void> set_world(const WorldFlags& given, sim::ExperimentOptions& asked);

}  // namespace murmur::study
