#pragma once

#include <boost/asio/io_context.hpp>
#include <string>

#include "base/result.h"
#include "cli/options/options.h"
#include "net/endpoint.h"
#include "net/http_client.h"
#include "net/tls_certificate.h"

namespace murmur::cli {

inline constexpr const char* kDefaultNode = "http://127.0.0.1:8411";

/// The flags of the commands that talk to a running node.
struct NodeFlags {
  std::string url;           ///< empty: the node on this device (node_request.h)
  std::string api_key_path;  ///< empty: use MURMUR_API_KEY, if it is set
  std::string ca_path;       ///< empty: use this machine's trusted authorities
};

/// Returns the URL that --node means: a port alone is a node on this device.
[[nodiscard]] std::string full_url(const std::string& node);
/// Adds --node URL, --api-key-file and --ca-file.
void add_node_flags(Options& options, NodeFlags& flags);

/// A node's address, and what is needed to access it.
struct NodeAddress {
  net::Endpoint endpoint;
  net::TransportSecurity security = {};
  std::string api_key = {};  ///< a secret; empty: none is sent
};
/// Reads the flags; without a URL, looks for the node on this device. The error names the flag, and
/// no secret.
[[nodiscard]] Result<NodeAddress> node_address(const NodeFlags& flags);

[[nodiscard]] net::HttpClient client_of(boost::asio::io_context& context, const NodeAddress& node,
                                        net::HttpTimeouts timeouts = {});
/// Adds the API key to `request`.
[[nodiscard]] net::HttpRequest with_key(net::HttpRequest request, const NodeAddress& node);

}  // namespace murmur::cli
