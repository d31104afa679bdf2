#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/gossip/keyring.h"
#include "net/crypto/key_agreement.h"
#include "net/pairing/messages.h"

namespace murmur::pairing {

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
