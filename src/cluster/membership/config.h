#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/time.h"

namespace murmur::membership {

/// How a node watches the others and spreads news. The defaults are the profile `lan`. All nodes of
/// a cluster should use one profile: a node that probes faster than others answer would suspect
/// them.
///
/// Source of names, formulas and figures: SWIM (Das, Gupta, Motivala 2002), Lifeguard (Dadgar,
/// Phillips, Currey 2017), and memberlist, whose timers have years of use behind them.
struct Config {
  // Failure detection. Mean time to the first suspicion is about 1.6 probe intervals.

  /// One member is probed in each interval, which awareness stretches by (score + 1). Half as long:
  /// detection is twice as fast, and idle traffic about doubles.
  Duration probe_interval = std::chrono::seconds(1);
  /// If there is no ack within this time, others are asked to probe. Must exceed the slowest
  /// healthy round trip. Shorter: more indirect probes; longer: they begin later if a packet was
  /// lost.
  Duration probe_timeout = std::chrono::milliseconds(500);
  /// How many others are asked then. More: fewer false suspicions under loss, more packets per
  /// failure.
  std::uint32_t indirect_checks = 3;

  // Suspicion. A suspect has at least suspicion_mult * max(1, log10(n)) * probe_interval to refute,
  // and suspicion_max_mult times that as long as nobody else confirms.

  /// More: fewer false deaths where nodes stall, detection later by the same factor.
  std::uint32_t suspicion_mult = 4;
  std::uint32_t suspicion_max_mult = 6;
  /// Lifeguard's local health score stays below this. Probes slow down by up to this factor.
  std::uint32_t awareness_max = 8;

  // Rumours. Each goes into retransmit_mult * ceil(log10(n + 1)) packets of each node.

  /// More: surer under loss, traffic grows in proportion.
  std::uint32_t retransmit_mult = 4;
  /// The time between two rounds of packets that carry only rumours. News after a pause is sent at
  /// once. Longer: news is slower if a packet was lost, and causes less traffic if there is much.
  Duration gossip_interval = std::chrono::milliseconds(200);
  /// How many members get rumours in each interval. News reaches all in about log(n) / log(1 +
  /// this) rounds.
  std::uint32_t gossip_nodes = 3;
  /// How long dead members still get rumours, so that a member that is not dead learns that it is
  /// taken for dead, and can refute it.
  Duration gossip_to_the_dead = std::chrono::seconds(30);

  // Whole views, over streams: repairs what rumours missed.

  /// For up to 32 members; with more, it is ceil(log2(n) - 5) + 1 times as long. Traffic: n records
  /// per interval.
  Duration push_pull_interval = std::chrono::seconds(30);
  Duration stream_timeout = std::chrono::seconds(10);
  /// How often a failed member is tried again, for up to `reconnect_for`. This heals partitions,
  /// after which each side takes the other for dead. In each interval, a node tries with
  /// probability failed / alive.
  Duration reconnect_interval = std::chrono::seconds(30);
  Duration reconnect_for = std::chrono::hours(24);

  /// The largest datagram, including its encryption. 1,400 fits Ethernet; 1,200 any tunnel.
  std::size_t datagram_bytes = 1400;
  /// Further members are refused, so that a forged flood cannot fill the memory. A view of this
  /// many full records still fits into a stream (gossip::StreamLimits).
  std::size_t members_max = 4096;
};

[[nodiscard]] Config lan();
/// Between sites: detection takes about 37 s.
[[nodiscard]] Config wan();
/// On one machine.
[[nodiscard]] Config local();
/// Wi-Fi and small devices: like `lan`, with packets that fit any tunnel, and with more time for
/// radios that sleep.
[[nodiscard]] Config edge();
/// Returns the profile "lan", "wan", "local" or "edge"; nothing for any other name.
[[nodiscard]] std::optional<Config> profile(std::string_view name);

/// Returns in how many packets a node sends each rumour. `members`: entries in its view.
[[nodiscard]] std::uint32_t retransmit_limit(const Config& config, std::size_t members);
/// Returns how long a suspect has to refute if enough others suspect it too.
[[nodiscard]] Duration suspicion_min(const Config& config, std::size_t members);
/// Returns how long a suspect has to refute if nobody else suspects it.
[[nodiscard]] Duration suspicion_max(const Config& config, std::size_t members);
/// Returns how many further accusers shorten the wait to its minimum; 0 in clusters too small for
/// it.
[[nodiscard]] std::uint32_t confirmations_wanted(const Config& config, std::size_t members);
[[nodiscard]] Duration push_pull_interval(const Config& config, std::size_t members);

}  // namespace murmur::membership
