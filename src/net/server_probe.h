#pragma once

#include <boost/asio/awaitable.hpp>

#include "base/result.h"
#include "net/endpoint.h"

namespace murmur::net {

/// Connects to a server and closes the connection without a word. The error says why nothing
/// listens there: the name is not found, there is no route, or the connection is refused.
[[nodiscard]] boost::asio::awaitable<Result<void>> probe_server(Endpoint endpoint);

}  // namespace murmur::net
