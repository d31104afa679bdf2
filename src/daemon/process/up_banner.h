#pragma once

#include <span>
#include <string>

#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"

namespace murmur::daemon {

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
