#pragma once

#include <cstdint>
#include <string>

#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::study {

/// The options of `murmur bench calibrate`.
struct BenchCalibrateOptions {
  std::string model;          ///< a file; empty: the first of the build's models
  std::uint32_t slots = 4;    ///< measures from 1 to this many simultaneous jobs
  std::uint32_t threads = 0;  ///< of the engine; 0: all cores
  std::uint32_t prompt_tokens = 256;
  std::uint32_t answer_tokens = 64;
  std::uint32_t rounds = 3;
  std::string out;  ///< a file for the profile; empty: standard output
  bool json = false;
};

[[nodiscard]] Result<BenchCalibrateOptions, cli::Stop> parse_bench_calibrate(
    const cli::CommandLine& line);

}  // namespace murmur::study
