#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "daemon/cluster/cluster_config.h"
#include "daemon/process/node_config.h"
#include "net/own_address.h"

// The addresses with which a node starts, on a machine that may still be waiting for its own.
namespace murmur::daemon {

/// Returns the address for a node that has met nobody yet: the one that leads to its seeds
/// (HOST:PORT; names do not count). Requires at least one network.
[[nodiscard]] std::string likeliest_address(const std::vector<std::string>& seeds,
                                            std::span<const net::OwnAddress> networks,
                                            const std::string& current);

/// Returns whether a configured address that the machine lacks is late rather than wrong: the
/// machine has no network of that family yet, or the node had this address at its last start.
[[nodiscard]] bool may_come(const std::string& address, const std::string& last_address,
                            std::span<const net::OwnAddress> own);

/// Sets the address at which gossip starts. That is loopback while the right one is late.
void choose_first_address(ClusterConfig& cluster, std::span<const net::OwnAddress> own);

/// Blocks while the address of `--host` is late, and says so. The error says that it has not come
/// in two minutes. Leaves a wrong address for the server to report.
[[nodiscard]] Result<void> wait_for_host_address(const NodeConfig& config);

}  // namespace murmur::daemon
