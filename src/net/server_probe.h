#pragma once

#include <boost/asio/awaitable.hpp>

#include "base/result.h"
#include "net/endpoint.h"

namespace murmur::net {

/// Connects to a server and closes the connection without a word. The error says why nothing
/// listens there: the name is not found, there is no route, or the connection is refused.
[[nodiscard]] boost::asio::awaitable<Result<void>> probe_server(Endpoint endpoint);

/// Returns whether all of a server's addresses are this machine's, in one of its subnets, or
/// reserved for private networks. Returns false if its name is not found.
[[nodiscard]] boost::asio::awaitable<bool> is_at_home(Endpoint endpoint);

}  // namespace murmur::net
