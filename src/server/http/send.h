#pragma once

#include <string_view>

#include "server/http/asio.h"
#include "server/http/connection_usage.h"
#include "server/http/request.h"
#include "server/http/server_context.h"
#include "server/http/stream.h"

namespace murmur::http {

/// Writes all of `bytes` within Limits::send, and updates `usage` if the client is slow to read
/// them. Returns false if the connection is lost. All arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<bool> send(Stream& stream, std::string_view bytes,
                                         ServerContext& context, ConnectionUsage& usage);

/// Returns how long a stream may be silent before its head. The head says whether the prompt was
/// truncated, so it waits for the model if the prompt can be too long: a token has at least a byte.
[[nodiscard]] Duration first_silence_for(const Request& request, const ServerContext& context);

}  // namespace murmur::http
