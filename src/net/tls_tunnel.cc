#include "net/tls_tunnel.h"

#include <algorithm>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <utility>
#include <vector>

#include "base/result.h"
#include "net/asio.h"
#include "net/task_group.h"
#include "net/tls_authorities.h"
#include "net/tls_context.h"
#include "net/tls_certificate.h"
#include "net/watchdog.h"
#include "platform/sockets.h"

namespace murmur::net {
namespace {

/// If the other side takes no data for this long, it is gone or stalls on purpose.
constexpr Duration kStallMax = std::chrono::seconds(30);
/// How long the other side may take to close after we have.
constexpr Duration kFarewellMax = std::chrono::seconds(5);
/// The same for an idle connection at a stop. Its other side may be asleep.
constexpr Duration kHastyFarewellMax = std::chrono::milliseconds(100);
/// How much to read from a refused client, so that closing does not reset the connection and lose
/// our alert. A client sends no more than that before it reads the alert.
constexpr std::size_t kDismissedBytesMax = 64U << 10U;

}  // namespace

/// Shared with the coroutines, which may outlive the tunnel's owner.
class TlsTunnel::Impl {
 public:
  Impl(StreamSocket tcp, TlsIdentityPtr own, Trusts trusts)
      : Impl(std::move(tcp), own->context().it, own) {
    trusts_ = std::move(trusts);
    pin(*stream_.native_handle(), trusts_);
  }

  Impl(StreamSocket tcp, TlsHost host)
      : Impl(std::move(tcp), host.authorities->context(), host.authorities) {
    is_public_ = true;
    require_host(*stream_.native_handle(), host.name);
  }

  Impl(StreamSocket tcp, const TlsCertificatePtr& certificate)
      : Impl(std::move(tcp), certificate->context().it, certificate) {}

  static asio::awaitable<std::optional<StreamSocket>> release_after(std::shared_ptr<Impl> self,
                                                                    std::string magic) {
    std::string start(magic.size(), '\0');
    const auto [ended, peeked] = co_await self->socket().async_receive(
        asio::buffer(start.data(), 1), asio::socket_base::message_peek, kNoThrow);
    if (ended || start.front() != magic.front()) { co_return std::nullopt; }
    const auto [ec, n] = co_await asio::async_read(self->socket(), asio::buffer(start), kNoThrow);
    if (!ec && !self->closed_ && start == magic) { co_return std::move(self->socket()); }
    self->close();
    co_return std::nullopt;
  }

  static asio::awaitable<error_code> handshake(std::shared_ptr<Impl> self, Role role) {
    const auto side =
        role == Role::Client ? asio::ssl::stream_base::client : asio::ssl::stream_base::server;
    const auto [ec] = co_await self->stream_.async_handshake(side, kNoThrow);
    self->met_plain_http_ = is_plain_http(ec);
    if (ec && !self->closed_) { self->trouble_ = self->trouble_with_handshake(ec); }
    co_return ec;
  }

  [[nodiscard]] bool still_trusted() {
    return !trusts_ || is_still_trusted(*stream_.native_handle(), trusts_);
  }

  [[nodiscard]] std::string peer_fingerprint() {
    std::string shown;
    const auto note = [&shown](std::string_view fingerprint) {
      shown = fingerprint;
      return true;
    };
    return trusts_ && is_still_trusted(*stream_.native_handle(), note) ? shown : std::string();
  }

  static asio::awaitable<void> dismiss(std::shared_ptr<Impl> self, std::string in_clear) {
    if (self->met_plain_http_) {
      co_await asio::async_write(self->socket(), asio::buffer(in_clear), kNoThrow);
    }
    error_code ignored;
    self->socket().shutdown(asio::socket_base::shutdown_send, ignored);
    std::array<char, 1024> unread{};
    for (std::size_t total = 0; total < kDismissedBytesMax;) {
      const auto [ec, n] = co_await self->socket().async_read_some(asio::buffer(unread), kNoThrow);
      if (ec) { break; }
      total += n;
    }
    self->close();
  }

  static error_code open(const std::shared_ptr<Impl>& self, StreamSocket& plain) {
    if (const error_code ec = platform::connect_pair(self->local_, plain)) { return ec; }
    self->opened_ = true;
    self->tasks_.spawn(send(self));
    self->tasks_.spawn(receive(self));
    return {};
  }

  void limit_send_buffer(int bytes) {
    error_code ignored;  // the kernel then keeps more
    socket().set_option(asio::socket_base::send_buffer_size(bytes), ignored);
  }

  void end_after(Duration grace) { grace_.start(grace); }

  void hasten() { farewell_max_ = kHastyFarewellMax; }

  void close() {
    closed_ = true;
    watchdog_.stop();
    grace_.stop();
    error_code ignored;  // errors while closing do not matter
    socket().close(ignored);
    local_.close(ignored);
  }

  [[nodiscard]] bool was_opened() const { return opened_; }
  [[nodiscard]] const std::string& trouble() const { return trouble_; }
  [[nodiscard]] asio::awaitable<void> drained() { return tasks_.drained(); }

 private:
  /// `owner` keeps the context alive.
  Impl(StreamSocket tcp, asio::ssl::context& context, std::shared_ptr<const void> owner)
      : owner_(std::move(owner)),
        stream_(std::move(tcp), context),
        local_(stream_.get_executor()),
        watchdog_(stream_.get_executor(), [this] { close(); }),
        grace_(stream_.get_executor(), [this] { close(); }),
        tasks_(stream_.get_executor(), stop_for_bug) {
    error_code ignored;  // these options only improve speed and detect dead connections
    socket().set_option(asio::ip::tcp::no_delay(true), ignored);
    socket().set_option(asio::socket_base::keep_alive(true), ignored);
  }

  [[nodiscard]] std::string trouble_with_handshake(const error_code& ec) {
    return is_public_ ? host_trouble(*stream_.native_handle(), ec) : handshake_trouble(ec);
  }

  [[nodiscard]] StreamSocket& socket() { return stream_.next_layer(); }

  /// Sends what is written to the plain socket, until that is closed.
  static asio::awaitable<void> send(std::shared_ptr<Impl> self) {
    std::vector<char> piece(kPieceBytes);
    while (!self->has_nothing_to_wait_for()) {
      const auto [ended, n] = co_await self->local_.async_read_some(asio::buffer(piece), kNoThrow);
      if (ended) { break; }
      self->watchdog_.start(kStallMax);
      const auto [ec, sent] =
          co_await asio::async_write(self->stream_, asio::buffer(piece.data(), n), kNoThrow);
      self->watchdog_.stop();
      if (ec) { self->close(); }
    }
    co_await say_farewell(*self);
  }

  /// Ends our direction: the plain socket was closed, or shut down for writing.
  static asio::awaitable<void> say_farewell(Impl& self) {
    if (self.closed_) { co_return; }
    error_code ignored;
    self.local_.close(ignored);
    self.watchdog_.start(self.farewell_max_);
    // A read after the end of the stream may never complete, so the shutdown must not try one.
    if (self.heard_farewell_) {
      ::SSL_set_shutdown(self.stream_.native_handle(), SSL_RECEIVED_SHUTDOWN);
    }
    co_await self.stream_.async_shutdown(kNoThrow);  // also waits for the other side's close_notify
    self.socket().shutdown(asio::socket_base::shutdown_send, ignored);
    if (self.heard_farewell_) { self.close(); }
  }

  /// Passes received data to the plain socket, until the other side ends. Keeps reading even if
  /// nobody takes the data: closing with unread bytes would reset the connection, and the other
  /// side might lose what it has not read (RFC 9112 9.6).
  static asio::awaitable<void> receive(std::shared_ptr<Impl> self) {
    std::vector<char> piece(kPieceBytes);
    for (;;) {
      const auto [ec, n] = co_await self->stream_.async_read_some(asio::buffer(piece), kNoThrow);
      if (ec) {
        self->hear_farewell(ec);
        co_return;
      }
      co_await asio::async_write(self->local_, asio::buffer(piece.data(), n), kNoThrow);
    }
  }

  /// Stands in for the end of reading on Windows, where a shutdown would drop unread data instead.
  [[nodiscard]] bool has_nothing_to_wait_for() const {
    error_code ignored;
    return !platform::kHasUnixSockets && heard_farewell_ && local_.available(ignored) == 0;
  }

  void hear_farewell(const error_code& ec) {
    if (!closed_) { trouble_ = stream_trouble(ec); }
    // Shut down both directions: in our use of HTTP a side that ends its sending also expects no
    // more data, and an unused connection must not linger. Data written before is still sent.
    error_code ignored;
    using Ends = asio::socket_base;
    local_.shutdown(platform::kHasUnixSockets ? Ends::shutdown_both : Ends::shutdown_send, ignored);
    heard_farewell_ = true;
    if (has_nothing_to_wait_for()) { local_.cancel(ignored); }
    if (!local_.is_open()) { close(); }  // everything was sent
  }

  std::shared_ptr<const void> owner_;
  Trusts trusts_;  // empty if every client is accepted, or if is_public_
  bool met_plain_http_ = false;
  bool is_public_ = false;  // the certificate is checked against authorities, not by `trusts_`
  asio::ssl::stream<StreamSocket> stream_;
  StreamSocket local_;  // our end of the plain socket pair
  Watchdog watchdog_;
  Watchdog grace_;
  TaskGroup tasks_;
  std::string trouble_;
  Duration farewell_max_ = kFarewellMax;
  bool opened_ = false;
  bool heard_farewell_ = false;
  bool closed_ = false;
};

TlsTunnel::TlsTunnel(StreamSocket tcp, TlsIdentityPtr own, Trusts trusts)
    : impl_(std::make_shared<Impl>(std::move(tcp), std::move(own), std::move(trusts))) {}

TlsTunnel::TlsTunnel(StreamSocket tcp, TlsHost host)
    : impl_(std::make_shared<Impl>(std::move(tcp), std::move(host))) {}

TlsTunnel::TlsTunnel(StreamSocket tcp, TlsCertificatePtr certificate)
    : impl_(std::make_shared<Impl>(std::move(tcp), certificate)) {}

TlsTunnel::~TlsTunnel() {
  if (impl_ != nullptr && !impl_->was_opened()) { impl_->close(); }
}

TlsTunnel::TlsTunnel(TlsTunnel&&) noexcept = default;

asio::awaitable<std::optional<StreamSocket>> TlsTunnel::release_after(std::string_view magic) {
  return Impl::release_after(impl_, std::string(magic));
}
asio::awaitable<error_code> TlsTunnel::handshake(Role role) { return Impl::handshake(impl_, role); }
asio::awaitable<void> TlsTunnel::dismiss(std::string in_clear) {
  return Impl::dismiss(impl_, std::move(in_clear));
}
error_code TlsTunnel::open(StreamSocket& plain) { return Impl::open(impl_, plain); }
void TlsTunnel::limit_send_buffer(int bytes) { impl_->limit_send_buffer(bytes); }
void TlsTunnel::close() { impl_->close(); }
std::function<bool()> TlsTunnel::still_trusted() const {
  return [watched = std::weak_ptr<Impl>(impl_)] {
    const auto tunnel = watched.lock();
    return tunnel != nullptr && tunnel->still_trusted();
  };
}
std::string TlsTunnel::peer_fingerprint() const { return impl_->peer_fingerprint(); }
std::function<void(Duration)> TlsTunnel::ender() const {
  return [watched = std::weak_ptr<Impl>(impl_)](Duration grace) {
    if (const auto tunnel = watched.lock()) { tunnel->end_after(grace); }
  };
}
std::function<void()> TlsTunnel::hastener() const {
  return [watched = std::weak_ptr<Impl>(impl_)] {
    if (const auto tunnel = watched.lock()) { tunnel->hasten(); }
  };
}
const std::string& TlsTunnel::trouble() const { return impl_->trouble(); }
asio::awaitable<void> TlsTunnel::drained() { return impl_->drained(); }

}  // namespace murmur::net
