#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/codec.h"

namespace murmur::membership {

/// News that waits to be sent. Each rumour goes into enough packets to reach everybody with high
/// probability (SWIM's piggybacked dissemination). A newer rumour replaces an older one about the
/// same subject.
///
/// The queue is bounded: beyond its limit, the rumour that was sent most often is dropped.
class RumourQueue {
 public:
  static constexpr std::size_t kRumoursMax = 4096;

  explicit RumourQueue(std::size_t rumours_max = kRumoursMax) : rumours_max_(rumours_max) {}

  /// Adds a rumour. `message` is encoded as in a packet; not empty.
  void add(std::string_view subject, std::string message);

  /// Removes the rumour about this subject, if there is one.
  void drop(std::string_view subject);

  /// begin_packet() begins a new packet. take() returns the best rumour of at most `room` bytes
  /// that the packet does not have yet: the one that was sent least often, among these the longest,
  /// among these the newest. It counts the rumour as sent, and removes it after `limit` times.
  /// Empty if none fits.
  void begin_packet();
  [[nodiscard]] std::string take(std::size_t room, std::uint32_t limit);

  [[nodiscard]] std::size_t size() const { return by_subject_.size(); }
  [[nodiscard]] bool empty() const { return by_subject_.empty(); }
  /// Returns whether there is still news about this subject to send.
  [[nodiscard]] bool has(std::string_view subject) const { return by_subject_.contains(subject); }

 private:
  struct Rumour {
    std::string message;
    std::uint32_t sent = 0;
    std::uint64_t order = 0;  // the higher the newer
  };
  using BySubject = std::map<std::string, Rumour, std::less<>>;
  struct Placed {
    std::size_t length;
    std::uint64_t order;
    std::uint64_t packet;  // the last one that carried it
    BySubject::iterator rumour;
  };
  /// Rumours that were sent equally often: the longest first, and among these the newest first.
  using Level = std::vector<Placed>;
  struct Spot {
    Level* level;
    Level::iterator placed;
  };

  /// Returns the first rumour of a level that is not longer than `length` and, if it is as long,
  /// not newer than `order`.
  [[nodiscard]] static Level::iterator from(Level& level, std::size_t length, std::uint64_t order);
  void place(std::uint32_t sent, const Placed& placed);
  /// Returns the place of a rumour.
  [[nodiscard]] Spot spot_of(const Rumour& rumour);
  /// Returns the best rumour for this room, or nothing if none fits.
  [[nodiscard]] std::optional<Spot> best(std::size_t room);
  void forget(Spot spot);
  void forget_last();

  std::size_t rumours_max_;
  BySubject by_subject_;
  std::vector<Level> levels_;  // by how often they were sent
  std::uint64_t orders_ = 0;
  std::uint64_t packet_ = 1;
};

[[nodiscard]] inline std::string encoded(const gossip::Message& message) {
  std::string bytes;
  gossip::append_message(message, bytes);
  return bytes;
}
[[nodiscard]] inline std::string encoded_for_stream(const gossip::StreamMessage& message) {
  std::string bytes;
  gossip::append_stream_message(message, bytes);
  return bytes;
}

}  // namespace murmur::membership
