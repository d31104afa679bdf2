#include "net/own_networks.h"

#include <algorithm>
#include <bit>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/multicast.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>
#include <boost/asio/ip/unicast.hpp>
#include <cstddef>
#include <iterator>
#include <map>
#include <thread>
#include <tuple>

#include "base/result.h"
#include "net/endpoint.h"
#include "platform/router.h"
#include "platform/sockets.h"

namespace murmur::net {
namespace {

constexpr std::size_t kNetworksMax = 8;

bool is_same_network(const OwnAddress& one, const OwnAddress& other) {
  const auto there = gossip_endpoint(other.address, 0);
  return one.interface == other.interface && there && is_in_subnet(one, *there);
}

std::vector<OwnAddress> containing(const gossip::Endpoint& there,
                                   std::span<const OwnAddress> networks) {
  std::vector<OwnAddress> found;
  std::copy_if(networks.begin(), networks.end(), std::back_inserter(found),
               [&](const OwnAddress& own) { return is_in_subnet(own, there); });
  return found;
}

std::string subnet_of(const OwnAddress& own) {
  namespace ip = asio::ip;
  const auto bits = static_cast<unsigned short>(std::min(own.prefix_bits, own.is_v4 ? 32U : 128U));
  if (own.is_v4) {
    const ip::network_v4 subnet(ip::make_address_v4(own.address), bits);
    return subnet.network().to_string() + "/" + subnet.netmask().to_string();
  }
  const auto prefix = [bits](const std::string& address) {
    return ip::network_v6(ip::make_address_v6(address), bits).network().to_string();
  };
  return prefix(own.address) + "/" + prefix("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff");
}

}  // namespace

std::string network_name(const OwnAddress& own, Duration patience) {
  constexpr std::uint16_t kDiscardPort = 9;
  constexpr auto kPause = std::chrono::milliseconds(20);
  platform::Router router = platform::router_behind(own.interface, own.interface_index);
  if (router.address != 0 && router.hardware.empty() && !own.is_tunnel) {
    asio::io_context context;
    asio::ip::udp::socket socket(context);
    const asio::ip::address_v4 to(std::bit_cast<asio::ip::address_v4::bytes_type>(router.address));
    error_code ec;
    if (!open_to_neighbours(socket, own, 0)) {
      socket.send_to(asio::const_buffer(), {to, kDiscardPort}, 0, ec);
    }
    for (; router.hardware.empty() && patience >= kPause; patience -= kPause) {
      std::this_thread::sleep_for(kPause);
      router = platform::router_behind(own.interface, own.interface_index);
    }
  }
  return subnet_of(own) + " " + (router.hardware.empty() ? own.interface : router.hardware);
}

bool is_in_subnet(const OwnAddress& own, const gossip::Endpoint& there) {
  const auto here = gossip_endpoint(own.address, 0);
  if (!here || here->is_v4() != there.is_v4()) { return false; }
  const std::size_t bits = std::min<std::size_t>(own.prefix_bits, 8 * there.address().size());
  for (std::size_t bit = 0; bit < bits; ++bit) {
    const auto differing =
        static_cast<unsigned char>(here->address()[bit / 8] ^ there.address()[bit / 8]);
    if ((differing & (0x80U >> (bit % 8))) != 0) { return false; }
  }
  return true;
}

std::vector<OwnAddress> networks_of(std::span<const OwnAddress> own, const std::string& current) {
  std::vector<OwnAddress> networks;
  for (const OwnAddress& each : own) {
    const bool is_current = each.address == current;
    const auto same = std::find_if(networks.begin(), networks.end(),
                                   [&](const OwnAddress& it) { return is_same_network(it, each); });
    if (same != networks.end()) {
      if (is_current) { *same = each; }
    } else if (networks.size() == kNetworksMax) {
      if (is_current) { networks.back() = each; }
    } else if (is_current || !is_virtual(each.interface)) {
      networks.push_back(each);
    }
  }
  return networks;
}

bool has_network(std::span<const OwnAddress> own, bool is_v4) {
  return std::any_of(own.begin(), own.end(), [&](const OwnAddress& it) {
    return it.is_v4 == is_v4 && !is_virtual(it.interface);
  });
}

std::vector<OwnAddress> ways_to(const gossip::Endpoint& there, std::span<const OwnAddress> networks,
                                const Router& router) {
  std::vector<OwnAddress> ways = containing(there, networks);
  if (!ways.empty()) { return ways; }
  const auto source = router(there);
  return source ? containing(*source, networks) : ways;
}

std::string address_toward(std::span<const gossip::Endpoint> expected,
                           std::span<const OwnAddress> networks, const std::string& current,
                           const Router& router) {
  MURMUR_ASSERT(!networks.empty());
  std::map<std::string, std::size_t> contained;
  std::map<std::string, std::size_t> reached;
  for (const gossip::Endpoint& there : expected) {
    for (const OwnAddress& way : containing(there, networks)) { ++contained[way.address]; }
    for (const OwnAddress& way : ways_to(there, networks, router)) { ++reached[way.address]; }
  }
  // IPv6 addresses often come first at boot, but a node there cannot gossip with one on IPv4.
  const bool prefers_v4 = networks.front().is_v4;
  const auto rank = [&](const OwnAddress& it) {
    return std::tuple(contained[it.address], reached[it.address], prefers_v4 && it.is_v4,
                      it.address == current);
  };
  return std::ranges::max_element(networks, {}, rank)->address;
}

namespace {

using asio::ip::udp;

constexpr const char* kGroupV4 = "239.255.84.13";  // for private use (RFC 2365)
constexpr const char* kGroupV6 = "ff12::8413";     // transient, for one link (RFC 4291, 2.7)
constexpr int kHops = 1;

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
  if (!ec) { ec = platform::bind_to_group(socket, group); }
  if (ec) { return ec; }
  if (!network.is_v4) {
    socket.set_option(join_group(group.address().to_v6(), network.interface_index), ec);
    return ec;
  }
  socket.set_option(join_group(group.address().to_v4(), own.to_v4()), ec);
  return ec;
}

error_code open_to_neighbours(udp::socket& socket, const OwnAddress& network, std::uint16_t port) {
  using asio::ip::multicast::outbound_interface;
  error_code ec;
  const asio::ip::address own = asio::ip::make_address(network.address, ec);
  if (!ec) { socket.open(own.is_v4() ? udp::v4() : udp::v6(), ec); }
  if (!ec) { socket.bind({own, port}, ec); }
  // Windows says "access denied" if another user has the port.
  if (ec == asio::error::address_in_use || ec == asio::error::access_denied) {
    socket.bind({own, 0}, ec);
  }
  if (ec) { return ec; }
  platform::ignore_refusals(socket);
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
