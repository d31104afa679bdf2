#include "platform/accounts.h"

// Windows and macOS. Linux has its own file.
#ifndef __linux__
namespace murmur::platform {

std::optional<AccountId> connected_account(const boost::asio::ip::tcp::endpoint& /*from*/,
                                           const boost::asio::ip::tcp::endpoint& /*to*/) {
  return kRoot;
}
bool is_system_service() { return false; }
bool owns_this_process(AccountId account) { return account == kRoot; }
std::string account_name(AccountId /*account*/) { return {}; }
std::optional<OtherAccount> other_account_at(std::uint16_t /*port*/) { return OtherAccount(); }

}  // namespace murmur::platform
#endif
