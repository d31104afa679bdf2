#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace murmur::engine {

/// Returns how many bytes this process and its children can still use without swapping: what the
/// device has available, within the limits of their control groups. Cached files count as free.
/// Nothing if the kernel does not say. `root` stands before /proc and /sys. Linux.
[[nodiscard]] std::optional<std::uint64_t> free_memory_bytes(const std::string& root = "");

/// Returns the memory of the device, or the limit of this process's control groups if that is
/// lower, as in a container. The rest is as above.
[[nodiscard]] std::optional<std::uint64_t> total_memory_bytes(const std::string& root = "");

}  // namespace murmur::engine
