#pragma once

#include <boost/asio/ssl/context.hpp>
#include <boost/system/error_code.hpp>
#include <memory>
#include <string>

#include "net/tls_host.h"

// Do not include this from headers: few source files should depend on OpenSSL.
namespace murmur::net {

/// The certificate authorities that this machine trusts, for connections to public servers:
/// OpenSSL's default ones, or those in the file and folder that SSL_CERT_FILE and SSL_CERT_DIR
/// name. TLS 1.2 or later. Created once, read-only after that.
class TlsAuthorities {
 public:
  TlsAuthorities();
  /// Trusts the authorities in `pem` instead; the error says why there are none.
  TlsAuthorities(const std::string& pem, boost::system::error_code& ec);
  [[nodiscard]] boost::asio::ssl::context& context() const { return *context_; }

 private:
  std::unique_ptr<boost::asio::ssl::context> context_;
};

/// Makes the handshake of `ssl` accept only a server with a certificate for `host`, a name or an
/// address, from a trusted authority. Call it before the handshake.
void require_host(SSL& ssl, const std::string& host);
/// Returns why a handshake with such a server failed with `ec`, as text for users.
[[nodiscard]] std::string host_trouble(const SSL& ssl, const boost::system::error_code& ec);

}  // namespace murmur::net
