#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/endpoint.h"

namespace murmur::net {

/// Resolves a host that a person named ("attic:7946", "10.0.0.7"; default port 7946) to all of its
/// addresses. Fails if the name is unknown or invalid.
[[nodiscard]] boost::asio::awaitable<Result<std::vector<gossip::Endpoint>>> find_gossip(
    std::string where);

}  // namespace murmur::net
