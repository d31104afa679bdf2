#pragma once

#include <cstdint>
#include <optional>
#include <string>

// The accounts that share this machine.

namespace murmur::platform {

struct OtherAccount {
  std::string name;         ///< empty: the system does not tell
  bool is_service = false;  ///< no person logs in to it
};

/// Returns whose program listens at this port on loopback; nothing if it is this account's.
/// Requires that one does.
[[nodiscard]] std::optional<OtherAccount> other_account_at(std::uint16_t port);

[[nodiscard]] bool is_root();

}  // namespace murmur::platform
