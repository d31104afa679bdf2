#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "daemon/settings/node_config.h"

namespace murmur::cli {

/// Returns the usual reasons why a node could not start in a new cluster: it has a cluster already,
/// or its folder or port cannot be used.
[[nodiscard]] Result<void> check_ready_to_join(const daemon::NodeConfig& config);

/// Looks for clusters on this device's networks (with --gossip on loopback: on this machine) and
/// shows the digits that their members show too. Returns the join token once the user has confirmed
/// the digits here and admitted this device there; an error is the exit code, and was reported.
[[nodiscard]] Result<gossip::JoinToken, int> token_from_nearby(const daemon::NodeConfig& config);

}  // namespace murmur::cli
