#include "lending/frames.h"

#include "base/big_endian.h"
#include "base/result.h"

namespace murmur::lending {
namespace {

constexpr std::size_t kCreditBytes = 4;

}  // namespace

void append_frame(std::string& out, FrameType type, std::string_view payload) {
  MURMUR_ASSERT(payload.size() <= kPayloadBytesMax);
  out.push_back(static_cast<char>(type));
  append_big_endian(payload.size(), kFrameHeadBytes - 1, out);
  out.append(payload);
}

std::optional<Frame> take_frame(std::string_view& bytes) {
  if (bytes.size() < kFrameHeadBytes) { return std::nullopt; }
  const std::size_t size = from_big_endian(bytes.substr(1, kFrameHeadBytes - 1));
  if (bytes.size() < kFrameHeadBytes + size) { return std::nullopt; }
  const Frame frame{static_cast<FrameType>(bytes.front()), bytes.substr(kFrameHeadBytes, size)};
  bytes.remove_prefix(kFrameHeadBytes + size);
  return frame;
}

std::string credit_payload(std::uint32_t bytes) {
  std::string payload;
  append_big_endian(bytes, kCreditBytes, payload);
  return payload;
}

std::optional<std::uint32_t> read_credit(std::string_view payload) {
  if (payload.size() != kCreditBytes) { return std::nullopt; }
  return static_cast<std::uint32_t>(from_big_endian(payload));
}

}  // namespace murmur::lending
