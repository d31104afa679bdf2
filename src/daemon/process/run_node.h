#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>

#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"
#include "daemon/device/first_pull.h"
#include "daemon/settings/node_config.h"

namespace murmur::daemon {

struct PageStart;

/// Frees this port if another node of the user has it and can end. Returns whether it did.
using MakeRoom = std::function<bool(std::uint16_t port)>;

/// Runs a node until SIGINT or SIGTERM: the first signal drains it within config.drain_max, a
/// second one stops it at once. Prints "listening on http://HOST:PORT" (https) to standard output
/// once it accepts requests. Returns the exit code: 0 after a stop; 2 if it could not start, with
/// one line on standard error that gives the reason and the remedy. The code is 1 if that reason
/// may pass: a server that the engine needs has not come. `make_room` is called only if the node's
/// port is in use and everything else is ready for the start.
///
/// With a `first_pull`, `config` names a cluster and no model. The node then enters the cluster,
/// pulls, and goes on with that model as above.
[[nodiscard]] int run_node(const NodeConfig& config, MakeRoom make_room = {},
                           FirstPull first_pull = {}, PageStart* page = nullptr);

class Cluster;

/// Returns the text that the first device prints once it listens: its address, and the complete
/// command for the other devices, including the join token. With an empty ring there is no token,
/// and the nodes are on loopback. `members` has at least one element: this node first, then others
/// for the token, as many as it can hold. Ends with a line feed.
[[nodiscard]] std::string up_banner(const gossip::Keyring& ring,
                                    std::span<const gossip::Endpoint> members);

/// Returns the same without the token, for a log, which would otherwise store the cluster's key.
[[nodiscard]] std::string up_line(const gossip::Endpoint& here);

/// Returns the line for a node that has no address to tell yet.
[[nodiscard]] std::string offline_line();

/// Returns the one of these that `murmur up` prints. Service managers store the output, so it
/// contains a token at most once. A node that remembers others has not reached them yet, so its key
/// may be out of date: it prints no token either.
[[nodiscard]] std::string start_banner(const Cluster& cluster);

}  // namespace murmur::daemon
