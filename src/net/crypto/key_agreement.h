#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace murmur::crypto {

inline constexpr std::size_t kAgreementKeyBytes = 32;

/// A key pair for X25519 (RFC 7748): two devices that know each other's public keys compute the
/// same secret, and nobody else can.
class AgreementKey {
 public:
  [[nodiscard]] static AgreementKey generate();
  /// Takes any kAgreementKeyBytes secret bytes as the private key.
  [[nodiscard]] static AgreementKey from_secret(std::string_view secret);

  /// Returns kAgreementKeyBytes bytes.
  [[nodiscard]] const std::string& public_key() const { return public_key_; }
  /// Returns the secret that this key shares with the owner of `other`, kAgreementKeyBytes bytes.
  /// Returns nothing if `other` is not a key, or one of the few with which everybody shares the
  /// same secret.
  [[nodiscard]] std::optional<std::string> shared_with(std::string_view other) const;

 private:
  struct Key;
  explicit AgreementKey(std::shared_ptr<const Key> key);

  std::shared_ptr<const Key> key_;
  std::string public_key_;
};

/// Returns `size` bytes that follow from `secret` (HKDF with SHA-256, RFC 5869). Other values of
/// `salt` or `purpose` give bytes that are unrelated.
[[nodiscard]] std::string derived(std::string_view secret, std::string_view salt,
                                  std::string_view purpose, std::size_t size);

}  // namespace murmur::crypto
