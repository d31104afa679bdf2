#include "net/own_address.h"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <optional>
#include <string_view>
#include <tuple>

#include "net/asio.h"
#include "net/endpoint.h"
#include "platform/sockets.h"

namespace murmur::net {
namespace {

using asio::ip::udp;

/// Interface names of Docker, Podman, libvirt, LXC, Kubernetes, VirtualBox and VMware; then
/// those of macOS and Windows for virtual machines.
constexpr auto kVirtualNames = std::to_array<std::string_view>(
    {"docker", "br-", "veth", "virbr", "podman", "cni", "lxc", "lxd", "flannel", "cali", "vbox",
     "vmnet", "bridge10", "vEthernet (WSL", "vEthernet (Default", "VirtualBox", "VMware"});

/// Documentation addresses, which nobody has (RFC 5737, RFC 3849): only the route to them is
/// needed.
constexpr const char* kSomewhereV4 = "192.0.2.1";
constexpr const char* kSomewhereV6 = "2001:db8::1";

/// Returns the source address of packets to `there`. Connecting a UDP socket sends nothing.
std::optional<asio::ip::address> source_of_way_to(const char* there) {
  asio::io_context context;
  udp::socket socket(context);
  const udp::endpoint target(asio::ip::make_address(there), 9);  // discard
  error_code ec;
  socket.open(target.protocol(), ec);
  if (!ec) { socket.connect(target, ec); }
  if (ec) { return std::nullopt; }
  const auto here = socket.local_endpoint(ec);
  return ec ? std::nullopt : std::optional(here.address());
}

bool is_reachable(const asio::ip::address& address) {
  if (address.is_loopback() || address.is_unspecified() || address.is_multicast()) { return false; }
  return address.is_v4() || !address.to_v6().is_link_local();
}

}  // namespace

bool is_virtual(std::string_view interface) {
  return std::any_of(kVirtualNames.begin(), kVirtualNames.end(),
                     [&](std::string_view name) { return interface.starts_with(name); });
}

bool is_own_address(const std::string& address) {
  error_code ec;
  const udp::endpoint here(asio::ip::make_address(address, ec), 0);
  if (ec) { return false; }
  asio::io_context context;
  udp::socket socket(context);
  socket.open(here.protocol(), ec);
  if (!ec) { socket.bind(here, ec); }
  return !ec;
}

std::optional<gossip::Endpoint> source_toward(const gossip::Endpoint& there) {
  const auto named = parse_host_port(to_string(there), /*port_min=*/0);
  const auto source = source_of_way_to(named.value().host.c_str());
  return source ? gossip_endpoint(source->to_string(), 0) : std::nullopt;
}

void order_by_use(std::vector<OwnAddress>& addresses) {
  const auto rank = [](const OwnAddress& it) {
    return std::tuple(is_virtual(it.interface), it.is_tunnel, !it.on_default_route, !it.is_v4);
  };
  std::ranges::stable_sort(addresses, {}, rank);
}

std::optional<std::string> address_to_follow(const std::string& current,
                                             const std::vector<OwnAddress>& own) {
  const bool there = std::any_of(own.begin(), own.end(), [&](const OwnAddress& it) {
    return it.address == current && !is_virtual(it.interface);
  });
  if (there || own.empty() || is_virtual(own.front().interface)) { return std::nullopt; }
  return own.front().address;
}

std::vector<OwnAddress> own_addresses() {
  const auto default_v4 = source_of_way_to(kSomewhereV4);
  const auto default_v6 = source_of_way_to(kSomewhereV6);
  std::vector<OwnAddress> found;
  for (const auto& [address, interface, index, prefix_bits, is_tunnel] :
       platform::interface_addresses()) {
    if (!is_reachable(address)) { continue; }
    // The kernel lists a new IPv6 address while it still checks that no neighbour has it.
    if (address.is_v6() && !is_own_address(address.to_string())) { continue; }
    found.push_back({.address = address.to_string(),
                     .interface = interface,
                     .is_v4 = address.is_v4(),
                     .is_tunnel = is_tunnel,
                     .on_default_route = address == default_v4 || address == default_v6,
                     .prefix_bits = prefix_bits,
                     .interface_index = index});
  }
  order_by_use(found);
  return found;
}

}  // namespace murmur::net
