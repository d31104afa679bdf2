#include "net/endpoint.h"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>
#include <utility>

#include "base/numbers.h"
#include "net/asio.h"

namespace murmur::net {
namespace {

constexpr std::string_view kUnixPrefix = "unix:";
constexpr std::string_view kHttpPrefix = "http://";
constexpr std::string_view kSecure = "https://";
constexpr std::size_t kUrlBytesMax = 2048;

Error about(std::string_view url, std::string_view what) {
  return Error{"\"" + std::string(url) + "\": " + std::string(what)};
}

bool is_printable(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}

Result<Endpoint> parse_socket(std::string_view url) {
  std::string_view path = url.substr(kUnixPrefix.size());
  if (path.starts_with("///")) { path.remove_prefix(2); }
  if (!path.starts_with('/')) {
    return about(url, "a socket must have the form unix:/path/to/socket");
  }
  Endpoint endpoint;
  endpoint.socket_path = path;
  return endpoint;
}

/// Returns an error for parts that are valid in a URL but not supported here; empty if there are
/// none.
std::string_view surplus_of(const boost::urls::url_view& url) {
  if (url.has_userinfo()) { return "a user name or password is not supported"; }
  if (url.has_query() || url.has_fragment()) {
    return "a query or fragment after the path is not supported";
  }
  return {};
}

/// Returns the path prefix of all requests to a server whose URL has the path `path`. Drops a
/// trailing /v1 or route: every target already has them.
std::string base_path_of(std::string_view path) {
  for (const std::string_view end : {"/chat/completions", "/models", "/v1"}) {
    path = path.substr(0, path.find_last_not_of('/') + 1);
    const std::string_view before = path.substr(0, path.size() - std::min(end.size(), path.size()));
    const bool is_end = path.ends_with(end) && (end == "/v1" || before.ends_with("/v1"));
    if (is_end) { path = before; }
  }
  return std::string(path.substr(0, path.find_last_not_of('/') + 1));
}

Result<Endpoint> from_parsed(std::string_view url, const boost::urls::url_view& parsed,
                             std::uint16_t usual_port) {
  const std::string_view surplus = surplus_of(parsed);
  if (!surplus.empty()) { return about(url, surplus); }
  Endpoint endpoint;
  endpoint.host = parsed.host_address();
  if (endpoint.host.empty() || !is_printable(endpoint.host)) {
    return about(url, "the host is missing or invalid");
  }
  // Boost.URL's port_number() wraps around at 65536.
  endpoint.port = parsed.has_port() ? number_or<std::uint16_t>(parsed.port(), 0) : usual_port;
  if (endpoint.port == 0) { return about(url, "the port must be from 1 to 65535"); }
  endpoint.base_path = base_path_of({parsed.encoded_path().data(), parsed.encoded_path().size()});
  return endpoint;
}

}  // namespace

Result<Endpoint> parse_endpoint(std::string_view url) {
  if (url.empty()) { return Error{"an address is missing"}; }
  if (url.size() > kUrlBytesMax) { return Error{"an address is too long"}; }
  if (url.find('\0') != url.npos) { return Error{"an address contains a NUL"}; }
  if (url.starts_with(kUnixPrefix)) { return parse_socket(url); }
  if (!is_printable(url)) {
    return about(url, "spaces, control and non-ASCII characters are not allowed");
  }
  if (url.starts_with("https://")) {
    return about(
        url,
        "https is supported only between nodes of a cluster (murmur join); use http://, or "
        "a TLS proxy on this machine");
  }

  const bool has_scheme = url.find("://") != url.npos;
  const std::string whole = has_scheme ? std::string(url) : std::string(kHttpPrefix).append(url);
  const auto parsed = boost::urls::parse_uri(whole);
  if (!parsed || parsed->scheme_id() != boost::urls::scheme::http) {
    return about(url, "expected http://host:port, host:port or unix:/path");
  }
  constexpr std::uint16_t kUsualPort = 80;
  return from_parsed(url, *parsed, kUsualPort);
}

Result<Endpoint> parse_https_endpoint(std::string_view url) {
  if (url.size() > kUrlBytesMax) { return Error{"an address is too long"}; }
  const auto parsed = boost::urls::parse_uri(url);
  if (!parsed || parsed->scheme_id() != boost::urls::scheme::https) {
    return about(url, "expected https://host or https://host:port");
  }
  constexpr std::uint16_t kUsualPort = 443;
  return from_parsed(url, *parsed, kUsualPort);
}

std::string to_string(const Endpoint& endpoint) {
  if (!endpoint.socket_path.empty()) { return std::string(kUnixPrefix) + endpoint.socket_path; }
  return std::string(kHttpPrefix) + authority(endpoint) + endpoint.base_path;
}

std::string authority(const Endpoint& endpoint) {
  if (!endpoint.socket_path.empty()) { return "localhost"; }
  return join_host_port(endpoint.host, endpoint.port);
}

namespace {

constexpr std::size_t kHostBytesMax = 253;  // of a DNS name

bool is_host_character(char c) { return c > ' ' && c < '\x7f' && c != '[' && c != ']' && c != '/'; }

struct Parts {
  std::string_view host;
  std::string_view port;
  bool has_port = false;
};

/// Splits at the colon between host and port, not between two groups of an IPv6 address.
std::optional<Parts> divided(std::string_view text) {
  if (text.starts_with('[')) {
    const std::size_t end = text.find(']');
    if (end == text.npos) { return std::nullopt; }
    const std::string_view rest = text.substr(end + 1);
    if (!rest.empty() && !rest.starts_with(':')) { return std::nullopt; }
    return Parts{text.substr(1, end - 1), rest.empty() ? rest : rest.substr(1), !rest.empty()};
  }
  const std::size_t colon = text.find(':');
  if (colon == text.npos || text.find(':', colon + 1) != text.npos) { return Parts{text, {}}; }
  return Parts{text.substr(0, colon), text.substr(colon + 1), true};
}

}  // namespace

Result<HostPort> parse_host_port(std::string_view text, std::uint16_t port_min) {
  const auto parts = divided(text);
  const bool good = parts && !parts->host.empty() && parts->host.size() <= kHostBytesMax &&
                    std::all_of(parts->host.begin(), parts->host.end(), is_host_character);
  if (!good) { return Error{"expected HOST or HOST:PORT"}; }
  HostPort read{std::string(parts->host), std::nullopt};
  if (!parts->has_port) { return read; }
  read.port = as_number_within<std::uint16_t>(parts->port, port_min, UINT16_MAX);
  if (!read.port) {
    return Error{"the port must be from " + std::to_string(port_min) + " to 65535"};
  }
  return read;
}

std::string join_host_port(const std::string& host, std::uint16_t port) {
  const bool is_v6 = host.find(':') != std::string::npos;
  return (is_v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::optional<gossip::Endpoint> gossip_endpoint(std::string_view address, std::uint16_t port) {
  error_code ec;
  const auto parsed = asio::ip::make_address(std::string(address), ec);
  if (ec) { return std::nullopt; }
  if (parsed.is_v4()) {
    const auto bytes = parsed.to_v4().to_bytes();
    return *gossip::Endpoint::from_bytes(
        {reinterpret_cast<const char*>(bytes.data()), bytes.size()}, port);
  }
  if (parsed.to_v6().scope_id() != 0) { return std::nullopt; }
  const auto bytes = parsed.to_v6().to_bytes();
  return *gossip::Endpoint::from_bytes({reinterpret_cast<const char*>(bytes.data()), bytes.size()},
                                       port);
}

bool is_loopback(std::string_view address) {
  error_code ec;
  const auto parsed = asio::ip::make_address(std::string(address), ec);
  return !ec && parsed.is_loopback();
}

Result<ServerUrl> parse_server_url(std::string_view text) {
  const bool is_secure = text.starts_with(kSecure);
  auto endpoint = is_secure ? parse_https_endpoint(text) : parse_endpoint(text);
  if (!endpoint) { return endpoint.error(); }
  return ServerUrl{*std::move(endpoint), is_secure};
}

std::string to_string(const ServerUrl& url) {
  if (!url.is_secure) { return to_string(url.endpoint); }
  return std::string(kSecure) + authority(url.endpoint) + url.endpoint.base_path;
}

bool keeps_secrets(const ServerUrl& url) {
  const Endpoint& at = url.endpoint;
  return url.is_secure || !at.socket_path.empty() || at.host == "localhost" || is_loopback(at.host);
}

TransportSecurity security_of(const ServerUrl& url) {
  if (!url.is_secure) { return {}; }
  return TlsHost{system_authorities(), url.endpoint.host};
}

}  // namespace murmur::net
