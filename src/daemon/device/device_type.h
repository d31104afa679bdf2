#pragma once

#include <string>

namespace murmur::daemon {

/// Returns what this device is: "desktop", "laptop", "server", "board", "phone", "tablet",
/// "virtual" or "container". Empty if nothing tells. `root` stands before all paths. Linux.
[[nodiscard]] std::string device_type(const std::string& root = "");

}  // namespace murmur::daemon
