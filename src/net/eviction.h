#pragma once

#include <boost/asio/ip/address.hpp>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "net/asio.h"

namespace murmur::net {

/// Identifies a client for limits: an IPv4 address, or the first 64 bits of an IPv6 address, since
/// one machine can use any number of addresses that differ only in the rest.
enum class ClientNetwork : std::uint64_t {};

[[nodiscard]] ClientNetwork network_of(const boost::asio::ip::address& address);

/// A connection that may be closed: how much it uses of a limit, and how active its client is.
struct EvictionCandidate {
  ClientNetwork client{};
  std::size_t amount = 1;      ///< bytes for a memory limit; else 1, the connection itself
  Clock::time_point moved_at;  ///< when the client last made progress
};

/// Returns the index of the connection to close when a limit is reached: in the network that uses
/// most, the one that has made no progress for longest. So a client that floods a node makes room
/// itself, and active clients are spared even if all share one address, for instance behind a
/// proxy. Requires at least one candidate.
[[nodiscard]] std::size_t choose_to_close(const std::vector<EvictionCandidate>& candidates);

}  // namespace murmur::net
