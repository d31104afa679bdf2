#include "net/pairing/agreement.h"

#include <array>
#include <cstdint>
#include <cstdio>

#include "net/crypto/sha256.h"
#include "net/crypto/wipe.h"

namespace murmur::pairing {
namespace {

/// Every field but the last has a fixed length, so no two messages have the same bytes.
std::string hash_of(std::initializer_list<std::string_view> fields) {
  crypto::Sha256 hash;
  for (const std::string_view field : fields) { hash.add(field); }
  return hash.finish();
}

std::string hash_of(const Offer& offer, const Reveal& reveal) {
  return hash_of({"murmur pairing 1", offer.public_key, offer.nonce, reveal.public_key,
                  reveal.nonce, reveal.name});
}

}  // namespace

std::string commitment_to(const Reveal& reveal) {
  return hash_of({"murmur joiner 1", reveal.public_key, reveal.nonce, reveal.name});
}

std::string digits_of(const Offer& offer, const Reveal& reveal) {
  constexpr std::uint64_t kCodes = 1'000'000;
  const std::string hash = hash_of(offer, reveal);
  std::uint64_t number = 0;
  for (const char c : std::string_view(hash).substr(0, sizeof(number))) {
    number = number << 8U | static_cast<std::uint8_t>(c);
  }
  std::array<char, 8> text{};
  std::snprintf(text.data(), text.size(), "%06u", static_cast<unsigned>(number % kCodes));
  return text.data();
}

std::optional<gossip::Keyring> token_key(const Offer& offer, const Reveal& reveal,
                                         const crypto::AgreementKey& own, std::string_view other) {
  std::optional<std::string> secret = own.shared_with(other);
  if (!secret) { return std::nullopt; }
  std::string bytes =
      crypto::derived(*secret, hash_of(offer, reveal), "murmur join token", gossip::Key::kBytesMax);
  gossip::Keyring ring;
  ring.add(*gossip::Key::from_bytes(bytes)).value();  // cannot fail for the first key
  crypto::wipe(*secret);
  crypto::wipe(bytes);
  return ring;
}

}  // namespace murmur::pairing
