#pragma once

#include <ggml-backend.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <vector>

namespace murmur {

using DeviceType = enum ggml_backend_dev_type;

/// Returns the device on which llama.cpp puts a model: the first discrete GPU, or else the first
/// integrated one. Nothing if there is neither.
inline std::optional<std::size_t> used_gpu(const std::vector<DeviceType>& devices) {
  for (const auto type : {GGML_BACKEND_DEVICE_TYPE_GPU, GGML_BACKEND_DEVICE_TYPE_IGPU}) {
    const auto found = std::find(devices.begin(), devices.end(), type);
    if (found != devices.end()) { return static_cast<std::size_t>(found - devices.begin()); }
  }
  return std::nullopt;
}

}  // namespace murmur
