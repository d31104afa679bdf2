#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "server/http/asio.h"
#include "server/http/request.h"
#include "server/http/response.h"

namespace murmur::http {

struct ServerContext;

/// A client's connection, during the answer to one request. The answer is either respond(),
/// pass_on(), or begin(), any number of send() and end(). Those that return a bool say whether the
/// connection can continue; after false, return false. Arguments must outlive each coroutine.
class Connection {
 public:
  virtual ~Connection() = default;

  [[nodiscard]] virtual ServerContext& context() = 0;

  [[nodiscard]] virtual asio::awaitable<bool> respond(Response response) = 0;
  /// Answers as if this family did not exist: by a later family, or by the server's own routes.
  [[nodiscard]] virtual asio::awaitable<bool> pass_on(Request request) = 0;

  /// Sends the head of a 200 whose body comes in pieces. `more_headers` are complete lines. A body
  /// that is left without end() is broken off, so that no client takes it for complete.
  [[nodiscard]] virtual asio::awaitable<bool> begin(std::string_view content_type,
                                                    std::string_view more_headers) = 0;
  /// Says, before begin(), that the body has exactly so many bytes. The client may be told.
  virtual void announce(std::uint64_t /*bytes*/) {}
  [[nodiscard]] virtual asio::awaitable<bool> send(std::string_view bytes) = 0;
  [[nodiscard]] virtual asio::awaitable<bool> end() = 0;

  /// Returns a function that ends the current or the next wait(). It may outlive the connection.
  [[nodiscard]] virtual std::function<void()> waker() = 0;
  /// Waits for that, or until `until`; may return early. Returns false if the client has hung up or
  /// the server has closed the connection.
  [[nodiscard]] virtual asio::awaitable<bool> wait(Clock::time_point until) = 0;
};

/// Routes that live outside the server's own table. A family gets a request after the API key and
/// the gate for web pages were checked, with any method, and never on the peers' port.
class RouteFamily {
 public:
  virtual ~RouteFamily() = default;
  [[nodiscard]] virtual bool takes(const Request& request) const = 0;
  /// Returns whether the connection can continue.
  [[nodiscard]] virtual asio::awaitable<bool> answer(Request request, Connection& connection) = 0;
};

}  // namespace murmur::http
