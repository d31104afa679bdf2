#pragma once

#include <memory>

#include "daemon/settings/node_config.h"

namespace murmur::daemon {

class Cluster;
class NodeDriver;
class NodeLending;

/// A member's part in reading together, in guessing and in fetching states (apps/engine). It tells
/// its engine which members may help, runs a writer's call for help as a background job, and
/// carries the engines' bytes. Create it on the node's thread. All arguments must outlive it.
class ReadingPartners {
 public:
  ReadingPartners(NodeDriver& driver, NodeLending& lending, const Cluster& cluster,
                  const NodeConfig& config);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace murmur::daemon
