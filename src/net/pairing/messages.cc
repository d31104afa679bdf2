#include "net/pairing/messages.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <initializer_list>
#include <utility>

#include "base/big_endian.h"
#include "base/overloaded.h"
#include "base/text.h"
#include "cluster/gossip/byte_fields.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/sha256.h"

namespace murmur::pairing {
namespace {

constexpr std::string_view kMagic = "murmur\x01";  // with the protocol's version
enum Type : char { kHello = 1, kOffer = 2, kReveal = 3, kAdmitted = 4 };

std::string datagram(Type type, std::initializer_list<std::string_view> fields) {
  std::string bytes(kMagic);
  bytes += type;
  for (const std::string_view field : fields) { bytes += field; }
  return bytes;
}

}  // namespace

std::string clear_name(std::string_view name) {
  constexpr std::ptrdiff_t kDigitsMax = 5;
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string clear = printable(name);
  if (std::ranges::count_if(clear, is_digit) > kDigitsMax) { std::erase_if(clear, is_digit); }
  clear = utf8_prefix(to_valid_utf8(clear), kNameBytesMax);
  return clear.empty() ? "device" : clear;
}

std::string to_datagram(const Message& message) {
  return std::visit(
      Overloaded{
          [](const Hello& it) { return datagram(kHello, {it.commitment}); },
          [](const Offer& it) {
            return datagram(kOffer, {it.commitment, it.public_key, it.nonce, it.member});
          },
          [](const Reveal& it) {
            return datagram(kReveal, {it.public_key, it.nonce, it.name});
          },
          [](const Admitted& it) {
            return datagram(kAdmitted, {it.commitment, it.sealed_token});
          },
      },
      message);
}

std::optional<Message> parse_datagram(std::string_view datagram) {
  const bool is_ours = datagram.starts_with(kMagic) && datagram.size() > kMagic.size() &&
                       datagram.size() <= kDatagramBytesMax;
  if (!is_ours) { return std::nullopt; }
  const char type = datagram[kMagic.size()];
  gossip::ByteReader reader(datagram.substr(kMagic.size() + 1));
  const auto take = [&reader](std::size_t size) { return std::string(reader.take(size)); };
  const auto take_name = [&] {
    std::string name = take(reader.bytes_left());
    reader.require(!name.empty() && clear_name(name) == name);
    return name;
  };
  Message message;
  switch (type) {  // a list in braces is evaluated in its order
    case kHello: message = Hello{take(kCommitmentBytes)}; break;
    case kOffer:
      message = Offer{take(kCommitmentBytes), take(crypto::kAgreementKeyBytes),
                      take(kPairingNonceBytes), take_name()};
      break;
    case kReveal:
      message = Reveal{take(crypto::kAgreementKeyBytes), take(kPairingNonceBytes), take_name()};
      break;
    case kAdmitted: message = Admitted{take(kCommitmentBytes), take(reader.bytes_left())}; break;
    default: return std::nullopt;
  }
  if (!reader.is_good() || reader.bytes_left() > 0) { return std::nullopt; }
  return message;
}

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

std::string nonce_for(std::string_view public_key, std::string_view identity) {
  return hash_of({"murmur pairing identity", public_key, identity}).substr(0, kPairingNonceBytes);
}

bool may_sign_with(const Reveal& reveal, std::string_view identity) {
  return reveal.nonce == nonce_for(reveal.public_key, identity);
}

std::string commitment_to(const Reveal& reveal) {
  return hash_of({"murmur joiner 1", reveal.public_key, reveal.nonce, reveal.name});
}

std::string digits_of(const Offer& offer, const Reveal& reveal) {
  constexpr std::uint64_t kCodes = 1'000'000;
  const std::uint64_t number = from_big_endian(hash_of(offer, reveal).substr(0, 8));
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
