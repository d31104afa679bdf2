#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/gossip/decode_error.h"

namespace murmur::gossip {

/// A key for AES-128, AES-192 or AES-256, by its length.
class Key {
 public:
  static constexpr std::size_t kBytesMax = 32;

  /// The error says that it is not 16, 24 or 32 bytes.
  [[nodiscard]] static Result<Key> from_bytes(std::string_view bytes);
  [[nodiscard]] std::string_view bytes() const { return {bytes_.data(), size_}; }

  friend bool operator==(const Key&, const Key&) = default;

 private:
  Key() = default;
  std::size_t size_ = 0;
  std::array<char, kBytesMax> bytes_{};
};

/// The keys of a cluster (memberlist's Keyring). The first one, the primary, encrypts; each can
/// decrypt.
class Keyring {
 public:
  static constexpr std::size_t kKeysMax = 16;

  [[nodiscard]] bool empty() const { return keys_.empty(); }
  /// Returns the primary first, then the others in the order in which they were added.
  [[nodiscard]] std::span<const Key> keys() const { return keys_; }
  /// Requires !empty().
  [[nodiscard]] const Key& primary() const;

  /// Adds `key` as the last one, which makes it the primary of an empty ring. It may be in the ring
  /// already. The error says that the ring is full.
  [[nodiscard]] Result<void> add(const Key& key);

  friend bool operator==(const Keyring&, const Keyring&) = default;

 private:
  std::vector<Key> keys_;
};

// Encryption as in memberlist (security.go): a version, a nonce, and AES-GCM's output. A datagram
// has nothing else; in a stream, a type and a length come first, and are authenticated. This does
// not protect against replay: incarnations and sequence numbers have to.

inline constexpr std::size_t kNonceBytes = 12;
inline constexpr std::size_t kTagBytes = 16;
/// The bytes that encryption adds to a datagram; a stream's frame has kFrameBytes more.
inline constexpr std::size_t kSealBytes = 1 + kNonceBytes + kTagBytes;
inline constexpr std::size_t kFrameBytes = 5;

using Nonce = std::array<char, kNonceBytes>;

/// AES-GCM (NIST SP 800-38D) with 12-byte nonces and 16-byte tags. It is injected: writing our own
/// cipher would be a mistake, and a simulation needs none.
class Aead {
 public:
  virtual ~Aead() = default;
  /// Appends the ciphertext and its tag to `out`, which must not contain any of the other
  /// arguments.
  virtual void seal(const Key& key, const Nonce& nonce, std::string_view associated,
                    std::string_view plaintext, std::string& out) = 0;
  /// Appends the plaintext of `sealed`, which is ciphertext and tag, to `out`. Returns false and
  /// leaves `out` unchanged if the tag does not match this key, nonce and associated data.
  [[nodiscard]] virtual bool open(const Key& key, const Nonce& nonce, std::string_view associated,
                                  std::string_view sealed, std::string& out) = 0;
};

/// The source of nonces. No two may ever be equal under one key, in the whole cluster. So they are
/// random, and there must be a new key before 2^32 messages (SP 800-38D, 8.3).
class NonceSource {
 public:
  virtual ~NonceSource() = default;
  [[nodiscard]] virtual Nonce next() = 0;
};

/// Appends the encrypted form of `plaintext` to `out`. Requires a ring that is not empty.
void seal_datagram(const Keyring& ring, Aead& aead, NonceSource& nonces, std::string_view plaintext,
                   std::string& out);

/// Returns the plaintext of a datagram, as a view of `buffer`, which is overwritten. Returns
/// `datagram` itself if the ring is empty. CannotDecrypt.
[[nodiscard]] Decoded<std::string_view> open_datagram(const Keyring& ring, Aead& aead,
                                                      std::string_view datagram,
                                                      std::string& buffer);

/// Does the same for everything that is sent over one direction of a stream.
void seal_stream(const Keyring& ring, Aead& aead, NonceSource& nonces, std::string_view plaintext,
                 std::string& out);

/// Returns the plaintext of a frame's payload, as a view of `buffer`, which is overwritten. `frame`
/// is the type and the length before the payload; a datagram has none. CannotDecrypt.
[[nodiscard]] Decoded<std::string_view> open_frame(const Keyring& ring, Aead& aead,
                                                   std::string_view frame, std::string_view payload,
                                                   std::string& buffer);

}  // namespace murmur::gossip
