#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "cluster/gossip/datagram.h"
#include "cluster/gossip/messages.h"
#include "cluster/membership/events.h"
#include "cluster/membership/rumour_queue.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// Spreads news (SWIM's dissemination component): on every packet of the failure detector, and on
/// packets of its own. The first news after a pause is sent at once, and later news once in each
/// interval.
class Dissemination {
 public:
  /// `view` must outlive it.
  explicit Dissemination(View& view) : view_(view) {}

  /// The queue of news about members.
  [[nodiscard]] RumourQueue& rumours() { return rumours_; }
  [[nodiscard]] const RumourQueue& rumours() const { return rumours_; }

  /// Sends a message to a member, with as many rumours as fit.
  void send(const Member& to, const gossip::Message& message, Effects& out);
  /// Sends a message to an address that anybody may have named. It carries no rumours, because that
  /// would use them up.
  static void send_bare(const gossip::Endpoint& to, const gossip::Message& message, Effects& out);
  /// Sends messages in one datagram, so that all or none arrive. It carries no rumours.
  void send_together(const Member& to, const std::vector<gossip::Message>& messages, Effects& out);

  /// Schedules the next round if there is news. Call it after every step.
  void schedule(Instant now);
  /// Sends news to a few members if a round is due.
  void gossip_if_due(Instant now, Effects& out);
  /// Returns when gossip_if_due() has something to do.
  [[nodiscard]] Instant deadline() const { return next_at_; }

 private:
  // The most bytes that encryption adds to a datagram.
  static constexpr std::size_t kSealingBytes = 45;

  /// Returns a packet of `first` (may be empty) and as many rumours as fit; empty if there is
  /// nothing.
  [[nodiscard]] std::string packet(std::string_view first,
                                   gossip::DatagramBuilder::Checksum checksum);

  View& view_;
  RumourQueue rumours_;
  Instant next_at_ = Instant::never();  // never() while there is no news
  Instant not_before_;
};

}  // namespace murmur::membership
