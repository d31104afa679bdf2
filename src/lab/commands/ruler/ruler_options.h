#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cli/ask/node_address.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "lab/eval/ruler/ruler_summary.h"

namespace murmur::study {

/// The options of `murmur eval --ruler`.
struct RulerOptions {
  eval::RulerDesign design;
  std::uint32_t seed = 1;
  std::string questions;  ///< a file for qa_1; empty: generated ones
  std::string folder = "murmur-ruler";
  bool json = false;

  cli::NodeFlags node;  ///< a running one, unless there are models or scripts
  std::vector<std::string> models;
  std::vector<std::string> scripts;
  std::optional<std::uint32_t> nodes;
  std::optional<std::uint32_t> context_tokens;

  [[nodiscard]] bool starts_nodes() const {
    return node.url.empty() && !(models.empty() && scripts.empty());
  }
};

[[nodiscard]] Result<RulerOptions, cli::Stop> parse_ruler(const cli::CommandLine& line);

}  // namespace murmur::study
