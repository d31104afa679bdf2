#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "base/result.h"

// Certificates that a node makes for itself. Each text has a certificate and then its private key,
// in PEM. Times are Unix times.

namespace murmur::net {

/// Apple's systems refuse a server's certificate that lasts longer than 825 days.
inline constexpr std::chrono::days kIssuedLifetime{820};

/// Returns an authority that can vouch only for addresses in `subnet` ("ADDRESS/MASK"), so that its
/// key opens no web site to a device that trusts it.
[[nodiscard]] Result<std::string> make_authority(const std::string& subnet, std::int64_t now_s);

/// Returns a certificate for a server at this numeric address, as browsers, iOS and Android want
/// it.
[[nodiscard]] Result<std::string> issue_certificate(const std::string& authority,
                                                    const std::string& address, std::int64_t now_s);

/// Returns the certificate of such a text without its key.
[[nodiscard]] std::string public_part(const std::string& pem);

}  // namespace murmur::net
