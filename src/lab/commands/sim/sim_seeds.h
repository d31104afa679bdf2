#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_report.h"

// `murmur sim --seeds N`: one experiment with several independent seeds.
namespace murmur::study {

/// One of the seeds, and the result of a run with it alone.
struct SeedRun {
  SimOptions asked;
  SimResult result;
};

/// Runs the seeds from `sim`'s own one upwards on all cores, and shows the progress. Returns the
/// results in order.
[[nodiscard]] std::vector<SeedRun> run_seeds(const SimOptions& sim);

/// Returns lines with a name and a figure each: means over the seeds, with their intervals.
[[nodiscard]] std::string seeds_text(const std::vector<SeedRun>& runs);
/// Returns one JSON object: `seeds`, with the output of a single run for each, and `over_seeds`.
[[nodiscard]] std::string seeds_json(const std::vector<SeedRun>& runs);

}  // namespace murmur::study
