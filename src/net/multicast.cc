#include "net/multicast.h"

#include <boost/asio/ip/multicast.hpp>
#include <boost/asio/ip/unicast.hpp>

namespace murmur::net {
namespace {

using asio::ip::udp;

constexpr const char* kGroupV4 = "239.255.84.13";  // for private use (RFC 2365)
constexpr const char* kGroupV6 = "ff12::8413";     // transient, for one link (RFC 4291, 2.7)
constexpr int kHops = 1;

/// By default a socket on Linux hears every group that any program on the machine has joined.
using HearsAllGroups = asio::detail::socket_option::boolean<IPPROTO_IP, IP_MULTICAST_ALL>;

}  // namespace

udp::endpoint group_on(const OwnAddress& network) {
  if (network.is_v4) { return {asio::ip::make_address_v4(kGroupV4), kPairingPort}; }
  asio::ip::address_v6 group = asio::ip::make_address_v6(kGroupV6);
  group.scope_id(network.interface_index);
  return {group, kPairingPort};
}

error_code open_to_group(udp::socket& socket, const OwnAddress& network) {
  using asio::ip::multicast::join_group;
  const udp::endpoint group = group_on(network);
  error_code ec;
  const asio::ip::address own = asio::ip::make_address(network.address, ec);
  if (!ec) { socket.open(group.protocol(), ec); }
  if (!ec) { socket.set_option(udp::socket::reuse_address(true), ec); }
  // With the group's address it hears nothing that was sent to this machine alone.
  if (!ec) { socket.bind(group, ec); }
  if (ec) { return ec; }
  if (!network.is_v4) {
    socket.set_option(join_group(group.address().to_v6(), network.interface_index), ec);
    return ec;
  }
  socket.set_option(HearsAllGroups(false), ec);
  if (!ec) { socket.set_option(join_group(group.address().to_v4(), own.to_v4()), ec); }
  return ec;
}

error_code open_to_neighbours(udp::socket& socket, const OwnAddress& network, std::uint16_t port) {
  using asio::ip::multicast::outbound_interface;
  error_code ec;
  const asio::ip::address own = asio::ip::make_address(network.address, ec);
  if (!ec) { socket.open(own.is_v4() ? udp::v4() : udp::v6(), ec); }
  if (!ec) { socket.bind({own, port}, ec); }
  if (ec == asio::error::address_in_use) { socket.bind({own, 0}, ec); }
  if (ec) { return ec; }
  socket.set_option(
      own.is_v4() ? outbound_interface(own.to_v4()) : outbound_interface(network.interface_index),
      ec);
  if (!ec) { socket.set_option(asio::ip::multicast::hops(kHops), ec); }
  if (!ec) { socket.set_option(asio::ip::unicast::hops(kHops), ec); }
  if (!ec) { socket.non_blocking(true, ec); }
  return ec;
}

void close_quietly(udp::socket& socket) {
  error_code ignored;  // errors while closing do not matter
  socket.close(ignored);
}

}  // namespace murmur::net
