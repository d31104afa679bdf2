#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/cluster_admin.h"
#include "daemon/cluster/gossip_link.h"
#include "daemon/cluster/lan_discovery.h"
#include "daemon/settings/cluster_config.h"
#include "daemon/settings/node_config.h"
#include "net/crypto/aes_gcm.h"
#include "net/own_address.h"
#include "net/pairing/member_finder.h"
#include "net/peer/beacon_socket.h"

namespace murmur::daemon {

/// Keeps a node in touch with its cluster while the machine's networks change: follows the
/// addresses, and carries out the orders of a pairing::MemberFinder (docs/dev/devices.md). A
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

// The addresses with which a node starts, on a machine that may still be waiting for its own.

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
