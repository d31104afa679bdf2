#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "cluster/membership/config.h"
#include "cluster/membership/effects.h"
#include "cluster/membership/member_table.h"
#include "cluster/membership/record.h"

namespace murmur::membership {

/// No honest node gets this far. Without this limit, one more step could wrap around to zero, and a
/// node could no longer refute.
inline constexpr std::uint32_t kIncarnationMax = 0xF0000000U;
/// The most members that get a message directly.
inline constexpr std::size_t kToldInPersonMax = 64;

/// This node's view of the cluster. All parts of a Membership share it.
struct View {
  View(const Config& its_config, std::string its_name, RecordPool& records, std::uint64_t seed,
       Signatures* its_signatures);

  /// Returns this node's own entry.
  [[nodiscard]] Member& self();
  [[nodiscard]] const Member& self() const;
  [[nodiscard]] bool is_self(std::string_view other) const { return other == name; }
  /// Returns the record's metadata if the key in it has signed it; else null.
  [[nodiscard]] const SignedMeta* genuine(const Record& record) const;
  /// Returns whether the record is genuine and has a stamp. Its node then signs all that it says of
  /// itself, so the word of others cannot replace its own.
  [[nodiscard]] bool is_stamped(const Record& record) const;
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
  Signatures* const signatures;  ///< null: it signs nothing, and believes what memberlist would
  Rng rng;
  MemberTable table;
  bool leaving = false;  ///< this node leaves for good
};

}  // namespace murmur::membership
