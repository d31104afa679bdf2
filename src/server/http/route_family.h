#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "server/http/asio.h"
#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/send.h"

namespace murmur::http {

struct ServerContext;

/// A client's connection, during the answer to one request. The answer is either respond(), or
/// begin(), any number of send() and end(). Those that return a bool say whether the connection can
/// continue; after false, return false. Arguments must outlive each coroutine.
class Connection {
 public:
  virtual ~Connection() = default;

  [[nodiscard]] virtual ServerContext& context() = 0;

  [[nodiscard]] virtual asio::awaitable<bool> respond(Response response) = 0;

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
  /// Forgets what it has in memory of the texts that a client has deleted.
  virtual void erase(const EraseOrder& /*order*/) {}
};

/// The body of a request that is too large for memory, as it arrives. If the request is answered
/// before all of it is read, the connection ends after the answer.
class BodyStream {
 public:
  virtual ~BodyStream() = default;
  /// Returns the next few hundred kilobytes. The error is the answer for the client, which may be
  /// gone. Requires !ended().
  [[nodiscard]] virtual asio::awaitable<Result<std::string, Response>> read() = 0;
  [[nodiscard]] virtual bool ended() const = 0;
};

class Session;

/// Lends a session to a family of routes, for one request.
class FamilyConnection final : public Connection {
 public:
  FamilyConnection(Session& session, Framing framing);

  [[nodiscard]] ServerContext& context() override;
  [[nodiscard]] asio::awaitable<bool> respond(Response response) override;
  [[nodiscard]] asio::awaitable<bool> begin(std::string_view content_type,
                                            std::string_view more_headers) override;
  void announce(std::uint64_t bytes) override;
  [[nodiscard]] asio::awaitable<bool> send(std::string_view bytes) override;
  [[nodiscard]] asio::awaitable<bool> end() override;
  [[nodiscard]] std::function<void()> waker() override;
  [[nodiscard]] asio::awaitable<bool> wait(Clock::time_point until) override;

 private:
  [[nodiscard]] asio::awaitable<bool> write(std::string bytes);

  Session& session_;
  Framing framing_;
  std::string length_header_;
  std::shared_ptr<Outbox> signal_;  // holds no bytes: it only wakes and breaks
};

}  // namespace murmur::http
