#include "platform/router.h"

#include <net/if_arp.h>

#include <boost/asio/ip/address_v4.hpp>
#include <fstream>
#include <sstream>

namespace murmur::platform {

Router router_behind(const std::string& interface_name, unsigned /*interface_index*/) {
  Router router;
  std::string name;
  std::string unused;
  std::ifstream routes("/proc/net/route");  // the default route comes first
  for (std::string line; router.address == 0 && std::getline(routes, line);) {
    std::istringstream words(line);
    if (words >> name >> unused && name == interface_name) { words >> std::hex >> router.address; }
  }
  const std::string wanted = boost::asio::ip::address_v4(ntohl(router.address)).to_string();
  std::ifstream neighbours("/proc/net/arp");
  for (std::string line; std::getline(neighbours, line);) {
    std::string address;
    std::string hardware;
    unsigned flags = 0;
    std::istringstream(line) >> address >> unused >> std::hex >> flags >> hardware >> unused >>
        name;
    const bool has_answered = (flags & unsigned{ATF_COM}) != 0;
    if (address == wanted && name == interface_name && has_answered) { router.hardware = hardware; }
  }
  return router;
}

}  // namespace murmur::platform
