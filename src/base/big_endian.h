#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace murmur {

/// Returns the number whose highest byte comes first. Requires at most 8 bytes.
[[nodiscard]] constexpr std::uint64_t from_big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) { number = number << 8U | static_cast<unsigned char>(byte); }
  return number;
}

/// Appends the lowest `bytes` bytes of `number`, the highest first. Requires at most 8.
inline void append_big_endian(std::uint64_t number, std::size_t bytes, std::string& out) {
  while (bytes-- > 0) { out += static_cast<char>(number >> (8 * bytes)); }
}

}  // namespace murmur
