#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"

namespace murmur::net {

/// A host name or address, and its port, as people write them.
struct HostPort {
  std::string host;  ///< IPv6 without brackets
  std::optional<std::uint16_t> port;
};

/// Reads "10.0.0.7", "10.0.0.7:7946", "attic:7946", "[fe80::1]:7946", "fe80::1". The error says
/// what is wrong. With `port_min` 0, port 0 is valid too: any free port for a node to listen on.
[[nodiscard]] Result<HostPort> parse_host_port(std::string_view text, std::uint16_t port_min = 1);
/// Writes a host and its port as parse_host_port() reads them.
[[nodiscard]] std::string join_host_port(const std::string& host, std::uint16_t port);

/// Returns the endpoint if `address` is numeric and has no zone (fe80::1%eth0), which means nothing
/// on other machines.
[[nodiscard]] std::optional<gossip::Endpoint> gossip_endpoint(std::string_view address,
                                                              std::uint16_t port);
/// Returns whether `address` is a numeric loopback address: in 127.0.0.0/8, or ::1.
[[nodiscard]] bool is_loopback(std::string_view address);

}  // namespace murmur::net
