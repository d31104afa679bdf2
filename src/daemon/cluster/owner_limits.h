#pragma once

#include <vector>

#include "base/say.h"
#include "daemon/core/core_loop.h"
#include "server/admin/cluster_view.h"

// Reports the two limits that an owner can set: --work-for and --share-with.
namespace murmur::daemon {

/// Returns a problem for each name of --share-with that no known member has, or whose key has
/// changed. Returns none before the node has entered a cluster.
[[nodiscard]] std::vector<Sentence> audience_troubles(const CoreLoop& loop);

/// Adds the limits to a view, and marks its members that get no prompts.
void show_limits(const CoreLoop& loop, http::ClusterView& view);

/// Logs the limits, if there are any.
void log_limits(const node::NodeCore& core);

}  // namespace murmur::daemon
