#pragma once

#include <cstdint>

#include "base/result.h"
#include "daemon/process/running_nodes.h"

namespace murmur::cli {

/// Asks the node to end and waits for that; it first answers the requests that it has accepted.
[[nodiscard]] Result<void> stop_node(const daemon::RunningNode& node);

/// Stops the node of `murmur run` that has this port, if there is one and nobody uses it, and says
/// so. So a node that stays gets the usual port although `run` was used before. Returns whether it
/// stopped one.
[[nodiscard]] bool make_room(std::uint16_t port);

}  // namespace murmur::cli
