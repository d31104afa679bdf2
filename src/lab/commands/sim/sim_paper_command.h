#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/sim/paper_replay.h"

namespace murmur::study {

struct SimPaperOptions {
  std::uint32_t repetitions = 200;
  std::uint64_t seed = 1;
  bool json = false;
};

[[nodiscard]] Result<SimPaperOptions, cli::Stop> parse_sim_paper(const cli::CommandLine& line);

/// A row of the paper with all its replays.
struct PaperResult {
  sim::RowReplay alike;
  std::optional<sim::UnlikeReplay> unlike;  ///< only for Table II
};

/// Returns "II M=1,k=2".
[[nodiscard]] std::string name_of(const sim::PaperRow& row);

/// Returns the output of `murmur sim paper`; lines are at most `columns` wide if possible.
[[nodiscard]] std::string paper_text(const SimPaperOptions& asked,
                                     const std::vector<PaperResult>& results, std::size_t columns);
/// Returns the same figures as one JSON object.
[[nodiscard]] std::string paper_json(const SimPaperOptions& asked,
                                     const std::vector<PaperResult>& results);

}  // namespace murmur::study
