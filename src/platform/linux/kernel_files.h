#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "platform/machine.h"

// Reads /proc and /sys. `root` stands before all paths.

namespace murmur::platform {

// System calls that the headers of glibc 2.28 lack. They have one number on every architecture.
inline constexpr int kPidfdOpenCall = 434;
inline constexpr int kClone3Call = 435;
inline constexpr int kCloseRangeCall = 436;

[[nodiscard]] std::optional<std::uint64_t> free_memory_below(const std::string& root);
[[nodiscard]] std::optional<std::uint64_t> total_memory_below(const std::string& root);
[[nodiscard]] std::string device_type_below(const std::string& root);
/// Counts the `allowed` hardware threads, with a `quota` as in Cores. Leaves Cores::times empty.
[[nodiscard]] Cores cores_below(const std::string& root, const std::vector<std::size_t>& allowed,
                                double quota);
[[nodiscard]] bool runs_on_battery_below(const std::string& root);

/// The memory of a process, in bytes; 0 if it is not known.
struct Pages {
  std::uint64_t all = 0;
  std::uint64_t resident = 0;
  std::uint64_t of_files = 0;
};
/// `process` is a number or "self".
[[nodiscard]] Pages pages_of(const std::string& process);

/// Returns the summed idle time of the cores since the device started, from the text of /proc/stat.
/// `allowed` lists the cores that count; empty: all. Waiting for a disk counts as idle.
[[nodiscard]] std::optional<Duration> idle_time(std::string_view proc_stat,
                                                const std::vector<std::size_t>& allowed);

/// Returns the cores that a control group grants, from cpu.max ("250000 100000" is 2.5); nothing if
/// there is no limit.
[[nodiscard]] std::optional<double> granted_cores(std::string_view cpu_max);

}  // namespace murmur::platform
