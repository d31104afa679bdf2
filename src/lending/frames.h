#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// The frames of a bulk connection; docs/dev/peer_protocol.md describes them.
namespace murmur::lending {

enum class FrameType : std::uint8_t {
  Greeting = 1,  ///< the client's request, or the server's answer
  Data = 2,
  Credit = 3,  ///< the receiver has taken so many more bytes of data
  Ping = 4,
  Pong = 5,
  Alive = 6,
  End = 7,
};

inline constexpr std::size_t kFrameHeadBytes = 3;
inline constexpr std::size_t kPayloadBytesMax = 0xFFFF;
/// A frame with so much data fills one TLS record.
inline constexpr std::size_t kDataBytesMax = (16U << 10U) - kFrameHeadBytes;

struct Frame {
  FrameType type = FrameType::Alive;  ///< may be none of the known ones
  std::string_view payload;
};

/// Requires a payload of at most kPayloadBytesMax.
void append_frame(std::string& out, FrameType type, std::string_view payload = {});
/// Removes the first frame from `bytes`. Returns nothing if it is not complete yet.
[[nodiscard]] std::optional<Frame> take_frame(std::string_view& bytes);

[[nodiscard]] std::string credit_payload(std::uint32_t bytes);
/// Returns nothing if the payload has the wrong size.
[[nodiscard]] std::optional<std::uint32_t> read_credit(std::string_view payload);

}  // namespace murmur::lending
