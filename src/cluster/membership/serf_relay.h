#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/lamport_clock.h"
#include "cluster/membership/recent_messages.h"
#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {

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
