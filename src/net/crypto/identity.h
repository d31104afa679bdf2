#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::crypto {

inline constexpr std::size_t kPublicKeyBytes = 32;
inline constexpr std::size_t kSignatureBytes = 64;
inline constexpr std::size_t kFingerprintDigits = 32;

/// A node's identity: an Ed25519 key (RFC 8032) that it creates at its first start. It signs the
/// node's record, and the node's connections are pinned to it.
class Identity {
 public:
  [[nodiscard]] static Identity generate();
  /// Reads the output of to_pem(). Fails if the text is not an Ed25519 key.
  [[nodiscard]] static Result<Identity> from_pem(std::string_view pem);
  /// Returns the private key (PKCS #8), which is a secret.
  [[nodiscard]] std::string to_pem() const;

  /// Returns kPublicKeyBytes bytes.
  [[nodiscard]] const std::string& public_key() const { return public_key_; }
  /// Returns kSignatureBytes bytes.
  [[nodiscard]] std::string sign(std::string_view message) const;

 private:
  friend std::string self_signed_certificate(const Identity& identity);
  struct Key;
  explicit Identity(std::shared_ptr<const Key> key);

  std::shared_ptr<const Key> key_;
  std::string public_key_;
};

/// Returns true only for this key's signature of exactly this message. Accepts inputs of any size.
[[nodiscard]] bool verify(std::string_view public_key, std::string_view message,
                          std::string_view signature);

/// Returns kFingerprintDigits lower-case hex digits: the first half of the key's SHA-256. With 128
/// bits nobody can find another key with the same fingerprint, and it is short enough for metadata
/// and people.
[[nodiscard]] std::string fingerprint(std::string_view public_key);

/// Returns a self-signed X.509 certificate (DER) for `identity`, because TLS cannot send a key
/// without one. Peers check only the key: the name is the same for all nodes, and the certificate
/// does not expire. The same identity always has the same certificate.
[[nodiscard]] std::string self_signed_certificate(const Identity& identity);

/// Returns the Ed25519 key (kPublicKeyBytes bytes) of a certificate (DER). Checks nothing else; the
/// handshake must prove that the sender has the private key. The error says what the certificate
/// contains instead.
[[nodiscard]] Result<std::string> certified_key(std::string_view der);

}  // namespace murmur::crypto
