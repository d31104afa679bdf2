#pragma once

#include <cstdint>

#include "server/http/route_family.h"
#include "server/kept/background_work.h"

namespace murmur::http {

/// Answers with the events of a stored response from number `first` on, and with later ones as they
/// are stored. Ends after its last event or an `error`. Returns whether the connection can
/// continue.
[[nodiscard]] asio::awaitable<bool> stream_response(Connection& connection, BackgroundWork& work,
                                                    std::int64_t key, std::int64_t first);

}  // namespace murmur::http
