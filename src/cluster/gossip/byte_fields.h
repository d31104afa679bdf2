#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/big_endian.h"
#include "cluster/gossip/endpoint.h"

// The fields of Murmur's own binary formats, such as join tokens and beacons.

namespace murmur::gossip {

/// Appends one byte for the length, and then the bytes. Requires at most 255 of them.
inline void append_counted(std::string_view bytes, std::string& out) {
  append_big_endian(bytes.size(), 1, out);
  out += bytes;
}

inline void append_endpoint(const Endpoint& endpoint, std::string& out) {
  append_counted(endpoint.address(), out);
  append_big_endian(endpoint.port(), 2, out);
}

/// Takes fields from the front of some bytes. After a bad field, the others are meaningless.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t size) {
    require(size <= rest_.size());
    const std::string_view field = rest_.substr(0, size);
    rest_.remove_prefix(field.size());
    return field;
  }
  std::uint64_t number(std::size_t bytes) { return from_big_endian(take(bytes)); }
  std::size_t count(std::size_t max) {
    const std::size_t count = number(1);
    require(count <= max);
    return is_good_ ? count : 0;
  }
  std::string_view counted(std::size_t max) { return take(count(max)); }
  Endpoint endpoint() {
    const std::string_view address = counted(16);
    const auto read = Endpoint::from_bytes(address, static_cast<std::uint16_t>(number(2)));
    require(read.has_value());
    return read ? *read : Endpoint();
  }

  /// Marks the bytes as bad unless the condition holds.
  void require(bool condition) { is_good_ = is_good_ && condition; }
  [[nodiscard]] bool is_good() const { return is_good_; }
  [[nodiscard]] std::size_t bytes_left() const { return rest_.size(); }

 private:
  std::string_view rest_;
  bool is_good_ = true;
};

}  // namespace murmur::gossip
