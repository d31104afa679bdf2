#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/options/flat_toml.h"
#include "cli/options/options.h"
#include "daemon/settings/kept_limits.h"
#include "daemon/settings/node_config.h"

namespace murmur::cli {

/// Adds --work-for, --share-with and --withhold.
void add_owner_flags(Options& options, daemon::NodeConfig& config);

/// Checks these flags. Call it after apply_cluster_flags().
[[nodiscard]] Result<void> apply_owner_flags(daemon::NodeConfig& config);

/// Gives each of daemon::kLimits that the parsed `options` lack its value of the `last` start, so
/// that a forgotten flag exposes nothing. Fills in `limits` and `kept_lines` of their `config`.
[[nodiscard]] Result<void> keep_limits(Options& options, const daemon::KeptLimits& last,
                                       daemon::NodeConfig& config);

/// Returns the lines of a file for --config; none if `path` is empty.
[[nodiscard]] Result<std::vector<Setting>> read_settings(const std::string& path);

}  // namespace murmur::cli
