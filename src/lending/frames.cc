#include "lending/frames.h"

#include "base/result.h"

namespace murmur::lending {
namespace {

constexpr std::size_t kCreditBytes = 4;

void append_big_endian(std::string& out, std::size_t number, std::size_t bytes) {
  while (bytes-- > 0) { out.push_back(static_cast<char>((number >> (8 * bytes)) & 0xFFU)); }
}

std::uint32_t big_endian(std::string_view bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes) { number = (number << 8U) | static_cast<unsigned char>(byte); }
  return number;
}

}  // namespace

void append_frame(std::string& out, FrameType type, std::string_view payload) {
  MURMUR_ASSERT(payload.size() <= kPayloadBytesMax);
  out.push_back(static_cast<char>(type));
  append_big_endian(out, payload.size(), kFrameHeadBytes - 1);
  out.append(payload);
}

std::optional<Frame> take_frame(std::string_view& bytes) {
  if (bytes.size() < kFrameHeadBytes) { return std::nullopt; }
  const std::size_t size = big_endian(bytes.substr(1, kFrameHeadBytes - 1));
  if (bytes.size() < kFrameHeadBytes + size) { return std::nullopt; }
  const Frame frame{static_cast<FrameType>(bytes.front()), bytes.substr(kFrameHeadBytes, size)};
  bytes.remove_prefix(kFrameHeadBytes + size);
  return frame;
}

std::string credit_payload(std::uint32_t bytes) {
  std::string payload;
  append_big_endian(payload, bytes, kCreditBytes);
  return payload;
}

std::optional<std::uint32_t> read_credit(std::string_view payload) {
  if (payload.size() != kCreditBytes) { return std::nullopt; }
  return big_endian(payload);
}

}  // namespace murmur::lending
