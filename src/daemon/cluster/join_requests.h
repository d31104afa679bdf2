#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/join_token.h"
#include "cluster/membership/name_book.h"
#include "net/crypto/aes_gcm.h"
#include "net/pairing/pairing.h"
#include "net/peer/pairing_sockets.h"

namespace murmur::daemon {

/// The devices on this node's network that want to join its cluster. Logs each new one with the way
/// to admit it. One thread.
class JoinRequests {
 public:
  /// `name` returns this device's name for people, and `token` what an admitted device gets.
  JoinRequests(boost::asio::any_io_executor executor, std::function<std::string()> name,
               std::function<gossip::JoinToken()> token);

  /// Listens on these networks alone. Where that fails, it logs the reason: devices can still join
  /// with a token.
  void listen(const std::vector<net::OwnAddress>& networks);

  [[nodiscard]] std::vector<pairing::JoinRequest> waiting() const;
  /// Admits the device that shows these digits; spaces in them are ignored. If another key has its
  /// name among `names`, the first call only returns a warning.
  [[nodiscard]] Result<pairing::Reveal> admit(std::string_view digits,
                                              const membership::NameBook& names);

 private:
  [[nodiscard]] std::optional<std::string> answer(std::string_view datagram);
  void announce_new();

  boost::asio::any_io_executor executor_;
  std::function<gossip::JoinToken()> token_;
  crypto::RandomNonces nonces_;
  pairing::Admitter admitter_;
  std::vector<pairing::JoinRequest> announced_;
  std::string warned_;  // the nonce of the device that the last warning was about
  std::vector<net::PairingListener> listeners_;
};

}  // namespace murmur::daemon
