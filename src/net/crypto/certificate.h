#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "net/crypto/identity.h"

namespace murmur::crypto {

/// Returns a self-signed X.509 certificate (DER) for `identity`, because TLS cannot send a key
/// without one. Peers check only the key: the name is the same for all nodes, and the certificate
/// does not expire. The same identity always has the same certificate.
[[nodiscard]] std::string self_signed_certificate(const Identity& identity);

/// Returns the Ed25519 key (kPublicKeyBytes bytes) of a certificate (DER). Checks nothing else; the
/// handshake must prove that the sender has the private key. The error says what the certificate
/// contains instead.
[[nodiscard]] Result<std::string> certified_key(std::string_view der);

}  // namespace murmur::crypto
