#pragma once

#include "base/result.h"
#include "cli/options/options.h"
#include "daemon/settings/node_config.h"

namespace murmur::cli {

/// Adds --work-for and --share-with.
void add_owner_flags(Options& options, daemon::NodeConfig& config);

/// Checks these flags. A member of a cluster gets those that were not given from its last start, so
/// that a forgotten flag exposes nothing. Call it after apply_cluster_flags().
[[nodiscard]] Result<void> apply_owner_flags(daemon::NodeConfig& config);

}  // namespace murmur::cli
