#pragma once

#include <array>
#include <cstddef>

#include "cluster/gossip/endpoint.h"

namespace murmur::sim {

/// Returns the gossip address of simulated host `index`, in 10.0.0.0/8, which is large enough.
[[nodiscard]] inline gossip::Endpoint gossip_address(std::size_t index) {
  constexpr std::uint16_t kPort = 7946;
  const std::array<char, 4> address{10, static_cast<char>(index >> 16),
                                    static_cast<char>(index >> 8), static_cast<char>(index)};
  return *gossip::Endpoint::from_bytes({address.data(), address.size()}, kPort);
}

/// Returns the host to which gossip_address() gave this address.
[[nodiscard]] inline std::size_t host_at(const gossip::Endpoint& endpoint) {
  const std::string_view bytes = endpoint.address();
  const auto byte = [bytes](std::size_t i) {
    return static_cast<std::size_t>(static_cast<unsigned char>(bytes[i]));
  };
  return byte(1) << 16 | byte(2) << 8 | byte(3);
}

}  // namespace murmur::sim
