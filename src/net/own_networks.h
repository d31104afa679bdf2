#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/gossip/endpoint.h"
#include "net/own_address.h"

// Decides which of this machine's addresses are of use for reaching other devices.
namespace murmur::net {

/// Returns whether `there` is in the subnet of `own`.
[[nodiscard]] bool is_in_subnet(const OwnAddress& own, const gossip::Endpoint& there);

/// Returns one address for each network of a machine with the addresses `own`, in their order and
/// at most eight. Leaves out the bridges of containers. `current` stands for its network, whatever
/// kind that is.
[[nodiscard]] std::vector<OwnAddress> networks_of(std::span<const OwnAddress> own,
                                                  const std::string& current);

/// Returns whether the machine has an address of that family outside the bridges of containers.
[[nodiscard]] bool has_network(std::span<const OwnAddress> own, bool is_v4);

/// Returns the source address of this machine's packets to an endpoint; nothing: there is no route.
using Router = std::function<std::optional<gossip::Endpoint>(const gossip::Endpoint&)>;

/// Returns those of `networks` that lead to `there`: all that contain it, else that of its route.
[[nodiscard]] std::vector<OwnAddress> ways_to(const gossip::Endpoint& there,
                                              std::span<const OwnAddress> networks,
                                              const Router& router);

/// Returns the address for a node that has met nobody but expects members at `expected`: on the
/// network that contains most of them, else the one that leads to most. Among equals it prefers
/// IPv4, then `current`, then the order of `networks`. Requires at least one network.
[[nodiscard]] std::string address_toward(std::span<const gossip::Endpoint> expected,
                                         std::span<const OwnAddress> networks,
                                         const std::string& current, const Router& router);

}  // namespace murmur::net
