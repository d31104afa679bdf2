#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/cluster_admin.h"
#include "daemon/cluster/gossip_link.h"
#include "daemon/cluster/lan_discovery.h"
#include "net/crypto/aes_gcm.h"
#include "net/own_address.h"
#include "net/pairing/member_finder.h"
#include "net/peer/beacon_socket.h"

namespace murmur::daemon {

/// Keeps a node in touch with its cluster while the machine's networks change: follows the
/// addresses, and carries out the orders of a pairing::MemberFinder (docs/network_changes.md). A
/// node that is meant for loopback sends nothing. One thread.
class NetworkWatch {
 public:
  /// Moves the node's sockets to another address of this machine.
  using Move = std::function<Result<void>(const std::string& address)>;

  /// All that it refers to must outlive it. Requires that the node has entered its cluster.
  NetworkWatch(boost::asio::any_io_executor executor, std::string name, Cluster& cluster,
               GossipLink& gossip, ClusterAdmin& admin, Move move);

  /// Watches until stop().
  [[nodiscard]] boost::asio::awaitable<void> run();
  void stop();

 private:
  void tick();
  void follow_addresses();
  void follow_wanted_address(const std::vector<net::OwnAddress>& own);
  void move_to(const std::string& address);
  void use(std::vector<net::OwnAddress> networks);
  void obey(const pairing::Findings& findings);
  void send(pairing::Beacon beacon);
  void hear(const net::OwnAddress& network, std::string_view datagram,
            const gossip::Endpoint& from);
  [[nodiscard]] std::vector<pairing::Network> named(const std::vector<net::OwnAddress>& own) const;
  [[nodiscard]] pairing::Network named(const net::OwnAddress& own) const;
  /// Logs a trouble unless it is the last one that was logged.
  void warn(std::string trouble);

  boost::asio::any_io_executor executor_;
  std::string name_;
  Cluster& cluster_;
  GossipLink& gossip_;
  ClusterAdmin& admin_;
  Move move_;
  pairing::MemberFinder finder_;
  crypto::RandomNonces nonces_;
  std::vector<net::OwnAddress> networks_;
  std::vector<net::BeaconSocket> sockets_;
  std::optional<LanAnnouncement> announcement_;
  std::string trouble_;
  boost::asio::steady_timer timer_;
  bool stopped_ = false;
};

}  // namespace murmur::daemon
