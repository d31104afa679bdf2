#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <optional>
#include <vector>

#include "daemon/driver/client_link.h"
#include "server/http/server.h"

namespace murmur::daemon {

using Servers = std::vector<std::optional<http::Server>*>;

/// Waits for `after`, and then ends every open request of users and peers with an error. Calls
/// `stop` when they have read it, or after two seconds. All that it refers to must outlive it.
[[nodiscard]] boost::asio::awaitable<void> give_up_requests(Duration after, ClientLink& clients,
                                                            Servers servers,
                                                            std::function<void()> stop);

}  // namespace murmur::daemon
