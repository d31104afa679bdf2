#pragma once

#include <cstdint>
#include <string>

namespace murmur::platform {

/// The IPv4 gateway behind an interface.
struct Router {
  std::uint32_t address = 0;  ///< in the network's byte order; 0: there is none
  std::string hardware = {};  ///< its MAC address as printable text; empty: it has not answered yet
};

/// Reads the system's tables of routes and neighbours, and sends nothing.
[[nodiscard]] Router router_behind(const std::string& interface_name, unsigned interface_index);

}  // namespace murmur::platform
