#pragma once

#include <memory>
#include <string>

#include "base/result.h"

namespace murmur::net {

class TlsAuthorities;  // tls_tunnel.h
using TlsAuthoritiesPtr = std::shared_ptr<const TlsAuthorities>;

/// Returns the authorities that this machine trusts.
[[nodiscard]] TlsAuthoritiesPtr system_authorities();

/// Returns the authorities in `pem` and no others: certificates of authorities, or a server's
/// self-signed one. The error describes the text: "holds no ...".
[[nodiscard]] Result<TlsAuthoritiesPtr> authorities_of(const std::string& pem);

/// Requires a public server with a certificate from a trusted authority.
struct TlsHost {
  TlsAuthoritiesPtr authorities;  ///< not null
  std::string name;               ///< a host name or a numeric address
};

}  // namespace murmur::net
