#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/byte_count.h"
#include "base/result.h"
#include "base/time.h"
#include "net/endpoint.h"
#include "net/tls_certificate.h"

namespace murmur::net {

/// In a coroutine, give it a name first: g++ 12 copies a braced temporary inside a co_await
/// expression byte for byte, which breaks its strings.
struct HttpRequest {
  std::string method = "GET";  ///< GET or POST
  std::string target = "/";
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;  ///< JSON unless empty
};

/// The parts of an exchange that are too large for memory. Both functions may be empty.
struct HttpTransfer {
  std::size_t more_bytes = 0;  ///< that follow the request's `body`
  /// Returns some of those bytes, from an offset on. Returning none ends the exchange.
  std::function<std::string(std::size_t offset)> read_more = {};
  /// Takes the body of a response with status 200, piece by piece.
  std::function<void(std::string_view bytes)> on_bytes = {};
};

/// How long an exchange may take in its parts.
struct HttpTimeouts {
  Duration connect = std::chrono::seconds(5);
  /// The longest silence between two reads. A shorter limit detects a stopped peer sooner.
  Duration silence = std::chrono::seconds(30);
};

/// The fields of a response's header that clients need; absent ones are empty.
struct ResponseHead {
  unsigned status = 0;
  std::string content_type;
  std::string retry_after;
  std::string load;  ///< wire::kLoadHeader's value
};

struct HttpResponse {
  unsigned status = 0;
  std::string retry_after;  ///< that header's value, or empty
  std::string body;
  std::string content_type = {};  ///< that header's value, or empty
};

/// Does one HTTP/1.1 exchange at a time with one server, over TCP, TLS or a Unix socket, and keeps
/// the connection for the next. Used from its executor's thread only. Destroying it aborts the
/// current exchange, whose coroutine still ends, with an error.
class HttpClient {
 public:
  /// With TLS, sends nothing unless the server is the one that `security` names.
  HttpClient(boost::asio::any_io_executor executor, Endpoint endpoint, HttpTimeouts timeouts = {},
             TransportSecurity security = {});
  ~HttpClient();
  HttpClient(HttpClient&&) noexcept;
  /// Aborts the current exchange of the client it replaces.
  HttpClient& operator=(HttpClient&&) noexcept;

  /// Sets the Authorization header of all further requests. Errors never contain its value.
  void authorize(std::string authorization);
  /// Replaces HttpTimeouts::silence for the rest of the current response.
  void allow_silence(Duration silence_max);

  /// Returns the whole response, with at most `body_bytes_max` of body. The error is text for
  /// users.
  [[nodiscard]] boost::asio::awaitable<Result<HttpResponse>> fetch(
      HttpRequest request, std::size_t body_bytes_max = 16U << 20U);

  /// Does the same with flat memory for large bodies.
  [[nodiscard]] boost::asio::awaitable<Result<HttpResponse>> transfer(HttpRequest request,
                                                                      HttpTransfer transfer);

  /// Called for each event of a text/event-stream. Returning false ends the exchange without an
  /// error and closes the connection. The last event of a completion, "[DONE]", is passed on too;
  /// returning true for it keeps the connection for the next exchange. Not called after abort().
  using OnEvent = std::function<bool(std::string_view data)>;
  /// The same with the event's name, which is usually empty.
  using OnNamedEvent = std::function<bool(std::string_view name, std::string_view data)>;
  /// Called with the header of the response, before its events. Not called after abort().
  using OnHead = std::function<void(const ResponseHead& head)>;
  /// Reads an event stream to its end. A response of another type, or with a status other than 2xx,
  /// is returned with its body, as by fetch(). Comments count as a sign of life, not as events.
  [[nodiscard]] boost::asio::awaitable<Result<HttpResponse>> stream(HttpRequest request,
                                                                    OnEvent on_event,
                                                                    OnHead on_head = nullptr);
  [[nodiscard]] boost::asio::awaitable<Result<HttpResponse>> stream_named(
      HttpRequest request, OnNamedEvent on_event, std::size_t other_body_bytes_max = 1U << 20U);

  /// Closes the connection for good: the current exchange and every later one end at once with an
  /// error. Idempotent.
  void abort();
  /// Returns the bytes of the current exchange, or of the last one.
  [[nodiscard]] ByteCount bytes() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace murmur::net
