#pragma once

#include <ggml-backend.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

namespace murmur {

using DeviceType = enum ggml_backend_dev_type;

struct GpuFacts {
  DeviceType type;
  std::size_t total_bytes = 0;
};

/// Returns the indexes of the GPUs in the order in which to try them: graphics cards before
/// integrated ones, and the larger first.
inline std::vector<std::size_t> ranked_gpus(const std::vector<GpuFacts>& devices) {
  std::vector<std::size_t> ranked;
  for (const auto type : {GGML_BACKEND_DEVICE_TYPE_IGPU, GGML_BACKEND_DEVICE_TYPE_GPU}) {
    for (std::size_t i = 0; i < devices.size(); ++i) {
      if (devices[i].type == type) { ranked.push_back(i); }
    }
  }
  std::ranges::stable_sort(ranked, std::greater(), [&](std::size_t i) {
    return std::pair(devices[i].type == GGML_BACKEND_DEVICE_TYPE_GPU, devices[i].total_bytes);
  });
  return ranked;
}

/// Returns whether an integrated GPU should keep to the memory that the firmware has reserved for
/// it, like a card. Drivers lend it half of the main memory, so only a smaller reserve is ignored.
inline bool keeps_to_reserve(std::uint64_t reserved_bytes, std::uint64_t main_bytes) {
  return reserved_bytes > 0 && reserved_bytes >= main_bytes / 2;
}

}  // namespace murmur
