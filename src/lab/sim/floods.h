#pragma once

#include <cstddef>
#include <vector>

#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"

namespace murmur::sim {

/// One prompt of a client that sends far more than a node can answer, and never waits.
struct FloodPrompt {
  Instant at;
  std::size_t host = 0;
  ClientId client = {};
};

/// Returns the client that stands for the ordinary user of each host in a world with floods.
[[nodiscard]] ClientId polite_client();

/// Returns the prompts of one to four floods before the `horizon`, in order of time. Each has up to
/// twice as many prompts as a client has `places`. Some share a host, and some are other programs
/// of the polite client's party.
[[nodiscard]] std::vector<FloodPrompt> draw_floods(std::size_t hosts, std::size_t places,
                                                   Duration horizon, Rng& rng);

}  // namespace murmur::sim
