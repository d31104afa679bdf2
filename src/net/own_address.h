#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/endpoint.h"

namespace murmur::net {

/// An address of this machine at which others may reach it.
struct OwnAddress {
  std::string address;  ///< numeric, without a zone
  std::string interface;
  bool is_v4 = true;
  bool is_tunnel = false;         ///< a VPN or a modem, through which no neighbour reaches it
  bool on_default_route = false;  ///< packets to the internet have it as their source
  unsigned prefix_bits = 128;     ///< of its subnet; at least the address's length: it has none
  unsigned interface_index = 0;

  friend bool operator==(const OwnAddress&, const OwnAddress&) = default;
};

/// Returns whether the interface is a bridge of containers or virtual machines, by its name.
[[nodiscard]] bool is_virtual(std::string_view interface);
/// Returns whether `address` is numeric and a socket can be bound to it now.
[[nodiscard]] bool is_own_address(const std::string& address);
/// Returns the source address of packets to `there`; nothing if there is no route. Sends nothing.
[[nodiscard]] std::optional<gossip::Endpoint> source_toward(const gossip::Endpoint& there);

/// Returns this machine's addresses, the most useful first: that of the default route, IPv4 before
/// IPv6, then tunnels, and bridges of containers and virtual machines last. Leaves out loopback and
/// link-local addresses, those that are not usable yet, and interfaces without a connection.
[[nodiscard]] std::vector<OwnAddress> own_addresses();
/// Sorts the addresses as own_addresses() does.
void order_by_use(std::vector<OwnAddress>& addresses);

/// Returns the address to move to for a node that others know at `current`, when its machine has
/// the addresses `own`, sorted by use; nothing if it should stay. It stays while `current` exists,
/// and also if only container bridges are left, since others cannot reach those.
[[nodiscard]] std::optional<std::string> address_to_follow(const std::string& current,
                                                           const std::vector<OwnAddress>& own);

}  // namespace murmur::net
