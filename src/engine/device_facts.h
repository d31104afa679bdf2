#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "node/split/placement.h"

namespace murmur::engine {

/// Runs `PROGRAM engine --measure-speed`, which takes a few seconds. `threads` is as in
/// EngineConfig.
[[nodiscard]] boost::asio::awaitable<Result<split::Speeds>> measure_speeds(
    boost::asio::any_io_executor executor, std::string program, std::uint32_t threads);

/// Returns how many bytes this process and its children can still use without swapping: what the
/// device has available, within the limits of their control groups. Cached files count as free.
/// Nothing if the kernel does not say. `root` stands before /proc and /sys. Linux.
[[nodiscard]] std::optional<std::uint64_t> free_memory_bytes(const std::string& root = "");

/// Returns the memory of the device, or the limit of this process's control groups if that is
/// lower, as in a container. The rest is as above.
[[nodiscard]] std::optional<std::uint64_t> total_memory_bytes(const std::string& root = "");

/// Returns the folders of this process's control groups that may limit a resource ("cpu",
/// "memory"), and of the groups above them. `root` stands before /proc and /sys. Linux.
[[nodiscard]] std::vector<std::string> control_group_folders(std::string_view controller,
                                                             const std::string& root = "");

}  // namespace murmur::engine
