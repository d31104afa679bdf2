#pragma once

#include "cluster/gossip/serf_messages.h"

namespace murmur::membership {

/// Serf's logical clock counts messages. So the later of two intents about one node wins, in
/// whatever order they arrive. Each kind of message has its own clock.
class LamportClock {
 public:
  /// Returns the time for the next own message: higher than any time that was seen.
  [[nodiscard]] gossip::LamportTime time() const { return time_; }
  /// Takes note of a message with the time `heard`.
  void witness(gossip::LamportTime heard) {
    if (heard >= time_ && is_plausible(heard)) { time_ = heard + 1; }
  }
  /// Returns whether a cluster could get this far by counting. Other times are ignored, so that one
  /// forged message cannot make the clock wrap around.
  [[nodiscard]] static bool is_plausible(gossip::LamportTime time) { return time < kEnd; }

 private:
  static constexpr gossip::LamportTime kEnd = gossip::LamportTime{1} << 62U;

  gossip::LamportTime time_ = 1;
};

}  // namespace murmur::membership
