#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"
#include "base/time.h"
#include "net/asio.h"
#include "net/endpoint.h"

namespace murmur::lending {

class BulkConnection;

/// One side of a bulk connection: a stream of bytes in each direction. Use and destroy it only on
/// the thread of its BulkNetwork. One send() and one receive() may run at the same time, and the
/// stream must outlive them. Every wait ends when the connection does. An error says why that was:
/// the other side's own sentence, or one that names the other side.
class BulkStream {
 public:
  explicit BulkStream(std::shared_ptr<BulkConnection> connection)
      : connection_(std::move(connection)) {}
  /// Ends the connection with an error for the other side, unless it has ended.
  ~BulkStream();
  BulkStream(BulkStream&&) noexcept = default;
  BulkStream& operator=(BulkStream&&) = delete;

  [[nodiscard]] const std::string& peer_name() const;
  [[nodiscard]] const std::string& peer_fingerprint() const;

  /// Accepts the request. A service calls it once, before it sends; end() refuses instead.
  void answer(const boost::json::object& fields);
  /// Waits until all bytes are queued. The queue is short, so a slow reader slows the sender.
  [[nodiscard]] boost::asio::awaitable<Result<void>> send(std::string_view bytes);
  /// Returns the next bytes, which are valid until the next call. Returns none if the other side
  /// has called end() without a reason.
  [[nodiscard]] boost::asio::awaitable<Result<std::string_view>> receive();
  /// Ends both directions. The other side first gets all that was sent. A reason then
  /// becomes its error. Idempotent.
  void end(const Sentence& reason = {});
  [[nodiscard]] bool has_ended() const;

  /// Waits for the end of the connection, even if received bytes are still unread. Returns the
  /// reason, which is empty after an end without one.
  [[nodiscard]] boost::asio::awaitable<Sentence> ended();
  /// Measures the time in which the other side answers a ping.
  [[nodiscard]] boost::asio::awaitable<Result<Duration>> round_trip();

 private:
  std::shared_ptr<BulkConnection> connection_;
};

struct BulkLimits {
  Duration ping_every = std::chrono::seconds(1);
  /// A connection is lost after at most so many pings' time without a byte.
  int silent_pings = 6;
  Duration handshake = std::chrono::seconds(5);  ///< from the first byte to the request
  std::size_t handshakes = 16;                   ///< at once; another one closes one of them
  std::size_t connections_per_member = 8;        ///< that it has opened to this node
  std::size_t connections = 64;                  ///< that all members have opened
};

/// The other end of a bulk connection.
struct Member {
  std::string name;
  net::Endpoint endpoint;   ///< of its peer port; the host is an IP address
  std::string fingerprint;  ///< of its identity; no other is accepted
};

/// A condition variable for the coroutines of one thread.
class Wakeup {
 public:
  explicit Wakeup(const boost::asio::any_io_executor& executor)
      : timer_(executor, net::Clock::time_point::max()) {}

  [[nodiscard]] auto wait() { return timer_.async_wait(net::kNoThrow); }
  void notify() { timer_.cancel(); }

 private:
  boost::asio::steady_timer timer_;
};

}  // namespace murmur::lending
