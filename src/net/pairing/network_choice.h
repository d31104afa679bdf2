#pragma once

#include <cstddef>
#include <set>
#include <span>

#include "cluster/gossip/endpoint.h"

namespace murmur::pairing {

/// One of this device's networks, named by the endpoint that the node has or would have there.
using Network = gossip::Endpoint;

/// Another member, as seen from this device's networks.
struct Neighbour {
  std::set<Network> heard_on;  ///< where its beacons arrive; none from an older version
  std::set<Network> home_on;   ///< those that lead to its own endpoint
  std::size_t company = 0;     ///< how many other members it is connected with; 0 if not known
};

/// Returns the network on which a node should gossip that is `here` now, connected with `company`
/// others. Prefers the network with the most members, then that of the largest connected group,
/// then the one where most gossip already, then IPv4 and the lower address. So members that share
/// several networks all choose the same one. Never leaves a member behind that sends no beacons.
[[nodiscard]] Network choose_network(const Network& here, std::size_t company,
                                     std::span<const Network> networks,
                                     std::span<const Neighbour> neighbours);

}  // namespace murmur::pairing
