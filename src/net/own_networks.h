#pragma once

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cluster/gossip/endpoint.h"
#include "net/asio.h"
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

/// Returns a line that names the network of an address on every day, and whichever address the
/// machine has there. Many networks have the same subnet, so it is "ADDRESS/MASK ROUTER" with the
/// router's hardware address or, without one, the interface. If the system does not know that
/// address, sends the router an empty datagram and blocks for at most `patience`.
[[nodiscard]] std::string network_name(const OwnAddress& own, Duration patience);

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

// The multicast group in which devices meet, on one network of this machine, with IPv4 or IPv6. No
// datagram leaves that network.

inline constexpr std::uint16_t kPairingPort = 8413;

/// Returns where to send datagrams for the group on this network.
[[nodiscard]] asio::ip::udp::endpoint group_on(const OwnAddress& network);

/// Opens a socket that hears only the group, and only on this network's interface. Several nodes on
/// one machine can do that at the same time.
[[nodiscard]] error_code open_to_group(asio::ip::udp::socket& socket, const OwnAddress& network);

/// Opens a socket that sends to the group and to neighbours, and never blocks. It has `port` if
/// that is free, else any.
[[nodiscard]] error_code open_to_neighbours(asio::ip::udp::socket& socket,
                                            const OwnAddress& network, std::uint16_t port);

void close_quietly(asio::ip::udp::socket& socket);

/// Calls `on_datagram(bytes, sender)` for each datagram until the socket is closed. `owner` keeps
/// the socket alive until then.
template <class OnDatagram>
void hear_datagrams(std::shared_ptr<void> owner, asio::ip::udp::socket& socket,
                    OnDatagram on_datagram) {
  struct Datagram {
    std::array<char, 2048> bytes{};
    asio::ip::udp::endpoint from;
  };
  auto datagram = std::make_shared<Datagram>();
  Datagram& into = *datagram;
  socket.async_receive_from(
      asio::buffer(into.bytes), into.from,
      [owner = std::move(owner), &socket, datagram = std::move(datagram),
       on_datagram = std::move(on_datagram)](const error_code& ec, std::size_t size) mutable {
        if (!socket.is_open() || ec == asio::error::operation_aborted) { return; }
        // An error here is about an earlier datagram that did not arrive.
        if (!ec) { on_datagram(std::string_view(datagram->bytes.data(), size), datagram->from); }
        hear_datagrams(std::move(owner), socket, std::move(on_datagram));
      });
}

}  // namespace murmur::net
