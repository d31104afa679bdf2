#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/time.h"

// What this device is and has.

namespace murmur::platform {

/// Returns how many bytes this process and its children can still use without swapping, within the
/// limits of a container. Cached files count as free. Nothing if the system does not say.
[[nodiscard]] std::optional<std::uint64_t> free_memory_bytes();
/// Returns the memory of the device, or the limit of this process's container if that is lower.
[[nodiscard]] std::optional<std::uint64_t> total_memory_bytes();
/// Returns how much the free memory would rise if a process ended; 0 if that is not known.
[[nodiscard]] std::uint64_t own_memory_of(int process);

/// The cores that this process may use.
struct Cores {
  std::uint32_t threads = 1;  ///< of the hardware; two may share a core
  std::uint32_t usable = 1;   ///< whole cores, within the quota of a container
  std::uint32_t spare = 0;    ///< more that it may run on, but not at the same time

  struct Times {
    Duration idle;  ///< summed over the threads
    Duration own;   ///< core time of this process
  };
  /// Costs some 20 microseconds, and opens no file. Nothing if the system does not say.
  std::function<std::optional<Times>()> times;
  double quota = 1e6;  ///< the cores' worth of time that a container grants
};
[[nodiscard]] Cores own_cores();

/// Returns "desktop", "laptop", "server", "board", "phone", "tablet", "virtual" or "container".
/// Empty if nothing tells.
[[nodiscard]] std::string device_type();
/// Returns the processor's model, or else its architecture.
[[nodiscard]] std::string processor_name();

}  // namespace murmur::platform
