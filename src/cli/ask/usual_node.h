#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_health.h"
#include "daemon/process/running_nodes.h"

namespace murmur::cli {

/// Returns this user's nodes, and the one at the default address, which may belong to another user
/// or the system: its `pid` is 0, and its data folder is unknown.
[[nodiscard]] std::vector<daemon::RunningNode> nodes_here(AskPlace place);
[[nodiscard]] std::vector<daemon::RunningNode> nodes_here();
/// Returns those with this name. Only a node knows its name, and it may be slow to tell.
[[nodiscard]] std::vector<daemon::RunningNode> nodes_named(const std::string& name);
/// Returns an empty status if the node does not answer.
[[nodiscard]] NodeHealth health_of(AskPlace place, const daemon::RunningNode& node);

/// Lists nodes with their models and addresses, for an error.
[[nodiscard]] std::string listed(const std::vector<daemon::RunningNode>& nodes);

/// Returns the node that a command means if it names none. Prefers this device's node in its
/// cluster (its data folder is `device_folder`), then other nodes in a cluster, then those that run
/// until they are stopped, and last those of `murmur run`. Among equals, the one at the default
/// address comes first; without that, the error lists them. Returns the default address if there
/// are no nodes.
[[nodiscard]] Result<daemon::RunningNode> choose_usual_node(std::vector<daemon::RunningNode> nodes,
                                                            const std::string& device_folder);

/// Looks for that node on this device.
[[nodiscard]] Result<daemon::RunningNode> find_usual_node();

}  // namespace murmur::cli
