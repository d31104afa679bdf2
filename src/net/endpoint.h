#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"
#include "net/tls_certificate.h"

namespace murmur::net {

/// Where an HTTP server listens: a TCP host and port, or a Unix socket.
struct Endpoint {
  std::string host;  ///< name or address, IPv6 without brackets; empty for a Unix socket
  std::uint16_t port = 80;
  std::string socket_path;  ///< of a Unix socket; empty for TCP
  std::string base_path;  ///< put before every target, for servers below a path; no trailing slash

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

/// Reads "http://host:port[/base]", "host:port", "unix:/path/x.sock". Drops a /v1 or route at the
/// end, which people copy from the settings of OpenAI's clients. The error says what is wrong.
[[nodiscard]] Result<Endpoint> parse_endpoint(std::string_view url);
/// Reads "https://host[:port][/base]" in the same way.
[[nodiscard]] Result<Endpoint> parse_https_endpoint(std::string_view url);
/// Writes it as a person would, for logs and errors.
[[nodiscard]] std::string to_string(const Endpoint& endpoint);
/// Returns the value of a request's Host header: "host:port".
[[nodiscard]] std::string authority(const Endpoint& endpoint);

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

/// The URL of an HTTP server that is not a node of a cluster.
struct ServerUrl {
  Endpoint endpoint;
  bool is_secure = false;  ///< https, with a certificate from a trusted authority

  friend bool operator==(const ServerUrl&, const ServerUrl&) = default;
};

/// Reads "http://host:port[/base]", "https://host[:port][/base]", "host:port" and "unix:/path".
/// The error says what is wrong.
[[nodiscard]] Result<ServerUrl> parse_server_url(std::string_view text);
/// Writes it as a person would, for logs and errors.
[[nodiscard]] std::string to_string(const ServerUrl& url);
/// Returns whether secrets may be sent to it: it uses https or runs on this machine.
[[nodiscard]] bool keeps_secrets(const ServerUrl& url);
[[nodiscard]] TransportSecurity security_of(const ServerUrl& url);

}  // namespace murmur::net
