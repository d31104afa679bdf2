#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "cluster/gossip/keyring.h"
#include "net/crypto/key_agreement.h"
#include "net/crypto/sha256.h"

// The datagrams of the pairing protocol, in the order in which they are sent (docs/dev/pairing.md).

namespace murmur::pairing {

inline constexpr std::size_t kCommitmentBytes = crypto::Sha256::kBytes;
inline constexpr std::size_t kPairingNonceBytes = 16;
inline constexpr std::size_t kNameBytesMax = 40;
inline constexpr std::size_t kDatagramBytesMax = 1200;

/// A device wants to join, and commits itself to its key, nonce and name.
struct Hello {
  std::string commitment;  ///< commitment_to() the Reveal that follows
};
/// A member answers. All members of a cluster send the same key and nonce.
struct Offer {
  std::string commitment;  ///< of the Hello that it answers
  std::string public_key;
  std::string nonce;
  std::string member;  ///< the member's name
};
/// The device shows what it has committed itself to. Both sides can now compute the digits.
struct Reveal {
  std::string public_key;
  std::string nonce;
  std::string name;  ///< the device's
};
/// A person has admitted the device.
struct Admitted {
  std::string commitment;
  std::string sealed_token;  ///< the join token as text, encrypted with the shared key
};

using Message = std::variant<Hello, Offer, Reveal, Admitted>;

/// Returns a device's name as the protocol carries it: printable, with at most kNameBytesMax bytes,
/// and without digits if there are six or more, which could be taken for those to compare.
[[nodiscard]] std::string clear_name(std::string_view name);

[[nodiscard]] std::string to_datagram(const Message& message);
/// Returns nothing if it is not a whole message of this version, or if a name in it is not a
/// clear_name().
[[nodiscard]] std::optional<Message> parse_datagram(std::string_view datagram);

/// Returns the nonce of a device that will sign with the key `identity`. Its digits then hold for
/// that key alone. `public_key` is that of its Reveal, which is new and secret until then.
[[nodiscard]] std::string nonce_for(std::string_view public_key, std::string_view identity);
/// Returns whether the device has named that key so.
[[nodiscard]] bool may_sign_with(const Reveal& reveal, std::string_view identity);

/// Returns the hash by which a device commits itself to what it will reveal.
[[nodiscard]] std::string commitment_to(const Reveal& reveal);

/// Returns the six digits that both sides show. They are equal only if both have the same keys: an
/// attacker between the two has one guess in a million for each attempt.
[[nodiscard]] std::string digits_of(const Offer& offer, const Reveal& reveal);

/// Returns the only key that opens the token: both sides compute it from their own key and the
/// other's public one. Returns nothing if that one is invalid.
[[nodiscard]] std::optional<gossip::Keyring> token_key(const Offer& offer, const Reveal& reveal,
                                                       const crypto::AgreementKey& own,
                                                       std::string_view other);

}  // namespace murmur::pairing
