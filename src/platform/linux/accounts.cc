#include "platform/accounts.h"

#include <grp.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <sstream>
#include <vector>

namespace murmur::platform {
namespace {

namespace ip = boost::asio::ip;

constexpr const char* kServiceAccount = "murmur";
constexpr unsigned kListening = 10;

/// Returns the address as the kernel keeps it: one word for IPv4, four for IPv6.
std::vector<std::uint32_t> words_of(const ip::address& address) {
  if (address.is_v4()) { return {htonl(address.to_v4().to_uint())}; }
  std::vector<std::uint32_t> words(4);
  std::memcpy(words.data(), address.to_v6().to_bytes().data(), sizeof(in6_addr));
  return words;
}

/// Asks for one socket, which takes microseconds however many there are; see sock_diag(7).
std::optional<inet_diag_msg> socket_by_netlink(const ip::tcp::endpoint& from,
                                               const ip::tcp::endpoint& to) {
  struct {
    nlmsghdr head;
    inet_diag_req_v2 body;
  } question{};
  question.head = {sizeof(question), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
  question.body.sdiag_family = static_cast<std::uint8_t>(from.protocol().family());
  question.body.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = question.body.id;
  id.idiag_sport = htons(from.port());
  id.idiag_dport = htons(to.port());
  std::ranges::copy(words_of(from.address()), std::begin(id.idiag_src));
  std::ranges::copy(words_of(to.address()), std::begin(id.idiag_dst));
  std::ranges::fill(id.idiag_cookie, INET_DIAG_NOCOOKIE);
  struct {
    nlmsghdr head;
    inet_diag_msg body;
  } answer{};
  const int link = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (link < 0) { return std::nullopt; }
  const bool is_answered = ::send(link, &question, sizeof(question), 0) > 0 &&
                           ::recv(link, &answer, sizeof(answer), MSG_DONTWAIT) == sizeof(answer) &&
                           answer.head.nlmsg_type == SOCK_DIAG_BY_FAMILY;
  ::close(link);
  // The kernel offers a listener in place of a connection that it does not find.
  if (!is_answered || answer.body.idiag_state == kListening) { return std::nullopt; }
  return answer.body;
}

/// Returns whether a cell of /proc/net/tcp or tcp6, such as "0100007F:20DB", names the endpoint.
bool is_cell_of(const std::string& cell, const ip::tcp::endpoint& endpoint) {
  const bool is_mapped = endpoint.address().is_v4() && cell.size() > 2 * sizeof(in6_addr);
  std::array<char, 16> digits{};
  std::string text;
  for (const std::uint32_t word :
       words_of(is_mapped ? ip::make_address_v6(ip::v4_mapped, endpoint.address().to_v4())
                          : endpoint.address())) {
    (void)std::snprintf(digits.data(), digits.size(), "%08X", word);
    text += digits.data();
  }
  (void)std::snprintf(digits.data(), digits.size(), ":%04X", unsigned{endpoint.port()});
  return cell == text + digits.data();
}

/// Returns the user of the first open socket whose two cells and state `fit`; see proc_net(5).
std::optional<uid_t> user_in_tables(const auto& fit) {
  for (const char* const table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      std::istringstream row(line);
      std::string other;
      std::string from;
      std::string to;
      unsigned state = 0;
      uid_t user = 0;
      std::uint64_t inode = 0;
      row >> other >> from >> to >> std::hex >> state >> other >> other >> other;
      row >> std::dec >> user >> other >> inode;
      if (row && inode != 0 && fit(from, to, state)) { return user; }
    }
  }
  return std::nullopt;
}

/// Returns false in a user namespace that maps only some accounts; see user_namespaces(7).
bool sees_all_accounts() {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  std::ifstream("/proc/self/uid_map") >> first >> first >> count;
  return count == UINT32_MAX;
}

/// Returns the account's name and its first group. The name is empty if it has no entry.
std::pair<std::string, gid_t> entry_of(uid_t user) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> texts{};
  (void)::getpwuid_r(user, &entry, texts.data(), texts.size(), &found);
  return {found != nullptr ? found->pw_name : "", entry.pw_gid};
}

}  // namespace

std::optional<AccountId> connected_account(const ip::tcp::endpoint& from,
                                           const ip::tcp::endpoint& to) {
  std::optional<uid_t> user;
  if (const auto socket = socket_by_netlink(from, to)) {
    // A closed socket has no inode, and names root as its user.
    if (socket->idiag_inode != 0) { user = socket->idiag_uid; }
  } else {  // some kernels and emulators lack that way, and it misses a socket bound to a device
    user = user_in_tables([&](const std::string& its_from, const std::string& its_to, unsigned) {
      return is_cell_of(its_from, from) && is_cell_of(its_to, to);
    });
  }
  // All accounts outside a container's user namespace appear as this one.
  constexpr uid_t kUnmapped = 65534;
  return user == kUnmapped && !sees_all_accounts() ? std::nullopt : user;
}

std::string account_name(AccountId account) { return entry_of(account).first; }

bool is_system_service() {
  static const bool kIsService = account_name(::geteuid()) == kServiceAccount;
  return kIsService;
}

bool owns_this_process(AccountId account) {
  if (account == kRoot || account == ::geteuid()) { return true; }
  if (!is_system_service()) { return false; }
  const auto [name, first_group] = entry_of(account);
  group entry{};
  group* found = nullptr;
  std::vector<char> texts(64U << 10U);
  (void)::getgrnam_r(kServiceAccount, &entry, texts.data(), texts.size(), &found);
  if (name.empty() || found == nullptr) { return false; }
  int count = 1024;  // further groups are ignored
  std::vector<gid_t> groups(static_cast<std::size_t>(count), first_group);
  (void)::getgrouplist(name.c_str(), first_group, groups.data(), &count);
  return std::ranges::count(groups, found->gr_gid) > 0;
}

std::optional<OtherAccount> other_account_at(std::uint16_t port) {
  constexpr uid_t kFirstPerson = 1000;  // UID_MIN in login.defs(5)
  const auto user = user_in_tables([&](const std::string& at, const std::string&, unsigned state) {
    return state == kListening &&
           (is_cell_of(at, {ip::address_v4::loopback(), port}) ||
            is_cell_of(at, {ip::tcp::v4(), port}) || is_cell_of(at, {ip::tcp::v6(), port}));
  });
  if (!user) { return OtherAccount(); }
  if (*user == ::geteuid()) { return std::nullopt; }
  const std::string name = account_name(*user);
  return OtherAccount{name.empty() ? "user " + std::to_string(*user) : name,
                      *user > 0 && *user < kFirstPerson};
}

}  // namespace murmur::platform
