#pragma once

#include <cstdint>
#include <string>

namespace murmur::platform {

/// Returns the memory that the firmware has reserved for the integrated GPU at this PCI address
/// ("0000:c1:00.0"), and that the system therefore does not count. Returns 0 if it is not known.
[[nodiscard]] std::uint64_t reserved_gpu_bytes(const std::string& address);

}  // namespace murmur::platform
