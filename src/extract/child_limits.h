#pragma once

#include <chrono>
#include <cstddef>

#include "extract/refusal.h"

namespace murmur::extract {

/// The limits for reading one file. The one on memory holds for the child and for pdftotext, each.
inline constexpr std::size_t kMemoryBytesMax = 1U << 30U;
inline constexpr std::chrono::seconds kTimeMax{180};

[[nodiscard]] inline Refusal out_of_memory() {
  return too_large("needs more than " + std::to_string(kMemoryBytesMax >> 20U) +
                   " MB of memory to read");
}

}  // namespace murmur::extract
