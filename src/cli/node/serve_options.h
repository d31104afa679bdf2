#pragma once

#include <vector>

#include "cli/command.h"
#include "cli/options/options.h"
#include "daemon/settings/node_config.h"

namespace murmur::cli {

// `model_path` of the result may be the name of a model that must be pulled (find_or_pull).

/// Parses and checks all options of `murmur serve`.
[[nodiscard]] Result<daemon::NodeConfig, Stop> parse_serve(const CommandLine& line);

// These parse the same flags for a node in a cluster. `own_addresses` are this machine's, beginning
// with the one that others can most likely reach.

[[nodiscard]] Result<daemon::NodeConfig, Stop> parse_up(
    const CommandLine& line, const std::vector<std::string>& own_addresses);
/// Also reads the join token, from standard input if the word is "-".
[[nodiscard]] Result<daemon::NodeConfig, Stop> parse_join(
    const CommandLine& line, const std::vector<std::string>& own_addresses);

/// Does the same for `murmur open`, which gives a device without a model none, for the page to ask.
/// `typed_for` names the command whose flags `line` has; a join token among them is ignored.
[[nodiscard]] Result<daemon::NodeConfig, Stop> parse_open(
    const CommandLine& line, const std::vector<std::string>& own_addresses,
    daemon::ClusterConfig::Start typed_for);

}  // namespace murmur::cli
