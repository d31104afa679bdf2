#pragma once

#include <boost/beast/core/flat_buffer.hpp>
#include <optional>

#include "base/result.h"
#include "server/http/asio.h"
#include "server/http/response.h"
#include "server/http/room.h"
#include "server/http/routes.h"
#include "server/http/server_context.h"

namespace murmur::http {

/// Why there is no request. The connection can then only be closed, because the start of the next
/// request is unknown.
struct ReceiveFailure {
  std::optional<Response> answer;  ///< the answer for the client, unless it is gone
  std::string cross_origin = {};   ///< as in Framing
};

/// Reads one request. `buffer` may hold its beginning, and afterwards holds what follows it. Gives
/// up as soon as `usage` leaves Phase::Sends. All arguments must outlive the coroutine, and the
/// request's stream, if it has one.
[[nodiscard]] asio::awaitable<Result<Request, ReceiveFailure>> receive(
    Stream& stream, boost::beast::flat_buffer& buffer, ServerContext& context,
    ConnectionUsage& usage);

}  // namespace murmur::http
