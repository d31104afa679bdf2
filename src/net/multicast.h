#pragma once

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "net/asio.h"
#include "net/own_address.h"

// The multicast group in which devices meet, on one network of this machine, with IPv4 or IPv6. No
// datagram leaves that network.
namespace murmur::net {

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
