#include "cluster/gossip/keyring.h"

#include <algorithm>

#include "base/big_endian.h"
#include "cluster/gossip/messages.h"

namespace murmur::gossip {

Result<Key> Key::from_bytes(std::string_view bytes) {
  if (bytes.size() != 16 && bytes.size() != 24 && bytes.size() != 32) {
    return Error{"a key has 16, 24 or 32 bytes, not " + std::to_string(bytes.size())};
  }
  Key key;
  key.size_ = bytes.size();
  std::copy(bytes.begin(), bytes.end(), key.bytes_.begin());
  return key;
}

const Key& Keyring::primary() const {
  MURMUR_ASSERT(!keys_.empty());
  return keys_.front();
}

Result<void> Keyring::add(const Key& key) {
  if (std::find(keys_.begin(), keys_.end(), key) != keys_.end()) { return {}; }
  if (keys_.size() == kKeysMax) {
    return Error{"the keyring is full: remove one of its " + std::to_string(kKeysMax) + " keys"};
  }
  keys_.push_back(key);
  return {};
}

namespace {

/// Padded fills the plaintext up to 16 bytes (PKCS7). Only agents at protocol level 1 send that.
enum class SealVersion : std::uint8_t { Padded = 0, Plain = 1 };

constexpr std::size_t kBlockBytes = 16;

void append_payload(const Keyring& ring, Aead& aead, NonceSource& nonces,
                    std::string_view associated, std::string_view plaintext, std::string& out) {
  const Nonce nonce = nonces.next();
  out.push_back(static_cast<char>(SealVersion::Plain));
  out.append(nonce.data(), nonce.size());
  aead.seal(ring.primary(), nonce, associated, plaintext, out);
}

/// Returns `text` without its PKCS7 padding. memberlist trusts the last byte; here, a wrong one
/// cannot reach beyond the text.
Decoded<std::string_view> without_padding(std::string_view text) {
  if (text.empty() || text.size() % kBlockBytes != 0) { return DecodeError::CannotDecrypt; }
  const auto padding = static_cast<unsigned char>(text.back());
  if (padding == 0 || padding > kBlockBytes) { return DecodeError::CannotDecrypt; }
  const std::string_view pad = text.substr(text.size() - padding);
  const bool even = std::all_of(pad.begin(), pad.end(), [&](char c) { return c == text.back(); });
  if (!even) { return DecodeError::CannotDecrypt; }
  return text.substr(0, text.size() - padding);
}

}  // namespace

Decoded<std::string_view> open_frame(const Keyring& ring, Aead& aead, std::string_view frame,
                                     std::string_view payload, std::string& buffer) {
  if (payload.size() < kSealBytes) { return DecodeError::CannotDecrypt; }
  const auto version = static_cast<SealVersion>(payload[0]);
  if (version != SealVersion::Padded && version != SealVersion::Plain) {
    return DecodeError::CannotDecrypt;
  }
  Nonce nonce{};
  std::copy_n(payload.begin() + 1, nonce.size(), nonce.begin());
  const std::string_view sealed = payload.substr(1 + kNonceBytes);
  for (const Key& key : ring.keys()) {
    buffer.clear();
    if (!aead.open(key, nonce, frame, sealed, buffer)) { continue; }
    return version == SealVersion::Padded ? without_padding(buffer)
                                          : Decoded<std::string_view>(buffer);
  }
  return DecodeError::CannotDecrypt;
}

void seal_datagram(const Keyring& ring, Aead& aead, NonceSource& nonces, std::string_view plaintext,
                   std::string& out) {
  append_payload(ring, aead, nonces, {}, plaintext, out);
}

Decoded<std::string_view> open_datagram(const Keyring& ring, Aead& aead, std::string_view datagram,
                                        std::string& buffer) {
  if (ring.empty()) { return datagram; }
  return open_frame(ring, aead, {}, datagram, buffer);
}

void seal_stream(const Keyring& ring, Aead& aead, NonceSource& nonces, std::string_view plaintext,
                 std::string& out) {
  const std::size_t length = kSealBytes + plaintext.size();
  MURMUR_ASSERT(length <= UINT32_MAX);
  std::string frame(1, static_cast<char>(MessageType::Encrypt));
  append_big_endian(length, kFrameBytes - 1, frame);
  out += frame;
  append_payload(ring, aead, nonces, frame, plaintext, out);
}

}  // namespace murmur::gossip
