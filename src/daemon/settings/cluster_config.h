#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/gossip/join_token.h"

namespace murmur::daemon {

inline constexpr std::uint16_t kGossipPort = 7946;  // Serf's and memberlist's
inline constexpr const char* kLoopback = "127.0.0.1";
inline constexpr std::uint16_t kPeerPort = 8412;

/// A node's part in a cluster that uses gossip. Without `enabled`, the node has only the configured
/// peers, and the other fields are ignored.
struct ClusterConfig {
  /// The command that was used: `murmur serve`, `murmur up` (creates a key if there is none) or
  /// `murmur join` (brings one).
  enum class Start { Serve, Up, Join };

  bool enabled = false;
  Start start = Start::Serve;
  std::string data_folder;  ///< identity, key and known members; see DataFolder
  /// The numeric address of this node for gossip and peers. Both sockets are bound to it.
  std::string address = "127.0.0.1";
  /// No flag names the address: the node moves when the machine's networks change.
  bool follows_address = false;
  /// The address that --gossip names, at this start or an earlier one. The node is there whenever
  /// the machine has it.
  std::string wanted_address;
  /// UDP and TCP; 0: any free port. Empty: the port of the last start, or kGossipPort at the first
  /// one. If that port is in use, any free one.
  std::optional<std::uint16_t> gossip_port;
  /// HTTPS for peers; 0: any free port. Empty: kPeerPort, or any free port if it is in use.
  std::optional<std::uint16_t> peer_port;
  std::string profile = "lan";             ///< lan, wan, local or edge: see membership/config.h
  std::vector<std::string> seeds;          ///< HOST:PORT of members' gossip, used to join
  bool encrypted = true;                   ///< false is allowed only on loopback
  std::optional<gossip::JoinToken> token;  ///< the data folder saves its key

  /// Returns whether the node is meant to stay on loopback. Then it sends nothing elsewhere.
  [[nodiscard]] bool is_for_loopback() const;
  /// Returns whether the node is on loopback only because it waits for an address.
  [[nodiscard]] bool is_offline() const;
};

}  // namespace murmur::daemon
