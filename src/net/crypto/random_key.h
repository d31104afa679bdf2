#pragma once

#include "cluster/gossip/keyring.h"

namespace murmur::crypto {

/// Returns a new key for AES-256 from the system's randomness.
[[nodiscard]] gossip::Key random_key();

}  // namespace murmur::crypto
