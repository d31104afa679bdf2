#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace murmur::models {

// The formats in which files store weights. All are little-endian, as are the supported processors.

/// Converts from IEEE 754's 16-bit format.
[[nodiscard]] float from_half(std::uint16_t bits);
/// Converts to that format; rounds to the nearest, and stops at its largest finite number.
[[nodiscard]] std::uint16_t to_half(float number);

/// Q8_0 stores this many weights in a block: a scale in 16 bits, and a byte for each.
inline constexpr std::size_t kQ8BlockValues = 32;
inline constexpr std::size_t kQ8BlockBytes = 2 + kQ8BlockValues;

/// Returns the weights in ggml's Q8_0. Requires whole blocks of finite numbers.
[[nodiscard]] std::string to_q8(std::span<const float> weights);

}  // namespace murmur::models
