#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "platform/process.h"

// The accounts that share this machine.

namespace murmur::platform {

/// Whether the system tells whose socket a connection comes from.
inline constexpr bool kTellsAccounts = kSystem == System::Linux;

using AccountId = std::uint32_t;
inline constexpr AccountId kRoot = 0;

/// Returns the account whose open socket at `from` is connected to `to`. Returns nothing if this
/// network namespace has no such socket, or the system hides its account. Without kTellsAccounts,
/// every connection counts as root's.
[[nodiscard]] std::optional<AccountId> connected_account(const boost::asio::ip::tcp::endpoint& from,
                                                         const boost::asio::ip::tcp::endpoint& to);

/// Returns whether this process runs as the user `murmur`, as the Debian package's service does.
[[nodiscard]] bool is_system_service();
/// Returns whether the account is this process's, root, or for the system's service a member of the
/// group `murmur`. A new member counts at once, without a new login.
[[nodiscard]] bool owns_this_process(AccountId account);
/// Returns an empty name if the account has none.
[[nodiscard]] std::string account_name(AccountId account);

struct OtherAccount {
  std::string name;         ///< empty: the system does not tell
  bool is_service = false;  ///< no person logs in to it
};

/// Returns whose program listens at this port on loopback; nothing if it is this account's.
/// Requires that one does.
[[nodiscard]] std::optional<OtherAccount> other_account_at(std::uint16_t port);

}  // namespace murmur::platform
