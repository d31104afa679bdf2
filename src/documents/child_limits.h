#pragma once

#include <chrono>
#include <cstddef>

#include "base/say.h"
#include "documents/refusal.h"

namespace murmur::extract {

/// The limits for reading one file. The one on memory holds for the child and for pdftotext, each.
inline constexpr std::size_t kMemoryBytesMax = 1U << 30U;
inline constexpr std::chrono::seconds kTimeMax{180};

[[nodiscard]] inline Refusal out_of_memory() {
  return too_large(say("over_memory", kMemoryBytesMax >> 20U));
}

}  // namespace murmur::extract
