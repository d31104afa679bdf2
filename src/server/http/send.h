#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "server/http/asio.h"
#include "server/http/response.h"
#include "server/http/room.h"
#include "server/http/routes.h"
#include "server/http/server_context.h"

namespace murmur::http {

/// Writes all of `bytes` within Limits::send, and updates `usage` if the client is slow to read
/// them. Returns false if the connection is lost. All arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<bool> send(Stream& stream, std::string_view bytes,
                                         ServerContext& context, ConnectionUsage& usage);

/// Returns how long a stream may be silent before its head. The head says whether the prompt was
/// truncated, so it waits for the model if the prompt can be too long: a token has at least a byte.
[[nodiscard]] Duration first_silence_for(const Request& request, const ServerContext& context);

/// Passes one answer's bytes from its producer to the coroutine that writes them: bytes that arrive
/// during a write go out with the next one. One thread. Holds a stream's bytes twice at most: those
/// being written, and those waiting.
class Outbox {
 public:
  /// If more than `bytes_max` wait when another piece comes, the client reads too slowly. The
  /// outbox is then broken, and `on_overflow` is called once, from inside append().
  Outbox(asio::any_io_executor executor, std::size_t bytes_max, std::function<void()> on_overflow);

  // For the producer. Ignored once the outbox is broken or has ended.

  /// Adds all parts to the stream, or none.
  void append(std::string_view part) { append("", part, ""); }
  void append(std::string_view before, std::string_view part, std::string_view after);
  /// Completes the stream.
  void end();
  /// Answers with a whole response instead of a stream. Requires !started().
  void end(Response whole);
  /// Drops the rest: the client is gone or the server stops. Idempotent.
  void break_off();
  /// Makes wait() return, so that the writer checks its deadlines again.
  void wake();

  // For the writer.

  /// Calls `on_wake` whenever wait() would return, from inside the producer's call.
  void listen(std::function<void()> on_wake) { on_wake_ = std::move(on_wake); }
  /// Returns when there is something to do, at once if there already is, or at `until`. May return
  /// early.
  [[nodiscard]] asio::awaitable<void> wait(Clock::time_point until);
  /// Moves the waiting bytes into `into`, and reuses its former capacity.
  void take(std::string& into);
  [[nodiscard]] std::optional<Response>& whole() { return whole_; }
  [[nodiscard]] const std::optional<Response>& whole() const { return whole_; }

  [[nodiscard]] bool empty() const { return waiting_.empty(); }
  [[nodiscard]] bool started() const { return started_; }  ///< whether there was ever a byte
  [[nodiscard]] bool ended() const { return ended_; }
  [[nodiscard]] bool broken() const { return broken_; }

 private:
  std::size_t bytes_max_;
  std::function<void()> on_overflow_;
  std::function<void()> on_wake_;
  asio::steady_timer timer_;  // a condition variable: cancelling it wakes the writer
  std::string waiting_;
  std::optional<Response> whole_;
  bool started_ = false;
  bool ended_ = false;
  bool broken_ = false;
  bool woken_ = false;      // wake() was called and wait() has not seen it
  bool suspended_ = false;  // the writer is inside wait()
};

/// Returns a callback that ends the outbox, if that still exists, with the response that
/// `to_response` makes of the callback's argument.
[[nodiscard]] auto answer_into(const std::shared_ptr<Outbox>& out, auto to_response) {
  return [weak = std::weak_ptr(out), to_response](const auto& result) {
    if (const auto waiting = weak.lock()) { waiting->end(to_response(result)); }
  };
}

}  // namespace murmur::http
