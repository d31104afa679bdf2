#pragma once

#include "batches/jobs/store.h"
#include "daemon/process/node_config.h"

namespace murmur::daemon {

/// Returns where and how much a node stores; the callbacks are not set. Creates nothing.
///
/// Several nodes without a cluster may share a data folder, and clients know them by their ports,
/// so each has jobs/PORT in it. A member of a cluster has jobs/cluster, unless it finds only the
/// folder that a node on its port has left. Nobody can come back to a node on any free port, so
/// without --data its store is temporary.
[[nodiscard]] jobs::StoreConfig store_place(const NodeConfig& config);

}  // namespace murmur::daemon
