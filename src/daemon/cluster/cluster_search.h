#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/time.h"
#include "daemon/settings/node_config.h"
#include "net/own_address.h"
#include "net/pairing/pairing.h"
#include "net/peer/pairing_sockets.h"

namespace murmur::daemon {

/// Calls for clusters on this device's networks (with --gossip on loopback: on this machine), for
/// as long as it lives. One thread.
class ClusterSearch {
 public:
  /// `config` is that of the coming node, whose data folder must be free. `on_news` is called
  /// after each call and each answer, and must not destroy this object.
  ClusterSearch(const boost::asio::any_io_executor& executor, const NodeConfig& config,
                std::function<void()> on_news);

  [[nodiscard]] std::span<const pairing::FoundCluster> found() const { return joiner_.found(); }
  /// Returns this device's name as the members show it.
  [[nodiscard]] const std::string& name() const { return joiner_.name(); }
  [[nodiscard]] bool lacks_network() const { return networks_.size() == 1 && !stays_here_; }
  /// Returns whether nobody has answered for longer than that takes.
  [[nodiscard]] bool is_in_vain() const;

 private:
  void call();

  pairing::Joiner joiner_;
  bool stays_here_;
  std::function<void()> on_news_;
  std::vector<net::OwnAddress> networks_;
  std::optional<net::PairingCaller> caller_;
  boost::asio::steady_timer timer_;
  Instant began_at_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();  // a due timer cannot be cancelled
};

}  // namespace murmur::daemon
