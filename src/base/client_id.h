#pragma once

#include <cstdint>

#include "base/ids.h"

// A ClientId has two halves. Its party is what the node can verify: a key, an address or a member.
// Its program is what the party says itself, such as which of a member's users asks. Parties share
// a queue, and a party's programs share its part, so inventing programs takes nothing from others.
// ClientId{} is nobody in particular, as in the theory: only the limits of the queue apply to it.
namespace murmur {

/// Program 0 asks for no turns of its own: all such jobs are served in the order of their arrival.
[[nodiscard]] constexpr ClientId client_id(std::uint32_t party, std::uint32_t program = 0) {
  return ClientId{(std::uint64_t{party} << 32U) | program};
}
[[nodiscard]] constexpr std::uint32_t program_of(ClientId client) {
  return static_cast<std::uint32_t>(client.value);
}
/// Returns the same party with program 0.
[[nodiscard]] constexpr ClientId party_of(ClientId client) {
  return ClientId{client.value - program_of(client)};
}

}  // namespace murmur
