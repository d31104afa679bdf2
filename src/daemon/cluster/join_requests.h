#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "net/crypto/aes_gcm.h"
#include "net/pairing/pairing.h"
#include "net/peer/pairing_sockets.h"

namespace murmur::daemon {

/// The devices on this node's network that want to join its cluster. Logs each new one with the way
/// to admit it. One thread.
class JoinRequests {
 public:
  /// `node` is this node's name. `token` returns what an admitted device gets.
  JoinRequests(boost::asio::any_io_executor executor, const std::string& node,
               std::function<gossip::JoinToken()> token);

  /// Listens on these networks alone. Where that fails, it logs the reason: devices can still join
  /// with a token.
  void listen(const std::vector<net::OwnAddress>& networks);

  [[nodiscard]] std::vector<pairing::JoinRequest> waiting() const;
  /// Admits the device that shows these digits; spaces in them are ignored.
  [[nodiscard]] Result<pairing::JoinRequest> admit(std::string_view digits);

 private:
  [[nodiscard]] std::optional<std::string> answer(std::string_view datagram);
  void announce_new();

  boost::asio::any_io_executor executor_;
  std::function<gossip::JoinToken()> token_;
  crypto::RandomNonces nonces_;
  pairing::Admitter admitter_;
  std::vector<pairing::JoinRequest> announced_;
  std::vector<net::PairingListener> listeners_;
};

}  // namespace murmur::daemon
