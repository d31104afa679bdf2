#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "net/endpoint.h"

namespace murmur::daemon {

/// A peer from the configuration.
struct PeerOption {
  std::string name;  ///< in traces and logs; default: host:port
  net::Endpoint endpoint;
  std::string model;  ///< empty: the peer is a murmur node and answers with its local model
};

/// Parses "[NAME=]URL[#MODEL]", such as "attic=http://127.0.0.1:8421" or
/// "http://10.0.0.2:8080#qwen2.5-3b". NAME contains only letters, digits, '-', '_' and '.'. Without
/// a model the host must be this machine: between machines nodes use only TLS, which needs gossip.
[[nodiscard]] Result<PeerOption> parse_peer_option(std::string_view text);

}  // namespace murmur::daemon
