#pragma once

#include <cstddef>

#include "lab/sim/gossip_world.h"

// Measurements of gossip, with shipped Memberships under virtual time.
namespace murmur::sim {

/// How long news of one member takes to reach the others.
struct NewsSpread {
  Duration half{0};
  Duration most{0};  ///< 99 %
  Duration all{0};   ///< zero if it did not reach all in a minute
};
/// Measures how a change of one member's metadata spreads. Requires at least two members.
[[nodiscard]] NewsSpread measure_spread(const GossipWorldOptions& options);

struct Detection {
  Duration first{0};
  Duration all{0};  ///< zero if not all noticed within two minutes
};
/// Measures how long the others take to find that a killed member is dead.
[[nodiscard]] Detection measure_detection(const GossipWorldOptions& options);

/// The traffic that one member sends while nothing else happens.
struct IdleTraffic {
  double datagrams_per_s = 0;
  double bytes_per_s = 0;  ///< streams included
  double view_bytes = 0;   ///< size of one entry of a view at the end; the largest of all
};
[[nodiscard]] IdleTraffic measure_idle_traffic(const GossipWorldOptions& options, Duration time);

/// Living members that others took for dead.
struct FalseAlarms {
  std::size_t of_healthy = 0;  ///< of members that were always well: the fault was the observer's
  std::size_t of_slow = 0;     ///< of the slow ones, which did not answer for a while
};
/// How some members are slow: their messages are held back again and again (Lifeguard, section V).
struct Slowness {
  std::size_t members = 0;
  Duration held{0};
  Duration free{0};
};
[[nodiscard]] FalseAlarms measure_false_alarms(const GossipWorldOptions& options,
                                               const Slowness& slowness, Duration time);

/// Returns the settings of SWIM before Lifeguard: suspicions of a fixed length, and no awareness.
[[nodiscard]] membership::Config without_lifeguard(membership::Config config);

}  // namespace murmur::sim
