#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/sim/checker.h"
#include "lab/sim/experiment.h"

namespace murmur::study {

/// The result of a simulation, and its duration.
struct SimResult {
  sim::ExperimentReport report;
  Duration took{0};  ///< in real time
  std::optional<sim::Violation> violation;
};

/// Returns lines with a name and a figure each.
[[nodiscard]] std::string sim_text(const SimOptions& sim, const SimResult& result);
/// Aligns names of at most 12 letters and their figures.
[[nodiscard]] std::string rows_text(const std::vector<std::pair<std::string, std::string>>& rows);
/// Returns one JSON object. Scripts rely on its names (docs/research/simulation.md).
[[nodiscard]] std::string sim_json(const SimOptions& sim, const SimResult& result);

/// Writes the same object as a part of another one.
void write_sim(openai::JsonWriter& out, const SimOptions& sim, const SimResult& result);

}  // namespace murmur::study
