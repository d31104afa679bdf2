#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/system/error_code.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "net/tls_certificate.h"
#include "net/tls_host.h"
#include "net/tls_identity.h"

namespace murmur::net {

/// TCP or Unix.
using StreamSocket = boost::asio::generic::stream_protocol::socket;

/// A TCP connection with TLS, and a plain socket in front of it for code that needs socket features
/// which a TLS stream lacks, such as reading ahead and waiting (docs/decisions/0006). Data written
/// to the plain socket is sent; received data is read from it. Closing the plain socket, or half of
/// it, closes the connection once everything written has been sent. When the other side ends or is
/// lost, both directions end, after the data that came before. Holds at most kPieceBytes each way,
/// besides the kernel's buffers, so a slow reader slows down the sender. One thread.
class TlsTunnel {
 public:
  static constexpr std::size_t kPieceBytes = 16U << 10U;  // the longest TLS record

  /// Requires a connected socket. `trusts` decides which peers are accepted.
  TlsTunnel(StreamSocket tcp, TlsIdentityPtr own, Trusts trusts);
  /// For a client of a public server.
  TlsTunnel(StreamSocket tcp, TlsHost host);
  /// For a server for users; accepts every client.
  TlsTunnel(StreamSocket tcp, TlsCertificatePtr certificate);
  /// An open tunnel lasts until either side closes; otherwise the connection is closed.
  ~TlsTunnel();
  TlsTunnel(TlsTunnel&&) noexcept;
  TlsTunnel& operator=(TlsTunnel&&) = delete;

  // Call these in this order, each once. The first three wait for the other side without a limit;
  // close() ends them.

  /// Gives up the socket if the client begins with `magic`, which is then read. Otherwise the
  /// handshake may follow. Optional. TLS must not begin with the first byte of `magic`.
  [[nodiscard]] boost::asio::awaitable<std::optional<StreamSocket>> release_after(
      std::string_view magic);
  enum class Role { Client, Server };
  [[nodiscard]] boost::asio::awaitable<boost::system::error_code> handshake(Role role);
  /// Call it after a failed handshake: gives the other side time to read the reason, until it
  /// closes. A client that speaks HTTP without TLS gets `in_clear`, also without TLS.
  [[nodiscard]] boost::asio::awaitable<void> dismiss(std::string in_clear = {});
  /// Call it after a successful handshake: connects `plain` to the tunnel. Fails only if the system
  /// has no file descriptors left.
  [[nodiscard]] boost::system::error_code open(StreamSocket& plain);

  /// Limits the unacknowledged bytes that the kernel keeps for the other side.
  void limit_send_buffer(int bytes);
  /// Closes the connection at once and drops unsent data. Idempotent.
  void close();
  /// Returns a function that tells whether the other side would still be accepted; false once the
  /// connection is gone. It may outlive the tunnel. Not for public servers; always true for users.
  [[nodiscard]] std::function<bool()> still_trusted() const;
  /// Returns the fingerprint of the other side's identity; empty for users and public servers.
  /// Requires a successful handshake.
  [[nodiscard]] std::string peer_fingerprint() const;
  /// Returns a function that closes the connection after `grace` at the latest, even with unsent
  /// data. It may outlive the tunnel.
  [[nodiscard]] std::function<void(Duration grace)> ender() const;
  /// Returns a function after which closing hardly waits for the other side, once everything is
  /// sent. It may outlive the tunnel.
  [[nodiscard]] std::function<void()> hastener() const;
  /// Returns what is wrong with the other side, as text for users; empty while nothing is.
  [[nodiscard]] const std::string& trouble() const;
  /// Ends when the connection has ended. Call it after open().
  [[nodiscard]] boost::asio::awaitable<void> drained();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace murmur::net
