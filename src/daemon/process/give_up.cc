#include "daemon/process/give_up.h"

#include <spdlog/spdlog.h>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>

#include "base/say.h"
#include "net/asio.h"

namespace murmur::daemon {

boost::asio::awaitable<void> give_up_requests(Duration after, ClientLink& clients, Servers servers,
                                              std::function<void()> stop) {
  constexpr Duration kTimeToRead = std::chrono::seconds(2);
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(executor, after);
  co_await timer.async_wait(net::kNoThrow);
  const http::NodeService::Status status = clients.status();
  spdlog::warn("stopping with {} unfinished jobs", status.queue_running + status.queue_waiting);
  const Failure failure{FailureKind::Draining, say("node_stopping")};
  clients.end_all(failure);
  for (auto* server : servers) {
    if (*server) { (*server)->give_up(failure); }
  }
  timer.expires_after(kTimeToRead);
  timer.async_wait([stop](const boost::system::error_code& ec) {
    if (!ec) { stop(); }
  });
  for (auto* server : servers) {
    if (*server) { co_await (*server)->drained(); }
  }
  stop();
}

}  // namespace murmur::daemon
