#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"
#include "cluster/membership/node_meta.h"

namespace murmur::node {

/// Returns how busy a node is by these figures. `before` is the bucket that it was in. The limit
/// for leaving a bucket is lower than the one for entering it, so that a figure near a limit does
/// not keep changing the bucket.
[[nodiscard]] membership::LoadBucket load_bucket(membership::LoadBucket before,
                                                 std::size_t free_slots, Duration wait_estimate);

/// Decides when a change of the node's metadata is announced. Each announcement costs every member
/// as many packets as any rumour. So small changes are not announced, and others at most once every
/// max(kSpacingMin, members * packets * bytes / kBytesPerSecond). That bounds what metadata costs
/// each member, however large the cluster is. Only rare changes that others act on, such as a
/// model that comes or goes, or a lease, wait no longer than kUrgentSpacing.
class Announcer {
 public:
  static constexpr Duration kSpacingMin = std::chrono::seconds(5);
  static constexpr Duration kUrgentSpacing = std::chrono::seconds(1);
  static constexpr double kBytesPerSecond = 1500;  ///< of metadata, sent by each member, at most
  static constexpr double kSpeedChange = 0.2;      ///< smaller relative changes are not announced
  static constexpr std::uint32_t kOwnChange = 5;   ///< nor are smaller changes of own_percent
  static constexpr double kMemoryChange = 0.03;    ///< nor of memory that is offered or missing
  static constexpr double kUrgentMemoryChange = 0.2;

  explicit Announcer(membership::NodeMeta told) : told_(std::move(told)) {}

  /// Notes the current metadata. `packets`: how often a member sends each rumour; `bytes`: the size
  /// of the metadata.
  void consider(Instant now, const membership::NodeMeta& wanted, std::size_t members,
                std::size_t packets, std::size_t bytes);
  /// Returns when the next announcement is due.
  [[nodiscard]] Instant due_at() const { return due_at_; }
  /// Returns the metadata to announce now, and counts it as announced. Returns nothing before
  /// due_at().
  [[nodiscard]] std::optional<membership::NodeMeta> take(Instant now);

 private:
  membership::NodeMeta told_;
  membership::NodeMeta wanted_;
  std::optional<Instant> told_at_;
  Instant due_at_ = Instant::never();
};

}  // namespace murmur::node
