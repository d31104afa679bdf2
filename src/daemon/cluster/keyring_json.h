#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "cluster/gossip/keyring.h"

namespace murmur::daemon {

/// Writes a keyring in the format of Serf's agents (-keyring-file): a JSON array of the keys in
/// base64, with the primary key first.
[[nodiscard]] std::string to_json(const gossip::Keyring& keyring);
/// Reads such a keyring. The error says what is wrong, without repeating a key.
[[nodiscard]] Result<gossip::Keyring> keyring_from_json(std::string_view text);

}  // namespace murmur::daemon
