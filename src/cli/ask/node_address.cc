#include "cli/ask/node_address.h"

#include <utility>

#include "base/text_decoder.h"
#include "cli/ask/node_request.h"
#include "daemon/settings/user_access.h"
#include "net/endpoint.h"
#include "platform/process.h"
#include "platform/text_files.h"
#include "server/http/gate.h"

namespace murmur::cli {
namespace {

// A whole system's authorities have some hundred kilobytes.
constexpr std::size_t kCaBytesMax = 4U << 20U;

Result<net::TlsAuthoritiesPtr> authorities(const std::string& path) {
  if (path.empty()) { return net::system_authorities(); }
  const Result<std::string> pem = read_text_file(path, kCaBytesMax, Alphabet::Ascii);
  if (!pem) { return Error{"--ca-file: " + pem.error().message}; }
  auto read = net::authorities_of(*pem);
  if (!read) { return Error{"--ca-file: " + path + " " + read.error().message}; }
  return read;
}

/// Returns the first key of a file, so that a node's own key file can be used.
Result<std::string> api_key(const std::string& path) {
  if (!path.empty()) {
    auto keys = daemon::read_api_keys(path);
    if (!keys) { return Error{"--api-key-file: " + keys.error().message}; }
    return Result<std::string>(boost::system::in_place_value, std::move(keys->front()));
  }
  std::string key = platform::variable("MURMUR_API_KEY");
  const Result<void> good = key.empty() ? Result<void>() : http::check_api_key(key);
  if (!good) { return Error{"MURMUR_API_KEY: " + good.error().message}; }
  return Result<std::string>(boost::system::in_place_value, std::move(key));
}

/// Returns the URL for what a user gave as --node.
Result<std::string> meant_url(const std::string& node) {
  std::string url = full_url(node);
  if (node.empty()) {
    const Result<daemon::RunningNode> usual = find_usual_node();
    if (!usual) { return usual.error(); }
    url = usual->url;
  } else if (url.find_first_of(":/") == std::string::npos) {
    if (const auto named = nodes_named(node); named.size() == 1) { url = named.front().url; }
  }
  return Result<std::string>(boost::system::in_place_value, std::move(url));
}

}  // namespace

void add_node_flags(Options& options, NodeFlags& flags) {
  options.add({"--node", "URL",
               "Address of the node, or the port or name of one on this device; default: the node "
               "that runs on this device"},
              text_into(flags.url));
  options.add(
      {"--api-key-file", "FILE",
       "File with the API key, if the node needs one; or put the key itself in MURMUR_API_KEY"},
      text_into(flags.api_key_path));
  options.add({"--ca-file", "FILE",
               "Certificate authorities to trust for https://, instead of the system's"},
              text_into(flags.ca_path));
}

std::string full_url(const std::string& node) {
  const bool is_port = node.find_first_not_of("0123456789") == std::string::npos;
  return is_port ? "http://127.0.0.1:" + node : node;
}

Result<NodeAddress> node_address(const NodeFlags& flags) {
  const Result<std::string> meant = meant_url(flags.url);
  if (!meant) { return meant.error(); }
  const Result<net::ServerUrl> url = net::parse_server_url(*meant);
  if (!url) { return Error{"--node " + flags.url + ": " + url.error().message}; }
  NodeAddress address{.endpoint = url->endpoint};
  if (url->is_secure) {
    Result<net::TlsAuthoritiesPtr> trusted = authorities(flags.ca_path);
    if (!trusted) { return trusted.error(); }
    address.security = net::TlsHost{*std::move(trusted), address.endpoint.host};
  }
  Result<std::string> key = api_key(flags.api_key_path);
  if (!key) { return key.error(); }
  address.api_key = *std::move(key);
  return address;
}

net::HttpClient client_of(boost::asio::io_context& context, const NodeAddress& node,
                          net::HttpTimeouts timeouts) {
  return net::HttpClient(context.get_executor(), node.endpoint, timeouts, node.security);
}

net::HttpRequest with_key(net::HttpRequest request, const NodeAddress& node) {
  if (!node.api_key.empty()) {
    request.headers.emplace_back("Authorization", "Bearer " + node.api_key);
  }
  return request;
}

}  // namespace murmur::cli
