#pragma once

#include <boost/system/error_code.hpp>
#include <memory>
#include <string>
#include <variant>

#include "base/result.h"
#include "net/tls_host.h"
#include "net/tls_identity.h"

namespace murmur::net {

/// A text in PEM, and the name of its file for error messages.
struct NamedPem {
  std::string name;
  std::string text;
};

class TlsCertificate;
using TlsCertificatePtr = std::shared_ptr<const TlsCertificate>;

/// The certificate of a server for users, issued by an authority that they trust. TLS 1.2 or later,
/// with OpenSSL's default ciphers; clients need no certificate. Created once at the start,
/// read-only after that.
class TlsCertificate {
 public:
  /// `certificate` holds the server's own, then the intermediate ones. The error names the text
  /// that is wrong: not PEM, a key with a password, or a key of another certificate.
  [[nodiscard]] static Result<TlsCertificatePtr> from_pem(const NamedPem& certificate,
                                                          const NamedPem& key);
  ~TlsCertificate();
  TlsCertificate(const TlsCertificate&) = delete;
  TlsCertificate& operator=(const TlsCertificate&) = delete;

  /// Returns why clients will reject the certificate today, as text for users; empty if its dates
  /// are right.
  [[nodiscard]] const std::string& warning() const { return warning_; }

  /// The OpenSSL part; see tls_context.h.
  struct Context;
  [[nodiscard]] Context& context() const { return *context_; }

 private:
  TlsCertificate();

  std::unique_ptr<Context> context_;
  std::string warning_;
};

// Explain, for users, how an operation on a TLS connection failed because of the other side.

/// Explains why a public server's certificate is not accepted: `verdict` is one of OpenSSL's
/// X509_V_ERR_*.
[[nodiscard]] std::string certificate_trouble(long verdict);
/// Explains a failed handshake, as seen by the client; never empty.
[[nodiscard]] std::string handshake_trouble(const boost::system::error_code& ec);
/// Returns whether a handshake failed, as seen by the server, because the client speaks HTTP
/// without TLS.
[[nodiscard]] bool is_plain_http(const boost::system::error_code& ec);
/// Explains the end of a connection after its handshake; empty for a normal end. Only here does a
/// client learn that the server refuses it: in TLS 1.3 its own part of the handshake is over by
/// then.
[[nodiscard]] std::string stream_trouble(const boost::system::error_code& ec);

/// How a connection is protected: not at all, by TLS with a known node, or by TLS with a server
/// whose certificate comes from a trusted authority.
using TransportSecurity = std::variant<std::monostate, TlsPeer, TlsHost>;

}  // namespace murmur::net
