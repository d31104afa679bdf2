#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "cluster/membership/config.h"
#include "cluster/membership/events.h"
#include "cluster/membership/record.h"

namespace murmur::membership {

using gossip::NodeState;

/// One entry of a view.
struct Member {
  RecordPtr record;
  Instant changed_at;  ///< when `state` last changed
  std::uint32_t incarnation = 0;
  NodeState state = NodeState::Dead;

  [[nodiscard]] bool gone() const { return state == NodeState::Dead || state == NodeState::Left; }
};

/// All known nodes, in the order in which they are probed. The order is random, and newcomers get a
/// random place, so that each is probed within two rounds (SWIM, section 4.3). Each member takes 24
/// bytes, and two to four hash slots of four bytes.
class MemberTable {
 public:
  explicit MemberTable(std::uint64_t hash_seed) : hash_seed_(hash_seed) {}

  /// Allocates memory for exactly this many members.
  void reserve(std::size_t members);
  /// Returns the size of the table in bytes, without the records, which others may share.
  [[nodiscard]] std::size_t bytes() const;

  [[nodiscard]] Member* find(std::string_view name);
  [[nodiscard]] const Member* find(std::string_view name) const;
  /// Requires that no member has this name.
  Member& add(const RecordPtr& record, Instant now, Rng& rng);
  /// Requires that the new record has the same name.
  void set_record(Member& member, const RecordPtr& record);
  void set_state(Member& member, NodeState state, Instant now);

  [[nodiscard]] const std::vector<Member>& members() const { return members_; }
  [[nodiscard]] std::size_t size() const { return members_.size(); }
  /// Returns the number of members that are neither dead nor left.
  [[nodiscard]] std::size_t present() const { return present_; }

  /// Shuffles the order.
  void start_round(Rng& rng);
  /// Removes the members that have been gone since before `since`, and returns them. The order
  /// stays.
  std::vector<RecordPtr> forget_gone(Instant since);

  /// Returns up to `count` different members for which `eligible(member)` holds, at random.
  template <class Eligible>
  [[nodiscard]] std::vector<const Member*> draw(std::size_t count, Rng& rng,
                                                Eligible eligible) const;

 private:
  static constexpr std::uint32_t kFree = UINT32_MAX;

  [[nodiscard]] std::size_t home(std::string_view name) const;
  /// Returns the slot that holds this name, or the free one where it belongs.
  [[nodiscard]] std::size_t slot_of(std::string_view name) const;
  void swap_members(std::size_t left, std::size_t right);
  void rebuild_index(std::size_t slots);

  std::uint64_t hash_seed_;  // secret, so that strangers cannot choose colliding names
  std::vector<Member> members_;
  std::vector<std::uint32_t> index_;  // open addressing; a power of two, at most half full
  std::size_t present_ = 0;
};

template <class Eligible>
std::vector<const Member*> MemberTable::draw(std::size_t count, Rng& rng, Eligible eligible) const {
  std::vector<const Member*> drawn;
  // A few tries for each: in a large view most are eligible, and looking at all would cost more.
  const std::size_t tries = 3 * members_.size();
  for (std::size_t i = 0; i < tries && drawn.size() < count; ++i) {
    const Member& member = members_[rng.below(members_.size())];
    const bool known = std::find(drawn.begin(), drawn.end(), &member) != drawn.end();
    if (!known && eligible(member)) { drawn.push_back(&member); }
  }
  return drawn;
}

/// No honest node gets this far. Without this limit, one more step could wrap around to zero, and a
/// node could no longer refute.
inline constexpr std::uint32_t kIncarnationMax = 0xF0000000U;
/// The most members that get a message directly.
inline constexpr std::size_t kToldInPersonMax = 64;

/// This node's view of the cluster. All parts of a Membership share it.
struct View {
  View(const Config& its_config, std::string its_name, RecordPool& records, std::uint64_t seed,
       Signatures& its_signatures);

  /// Returns this node's own entry.
  [[nodiscard]] Member& self();
  [[nodiscard]] const Member& self() const;
  [[nodiscard]] bool is_self(std::string_view other) const { return other == name; }
  /// Returns the record's metadata if the key in it has signed it; else null.
  [[nodiscard]] const SignedMeta* genuine(const Record& record) const;
  /// Returns the other members that are present, at most kToldInPersonMax. News that must not miss
  /// them is sent to each, besides the gossip.
  [[nodiscard]] std::vector<const Member*> told_in_person() const;
  /// Returns a random part of the interval.
  [[nodiscard]] Duration part_of(Duration interval);
  /// Forgets the members that have been gone for longer than `patience`, and reports them.
  void forget_gone(Instant now, Duration patience, Effects& out);

  const Config config;
  const std::string name;  ///< this node's own
  RecordPool& pool;
  Signatures& signatures;
  Rng rng;
  MemberTable table;
  bool leaving = false;  ///< this node leaves for good
};

}  // namespace murmur::membership
