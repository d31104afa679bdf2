#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cluster/gossip/decode_error.h"

namespace murmur::gossip {

/// Finds the end of the first message in a growing plaintext stream. It continues where it stopped,
/// so that a long message in many small pieces is read only once.
class StreamScanner {
 public:
  /// Returns the size of the message in bytes, or Truncated if more bytes are needed; every other
  /// error is final. TooLong as soon as the message announces more than `bytes_max` bytes. Requires
  /// all of the stream so far in every call.
  [[nodiscard]] Decoded<std::size_t> scan(std::string_view stream, std::size_t bytes_max);

 private:
  [[nodiscard]] Decoded<std::size_t> scan_header(std::string_view stream);
  [[nodiscard]] Decoded<std::size_t> scan_push_pull(std::string_view stream);

  std::size_t at_ = 0;  ///< everything before this was read; 0: not even the header
  std::uint32_t entries_left_ = 0;
  std::size_t tail_bytes_ = 0;
};

}  // namespace murmur::gossip
