#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/rumour_queue.h"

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

/// Relays the messages of Serf's agents: intents, events and queries. It keeps a clock for each
/// kind, recognises messages that it has seen, and holds new ones until they are sent on unchanged.
class SerfRelay {
 public:
  /// The most messages that wait to be relayed. Beyond that, the one that was sent most often is
  /// dropped.
  static constexpr std::size_t kWaitingMax = 256;

  /// `message_bytes_max` is the room in a packet.
  explicit SerfRelay(std::size_t message_bytes_max) : message_bytes_max_(message_bytes_max) {}

  // These update the clock and mark the message as seen. They return true if it is new.
  [[nodiscard]] bool take(const gossip::LeaveIntent& intent);
  [[nodiscard]] bool take(const gossip::JoinIntent& intent);
  [[nodiscard]] bool take(const gossip::UserEvent& event);
  [[nodiscard]] bool take(const gossip::Query& query);

  /// Relays the bytes of a User message. Drops a message that does not fit into a packet.
  void hand_on(std::string_view user_bytes);

  /// Returns the times for this node's next messages.
  [[nodiscard]] gossip::SerfClocks clocks() const;
  /// Takes note of another node's clocks, from a push/pull.
  void witness(const gossip::SerfClocks& theirs);

  [[nodiscard]] RumourQueue& waiting() { return waiting_; }
  [[nodiscard]] const RumourQueue& waiting() const { return waiting_; }

 private:
  std::size_t message_bytes_max_;
  LamportClock member_clock_;
  LamportClock event_clock_;
  LamportClock query_clock_;
  RecentMessages intents_;
  RecentMessages events_;
  RecentMessages queries_;
  RumourQueue waiting_{kWaitingMax};
  std::uint64_t handed_on_ = 0;
};

}  // namespace murmur::membership
