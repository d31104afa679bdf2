#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "net/crypto/identity.h"

namespace murmur::net {

/// Returns whether to talk to the node with this fingerprint (crypto::fingerprint). Called in each
/// handshake and, by a server, before each answer; on the executor's thread; must not throw.
using Trusts = std::function<bool(std::string_view fingerprint)>;

/// This node's TLS identity: its key, its certificate and the settings of all its connections. TLS
/// 1.3 and Ed25519 only. Both sides send a certificate, of which only the key's fingerprint is
/// checked (no authority, name or date). No tickets and no resumption, so no early data. Created
/// once at the start, shared by client and server, read-only after that.
class TlsIdentity {
 public:
  explicit TlsIdentity(const crypto::Identity& identity);
  ~TlsIdentity();
  TlsIdentity(const TlsIdentity&) = delete;
  TlsIdentity& operator=(const TlsIdentity&) = delete;

  [[nodiscard]] const std::string& fingerprint() const { return fingerprint_; }

  /// The OpenSSL part; see tls_context.h.
  struct Context;
  [[nodiscard]] Context& context() const { return *context_; }

 private:
  std::string fingerprint_;
  std::unique_ptr<Context> context_;
};
using TlsIdentityPtr = std::shared_ptr<const TlsIdentity>;

/// Requires a certain node at the other end.
struct TlsPeer {
  TlsIdentityPtr own;       ///< not null
  std::string fingerprint;  ///< of the other side's key
};

}  // namespace murmur::net
