#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <string_view>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"
#include "net/own_address.h"

namespace murmur::net {

/// Sends datagrams to the multicast group on one network, and hears those of others there.
class BeaconSocket {
 public:
  /// Must not destroy the socket.
  using OnDatagram = std::function<void(std::string_view datagram, const gossip::Endpoint& from)>;

  /// The error says why this network cannot be used.
  [[nodiscard]] static Result<BeaconSocket> open(const boost::asio::any_io_executor& executor,
                                                 const OwnAddress& network, OnDatagram on_datagram);
  ~BeaconSocket();
  BeaconSocket(BeaconSocket&&) noexcept;
  BeaconSocket& operator=(BeaconSocket&&) = delete;
  BeaconSocket(const BeaconSocket&) = delete;
  BeaconSocket& operator=(const BeaconSocket&) = delete;

  [[nodiscard]] const OwnAddress& network() const;
  void send(std::string_view datagram);

 private:
  struct Sockets;
  explicit BeaconSocket(std::shared_ptr<Sockets> sockets);

  std::shared_ptr<Sockets> sockets_;
};

}  // namespace murmur::net
