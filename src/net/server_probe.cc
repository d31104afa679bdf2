#include "net/server_probe.h"

#include <algorithm>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/asio.h"
#include "net/connection.h"
#include "net/own_networks.h"

namespace murmur::net {
namespace {

std::vector<OwnAddress> home_networks() {
  // Loopback, link-local addresses, RFC 1918 and 4193, and the range of VPNs such as Tailscale.
  constexpr std::array<std::pair<const char*, unsigned>, 10> kReserved{{{"127.0.0.0", 8},
                                                                        {"0.0.0.0", 32},
                                                                        {"::", 127},
                                                                        {"169.254.0.0", 16},
                                                                        {"fe80::", 10},
                                                                        {"10.0.0.0", 8},
                                                                        {"172.16.0.0", 12},
                                                                        {"192.168.0.0", 16},
                                                                        {"fc00::", 7},
                                                                        {"100.64.0.0", 10}}};
  std::vector<OwnAddress> networks = own_addresses();
  for (const auto& [address, bits] : kReserved) {
    networks.push_back({.address = address, .prefix_bits = bits});
  }
  return networks;
}

}  // namespace

asio::awaitable<Result<void>> probe_server(Endpoint endpoint) {
  const auto executor = co_await asio::this_coro::executor;
  Connection connection(executor, std::move(endpoint), HttpTimeouts(), TransportSecurity());
  connection.begin();
  const error_code ec = co_await connection.open();
  connection.end();
  if (ec) { co_return Error{ec.message()}; }
  co_return Result<void>();
}

asio::awaitable<bool> is_at_home(Endpoint endpoint) {
  if (!endpoint.socket_path.empty()) { co_return true; }
  asio::ip::tcp::resolver resolver(co_await asio::this_coro::executor);
  const auto [ec, results] = co_await resolver.async_resolve(
      endpoint.host, "", asio::ip::tcp::resolver::flags{}, kNoThrow);
  const std::vector<OwnAddress> networks = home_networks();
  co_return !ec && std::ranges::all_of(results, [&](const auto& result) {
    const std::string address = result.endpoint().address().to_string();
    const auto there = gossip_endpoint(address.substr(0, address.find('%')), 0);
    return there && std::ranges::any_of(
                        networks, [&](const OwnAddress& it) { return is_in_subnet(it, *there); });
  });
}

}  // namespace murmur::net
