#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/beast/core/basic_stream.hpp>

#include "net/asio.h"

namespace murmur::http {

namespace asio = boost::asio;
using net::Clock;
using net::kNoThrow;

/// A session's socket, with deadlines: TCP, or the plain side of a TLS tunnel.
using Stream = boost::beast::basic_stream<boost::asio::generic::stream_protocol>;

}  // namespace murmur::http
