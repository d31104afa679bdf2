#pragma once

#include <algorithm>
#include <boost/asio/ssl/stream.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "base/time.h"
#include "lending/bulk_stream.h"
#include "lending/frames.h"
#include "net/tls_tunnel.h"
#include "net/watchdog.h"

// Do not include this from headers: few source files should depend on OpenSSL.

namespace murmur::lending {

// The JSON in the frames that begin and end a bulk connection.

/// The reasons for which a request reaches no service.
enum class Refusal : std::uint8_t { Busy, UnknownService };

[[nodiscard]] std::string end_payload(const Sentence& reason);
[[nodiscard]] std::string end_payload(Refusal refusal);
/// Returns the reason that `sender` has given, safe for a log; empty only if the payload is.
[[nodiscard]] Sentence read_end(std::string_view payload, const std::string& sender);

/// Limits the data that a sender has under way, so that it fills the link but not the buffers of a
/// router, behind which gossip would wait. TCP alone fills them. Like LEDBAT (RFC 6817), it takes
/// any round trip above the shortest one as time in a queue.
class SendWindow {
 public:
  static constexpr std::size_t kCreditStep = 16U << 10U;  ///< a receiver confirms no less at once
  static constexpr std::size_t kBytesMin = 2 * kCreditStep;
  static constexpr std::size_t kBytesMax = 2U << 20U;  ///< a receiver stores no more
  static constexpr Duration kQueueTime = std::chrono::milliseconds(40);

  static constexpr Duration kShortestHolds = std::chrono::seconds(30);

  /// Returns how many more bytes may be sent now.
  [[nodiscard]] std::size_t room() const { return bytes_ - std::min(bytes_, under_way_); }
  void sent(std::size_t bytes) { under_way_ += bytes; }
  /// Returns false if so much was not under way.
  [[nodiscard]] bool confirm(std::size_t bytes) {
    if (bytes > under_way_) { return false; }
    under_way_ -= bytes;
    return true;
  }

  /// Takes a ping's round trip. The window changes only if it `was_full`, since otherwise the
  /// delay is not its doing.
  void observe(Duration round_trip, bool was_full) {
    shortest_ = std::min(shortest_, round_trip);
    if (!was_full) { return; }
    // The path may have become longer (RFC 6817, 2.4.2). A small window empties the queue, so that
    // the next pings measure the path alone.
    if ((full_for_ += round_trip) > kShortestHolds) {
      full_for_ = Duration::zero();
      shortest_ = Duration::max();
      bytes_ = kBytesMin;
      return;
    }
    const double wanted = to_seconds(shortest_ + kQueueTime);
    const double factor = std::clamp(wanted / std::max(to_seconds(round_trip), 1e-6), 0.5, 2.0);
    const auto scaled = static_cast<std::size_t>(static_cast<double>(bytes_) * factor);
    bytes_ = std::clamp(scaled, kBytesMin, kBytesMax);
  }

 private:
  std::size_t bytes_ = 2 * kBytesMin;
  std::size_t under_way_ = 0;
  Duration shortest_ = Duration::max();
  Duration full_for_{0};  // the sum of the round trips of a full window since `shortest_` began
};

/// The protocol behind a BulkStream. It reads from its socket at all times, so pings and the end
/// get through while data waits. Credits bound that data. One thread; pending operations of the
/// socket keep it alive.
class BulkConnection : public std::enable_shared_from_this<BulkConnection> {
 public:
  /// A client's socket is not open yet. The time for the handshake begins.
  BulkConnection(net::StreamSocket socket, net::TlsIdentityPtr own, const BulkLimits& limits);

  /// Connects as a client, and does the handshake.
  [[nodiscard]] boost::asio::awaitable<Result<void>> connect(Member member);
  /// Does the handshake as a server. `name_of` gives a member's name for its fingerprint, and
  /// nothing for others.
  [[nodiscard]] boost::asio::awaitable<bool> accept(
      std::function<std::optional<std::string>(std::string_view)> name_of);

  /// Sends the request or the answer.
  void greet(const boost::json::object& fields);
  /// Waits for the other side's request or answer.
  [[nodiscard]] boost::asio::awaitable<Result<boost::json::object>> greeting();
  void refuse(Refusal refusal);

  // BulkStream describes these.
  [[nodiscard]] const Member& peer() const { return peer_; }
  [[nodiscard]] boost::asio::awaitable<Result<void>> send(std::string_view bytes);
  [[nodiscard]] boost::asio::awaitable<Result<std::string_view>> receive();
  void end(const Sentence& reason);
  [[nodiscard]] boost::asio::awaitable<Sentence> ended();
  [[nodiscard]] boost::asio::awaitable<Result<Duration>> round_trip();

  /// Closes the socket at once. `reason` counts unless the connection has ended before.
  void close(const Sentence& reason);
  /// Closes it, unless it has ended and still has to tell the other side.
  void abandon();
  /// Closes it if its own address is gone.
  void close_if_stranded();
  [[nodiscard]] bool has_ended() const { return reason_.has_value(); }
  [[nodiscard]] bool is_closed() const { return is_closed_; }

 private:
  [[nodiscard]] net::StreamSocket& socket() { return tls_.next_layer(); }
  void begin_frames();
  void note_end(const Sentence& reason);
  void send_end(const Sentence& reason, std::string_view payload);
  [[nodiscard]] Error error() const;

  void read();
  void on_read(const net::error_code& ec, std::size_t bytes);
  /// Returns false if the frame breaks the protocol.
  [[nodiscard]] bool handle(const Frame& frame);
  [[nodiscard]] bool store(std::string_view data);
  [[nodiscard]] bool on_pong();

  /// Writes all that is ready in one piece, unless a write is under way.
  void flush();
  void queue_due_frames();
  void wait_for_tick();
  void tick();

  net::TlsIdentityPtr own_;
  BulkLimits limits_;
  Member peer_;
  net::Trusts trusts_;
  boost::asio::ssl::stream<net::StreamSocket> tls_;
  net::Watchdog handshake_deadline_;
  boost::asio::steady_timer tick_timer_;
  Wakeup readable_;
  Wakeup writable_;
  Wakeup changed_;                  // a greeting, a pong or the end came
  std::optional<Sentence> reason_;  // set at the end
  bool is_closed_ = false;

  std::vector<char> input_;
  std::size_t input_bytes_ = 0;  // the start of a frame
  bool was_greeted_ = false;
  std::optional<boost::json::object> greeting_;
  std::deque<std::string> pieces_;  // received data, at most SendWindow::kBytesMax
  std::string piece_;               // the one that receive() has returned
  std::size_t unconfirmed_ = 0;     // received bytes for which no credit was sent
  std::size_t credit_due_ = 0;      // those of them that were taken

  std::string queued_;
  std::string writing_;
  SendWindow window_;
  // Flags instead of queued frames, so that a side that does not read cannot make the queue grow.
  bool ping_due_ = false;
  bool pong_due_ = false;
  bool alive_due_ = false;
  std::optional<net::Clock::time_point> pinged_at_;  // set until the pong
  bool was_full_ = false;                            // the window, since the last pong
  std::uint64_t pongs_ = 0;
  Duration round_trip_{0};

  std::uint64_t bytes_heard_ = 0;  // as of the last tick
  int silent_ticks_ = 0;
  int ticks_since_end_ = 0;
  bool was_full_in_tick_ = false;
  int full_ticks_ = 0;  // in a row, up to kTicksToBackground
};

}  // namespace murmur::lending
