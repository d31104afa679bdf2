#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "net/eviction.h"
#include "net/tls_tunnel.h"

namespace murmur::net {

/// Limits what unauthenticated clients can take of a node.
struct TlsAcceptorLimits {
  Duration handshake = std::chrono::seconds(5);  ///< for the whole handshake
  /// The most at once. Another one closes one of them (eviction.h). A handshake takes some
  /// milliseconds, so the oldest ones are from clients that stall. Each takes some 90 KiB of
  /// memory.
  std::size_t handshakes = 64;
};

/// Sent before TLS by a node that opens a bulk connection. Neither TLS nor HTTP begins like it.
inline constexpr std::string_view kBulkMagic = "\xFFMB1";

/// Takes over the socket of a client that has sent kBulkMagic, and is not authenticated yet.
using AdoptBulk = std::function<void(StreamSocket tcp, ClientNetwork client)>;

/// Accepts TLS clients that complete the handshake in time. One thread; outlives its operations.
class TlsAcceptor {
 public:
  /// For nodes: accepts clients with a trusted identity. Without `adopt`, it refuses bulk
  /// connections.
  TlsAcceptor(TlsIdentityPtr own, Trusts trusts, TlsAcceptorLimits limits = {},
              AdoptBulk adopt = {});
  /// For users: accepts everybody. A client that speaks HTTP without TLS gets the answer
  /// `in_clear`.
  TlsAcceptor(TlsCertificatePtr certificate, std::string in_clear, TlsAcceptorLimits limits = {});

  /// Returns a tunnel after its handshake, ready to be opened, or nothing if the client was
  /// refused or handed over.
  [[nodiscard]] boost::asio::awaitable<std::optional<TlsTunnel>> admit(StreamSocket tcp,
                                                                       ClientNetwork client);
  /// Closes all connections whose handshake is not complete. Idempotent.
  void close();

  /// Returns how many clients were refused since the start.
  [[nodiscard]] std::uint64_t refused() const { return refused_; }
  [[nodiscard]] std::size_t under_way() const;

 private:
  struct Handshake {
    TlsTunnel* tunnel;
    EvictionCandidate claim;
    bool sent_away = false;
  };
  using Handshakes = std::list<Handshake>;
  class Place;
  void make_room();

  std::function<TlsTunnel(StreamSocket)> make_tunnel_;
  std::string in_clear_;
  TlsAcceptorLimits limits_;
  AdoptBulk adopt_;
  // Shared with the handshakes under way: when the process ends, this object may be destroyed
  // first.
  std::shared_ptr<Handshakes> handshakes_ = std::make_shared<Handshakes>();
  std::uint64_t refused_ = 0;
};

}  // namespace murmur::net
