#include "cluster/gossip/endpoint.h"

#include <algorithm>
#include <cstdio>

namespace murmur::gossip {
namespace {

constexpr std::size_t kV4Bytes = 4;
constexpr std::size_t kV6Bytes = 16;
constexpr std::string_view kMappedV4("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);

unsigned byte_of(std::string_view bytes, std::size_t index) {
  return static_cast<unsigned char>(bytes[index]);
}

std::string v6_text(std::string_view address) {
  std::string text = ":";  // for now, each group stands between two colons
  for (std::size_t i = 0; i < kV6Bytes; i += 2) {
    const unsigned group = byte_of(address, i) << 8U | byte_of(address, i + 1);
    std::array<char, 8> digits{};
    std::snprintf(digits.data(), digits.size(), "%x:", group);
    text += digits.data();
  }
  // Hides the longest run of at least two zero groups, the first of equals.
  for (std::string_view run = ":0:0:0:0:0:0:0:0:"; run != ":0:"; run.remove_suffix(2)) {
    if (const std::size_t at = text.find(run); at != std::string::npos) {
      text.replace(at, run.size(), "::");
      break;
    }
  }
  if (!text.ends_with("::")) { text.pop_back(); }
  return text.starts_with("::") ? text : text.substr(1);
}

std::string v4_text(std::string_view address) {
  std::string text;
  for (std::size_t i = 0; i < kV4Bytes; ++i) {
    if (i > 0) { text += '.'; }
    text += std::to_string(byte_of(address, i));
  }
  return text;
}

}  // namespace

Decoded<Endpoint> Endpoint::from_bytes(std::string_view address, std::uint16_t port) {
  if (address.size() == kV6Bytes && address.starts_with(kMappedV4)) {
    address.remove_prefix(kMappedV4.size());
  }
  if (address.size() != kV4Bytes && address.size() != kV6Bytes) { return DecodeError::BadAddress; }
  Endpoint endpoint;
  endpoint.size_ = static_cast<std::uint8_t>(address.size());
  endpoint.port_ = port;
  std::copy(address.begin(), address.end(), endpoint.bytes_.begin());
  return endpoint;
}

std::string to_string(const Endpoint& endpoint) {
  const std::string port = ':' + std::to_string(endpoint.port());
  if (endpoint.is_v4()) { return v4_text(endpoint.address()) + port; }
  return '[' + v6_text(endpoint.address()) + ']' + port;
}

}  // namespace murmur::gossip
