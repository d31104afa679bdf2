#pragma once

#include <memory>
#include <string>

#include "cluster/gossip/keyring.h"

namespace murmur::crypto {

/// AES-GCM with OpenSSL. One thread.
class AesGcm final : public gossip::Aead {
 public:
  AesGcm();
  ~AesGcm() override;

  void seal(const gossip::Key& key, const gossip::Nonce& nonce, std::string_view associated,
            std::string_view plaintext, std::string& out) override;
  [[nodiscard]] bool open(const gossip::Key& key, const gossip::Nonce& nonce,
                          std::string_view associated, std::string_view sealed,
                          std::string& out) override;

 private:
  struct Context;
  std::unique_ptr<Context> context_;  // kept, because creating one costs more than a datagram
};

/// Generates nonces from the system's randomness.
class RandomNonces final : public gossip::NonceSource {
 public:
  [[nodiscard]] gossip::Nonce next() override;
};

/// Returns a new key for AES-256 from the system's randomness.
[[nodiscard]] gossip::Key random_key();

/// Empties a secret and overwrites its bytes. A compiler would remove an ordinary overwrite of
/// bytes that are not read again.
void wipe(std::string& secret);

}  // namespace murmur::crypto
