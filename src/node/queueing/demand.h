#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/ids.h"

namespace murmur::queueing {

/// The most that the queue may hold, including running jobs and reserved places.
struct QueueLimits {
  std::size_t jobs = 64;           ///< generations of one client; more: longer waits
  std::size_t bytes = 64U << 20U;  ///< prompt text of one client; more: more memory
  /// Further room, which keeps one client from filling the queue. Without it, the limits above are
  /// those of all clients together.
  std::size_t more_jobs = 0;
  std::size_t more_bytes = 0;
  bool counts_cost = false;  ///< a small request takes only a part of a place
};

/// The parts of one place. The smallest request takes one. Each waiting request has a connection,
/// so the parts that one node shares out should not outnumber its connections.
inline constexpr std::size_t kPlaceParts = 8;

/// The room that one request needs, and whose request it is.
struct Demand {
  std::size_t bytes = 0;
  std::size_t generations = 1;      ///< >= 1
  std::size_t parts = kPlaceParts;  ///< for each generation: see parts_for()
  ClientId client = {};
  bool is_member = false;    ///< another node asks, and not a user of this one
  std::uint64_t digest = 0;  ///< the same if the request is sent again
};

/// Returns the parts of a place that a generation takes, from 1 to kPlaceParts. A whole place
/// stands for 256 tokens to write, or for 64 KiB to read. Empty `tokens_max`: the answer has no
/// limit.
[[nodiscard]] std::size_t parts_for(std::size_t prompt_bytes,
                                    std::optional<std::uint32_t> tokens_max);

/// Returns the limits of a node whose owner has set these; empty: not set. A limit that is set
/// holds for all clients together, and counts every generation as one place.
[[nodiscard]] QueueLimits limits_for(std::optional<std::size_t> jobs,
                                     std::optional<std::size_t> bytes);

}  // namespace murmur::queueing
