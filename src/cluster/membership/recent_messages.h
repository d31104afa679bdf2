#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/lamport_clock.h"

namespace murmur::membership {

/// The recent messages of one kind, to recognise a rumour that comes back. As in Serf, a message is
/// known by its Lamport time, and by an id among those of the same time. The memory is bounded:
/// messages older than the last kSpan times do not count as new, and neither do those beyond
/// kOfOneTimeMax of one time.
class RecentMessages {
 public:
  static constexpr gossip::LamportTime kSpan = 512;  // Serf's EventBuffer and QueryBuffer
  static constexpr std::size_t kOfOneTimeMax = 64;

  /// Updates the clock. Returns true if the message is new, and marks it as seen.
  [[nodiscard]] bool take(LamportClock& clock, gossip::LamportTime time, std::uint64_t id);

 private:
  std::map<gossip::LamportTime, std::vector<std::uint64_t>> by_time_;
};

}  // namespace murmur::membership
