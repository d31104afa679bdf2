#include "platform/router.h"

#include <net/if_dl.h>
#include <net/route.h>
#include <netinet/in.h>
#include <sys/sysctl.h>

#include <array>
#include <vector>

#include "base/encoding.h"

namespace murmur::platform {
namespace {

/// Calls `visit` with the destination and the gateway of an interface's IPv4 routes with this flag.
void each_route(int flag, unsigned interface_index, const auto& visit) {
  std::array name{CTL_NET, PF_ROUTE, 0, AF_INET, NET_RT_FLAGS, flag};
  std::size_t size = 0;
  if (::sysctl(name.data(), name.size(), nullptr, &size, nullptr, 0) != 0) { return; }
  std::vector<char> table(size *= 2);  // it may grow meanwhile
  if (::sysctl(name.data(), name.size(), table.data(), &size, nullptr, 0) != 0) { return; }
  for (std::size_t at = 0; at + sizeof(rt_msghdr) < size;) {
    const auto* const route = reinterpret_cast<const rt_msghdr*>(&table[at]);
    const auto* const to = reinterpret_cast<const sockaddr_in*>(route + 1);
    if (route->rtm_index == interface_index && to->sin_len == sizeof(*to)) { visit(*to, to + 1); }
    at += route->rtm_msglen > 0 ? route->rtm_msglen : size;
  }
}

}  // namespace

Router router_behind(const std::string& /*interface_name*/, unsigned interface_index) {
  Router router;
  each_route(RTF_GATEWAY, interface_index, [&](const sockaddr_in&, const sockaddr_in* by) {
    if (router.address == 0 && by->sin_family == AF_INET) { router.address = by->sin_addr.s_addr; }
  });
  each_route(RTF_LLINFO, interface_index, [&](const sockaddr_in& to, const void* by) {
    if (to.sin_addr.s_addr != router.address) { return; }
    const auto* const link = static_cast<const sockaddr_dl*>(by);
    router.hardware = to_hex({&link->sdl_data[0] + link->sdl_nlen, link->sdl_alen});
  });
  return router;
}

}  // namespace murmur::platform
