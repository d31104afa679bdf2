#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/endpoint.h"
#include "cluster/gossip/keyring.h"
#include "cluster/gossip/sealing.h"

namespace murmur::pairing {

/// The message by which a member shows itself to the other members on one of its networks. Its
/// format is in docs/network_changes.md.
struct Beacon {
  static constexpr std::size_t kFormerMax = 3;
  static constexpr std::size_t kEchoesMax = 24;

  std::string name;
  gossip::Endpoint endpoint;             ///< where it gossips
  std::vector<gossip::Endpoint> former;  ///< where it has gossiped since its start, and has left
  std::uint16_t company = 0;             ///< how many other members it is connected with
  bool is_home = false;                  ///< `endpoint` is on the network that carries this beacon
  bool searches = false;                 ///< it asks all members to echo its challenge
  std::uint64_t challenge = 0;
  /// Challenges of other members. Each proves to its owner that this beacon is not a recording.
  std::vector<std::uint64_t> echoes;

  friend bool operator==(const Beacon&, const Beacon&) = default;
};

/// Encrypts a beacon for the holders of the cluster's key. All beacons have the same length.
/// Requires a name that gossip allows, and lists within their limits.
[[nodiscard]] std::string seal_beacon(const Beacon& beacon, const gossip::Key& cluster_key,
                                      gossip::NonceSource& nonces);

/// Returns nothing unless the datagram is a beacon that was sealed with one of these keys.
[[nodiscard]] std::optional<Beacon> open_beacon(std::string_view datagram,
                                                const gossip::Keyring& cluster_keys);

}  // namespace murmur::pairing
