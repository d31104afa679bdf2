#pragma once

#include <cstdint>

#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::study {

struct SimPaperOptions {
  std::uint32_t repetitions = 200;
  std::uint64_t seed = 1;
  bool json = false;
};

[[nodiscard]] Result<SimPaperOptions, cli::Stop> parse_sim_paper(const cli::CommandLine& line);

}  // namespace murmur::study
