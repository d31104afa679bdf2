#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "net/own_address.h"

namespace murmur::net {

// The sockets of the pairing protocol (docs/dev/pairing.md): a device that wants to join calls all
// members on its networks by multicast, and they answer. No datagram leaves the local network.

/// A member's side: hears calls on the network of one of this machine's addresses. Several nodes on
/// one machine can listen at the same time.
class PairingListener {
 public:
  /// Returns the answer to a call, if there is one.
  using OnCall = std::function<std::optional<std::string>(std::string_view datagram)>;

  /// The error says why this member cannot hear devices.
  [[nodiscard]] static Result<PairingListener> open(const boost::asio::any_io_executor& executor,
                                                    const OwnAddress& network, OnCall on_call);
  ~PairingListener();
  PairingListener(PairingListener&&) noexcept;

 private:
  struct Sockets;
  explicit PairingListener(std::shared_ptr<Sockets> sockets);

  std::shared_ptr<Sockets> sockets_;
};

/// The joining device's side.
class PairingCaller {
 public:
  using OnAnswer = std::function<void(std::string_view datagram)>;

  /// Calls on all these networks. Ignores those that cannot be used.
  PairingCaller(const boost::asio::any_io_executor& executor, std::span<const OwnAddress> networks,
                OnAnswer on_answer);
  ~PairingCaller();
  PairingCaller(PairingCaller&&) noexcept;
  PairingCaller& operator=(PairingCaller&&) = delete;

  void call(std::string_view datagram);

 private:
  struct Sockets;

  std::shared_ptr<Sockets> sockets_;
};

}  // namespace murmur::net
