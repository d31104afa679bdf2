#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/ask/question.h"
#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::cli {

/// Adds the flags that say which nodes a command starts on this machine: --nodes, --model,
/// --script.
void add_nodes_flags(Options& options, std::optional<std::uint32_t>& nodes,
                     std::vector<std::string>& models, std::vector<std::string>& scripts);
/// Returns the number of nodes if --nodes is not given: one for each of several models or scripts.
[[nodiscard]] std::uint32_t default_nodes(std::size_t sources);

struct DemoOptions {
  std::uint32_t nodes = 4;
  /// Distributed in turn; empty: those that are installed with the binary.
  std::vector<std::string> models;
  std::vector<std::string> scripts;  ///< instead of models
  Question question;                 ///< layers is set, and fan_out or samples
  bool json = false;
  bool stays = false;  ///< the nodes go on until the user stops them

  /// Returns the number of proposers in each layer.
  [[nodiscard]] std::size_t seats() const;
};

[[nodiscard]] Result<DemoOptions, Stop> parse_demo(const CommandLine& line);

}  // namespace murmur::cli
