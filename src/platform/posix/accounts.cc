#include "platform/accounts.h"

#include <pwd.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <sstream>

namespace murmur::platform {
namespace {

/// Reads the tables that only Linux has; see proc_net(5).
std::optional<uid_t> listening_user(std::uint16_t port) {
  constexpr unsigned kListening = 10;
  for (const char* const table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      std::istringstream row(line);
      std::string other;
      std::string address;
      unsigned its_port = 0;
      unsigned state = 0;
      uid_t user = 0;
      std::getline(row >> other >> std::ws, address, ':');
      row >> std::hex >> its_port >> other >> state >> other >> other >> other >> std::dec >> user;
      const bool is_reached =
          address == "0100007F" || address.find_first_not_of('0') == std::string::npos;
      if (row && its_port == port && state == kListening && is_reached) { return user; }
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<OtherAccount> other_account_at(std::uint16_t port) {
  constexpr uid_t kFirstPerson = 1000;  // UID_MIN in login.defs(5)
  const std::optional<uid_t> user = listening_user(port);
  if (!user) { return OtherAccount(); }
  if (*user == ::geteuid()) { return std::nullopt; }
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> texts{};
  (void)::getpwuid_r(*user, &entry, texts.data(), texts.size(), &found);
  return OtherAccount{found != nullptr ? found->pw_name : "user " + std::to_string(*user),
                      *user > 0 && *user < kFirstPerson};
}

bool is_root() { return ::geteuid() == 0; }

}  // namespace murmur::platform
