#include "net/server_probe.h"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/asio.h"
#include "net/connection.h"

namespace murmur::net {

asio::awaitable<Result<void>> probe_server(Endpoint endpoint) {
  const auto executor = co_await asio::this_coro::executor;
  Connection connection(executor, std::move(endpoint), HttpTimeouts(), TransportSecurity());
  connection.begin();
  const error_code ec = co_await connection.open();
  connection.end();
  if (ec) { co_return Error{ec.message()}; }
  co_return Result<void>();
}

}  // namespace murmur::net
