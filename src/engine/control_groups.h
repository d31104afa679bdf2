#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace murmur::engine {

/// Returns the folders of this process's control groups that may limit a resource ("cpu",
/// "memory"), and of the groups above them. `root` stands before /proc and /sys. Linux.
[[nodiscard]] std::vector<std::string> control_group_folders(std::string_view controller,
                                                             const std::string& root = "");

}  // namespace murmur::engine
