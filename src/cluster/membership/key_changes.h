#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "cluster/gossip/keyring.h"
#include "cluster/gossip/serf_messages.h"
#include "cluster/membership/events.h"

namespace murmur::membership {

/// Returns the change that the query with this name asks for, or nothing.
[[nodiscard]] std::optional<KeyChange> key_change_of(std::string_view name);

/// Carries out a ChangeKeys for a driver, which only has to save the ring.
[[nodiscard]] KeysChanged carry_out(const ChangeKeys& order, gossip::Keyring& ring);

/// Changes of the cluster's keys, which Serf's tools make by queries. Others may ask this node for
/// changes, which the driver carries out. This node itself only asks members for their keys.
class KeyChanges {
 public:
  /// The most changes that wait for the driver; more are refused.
  static constexpr std::size_t kPendingMax = 16;
  /// The most failures that are reported, and the most bytes of each.
  static constexpr std::size_t kFailuresMax = 32;
  static constexpr std::size_t kFailureBytesMax = 200;
  /// The most different keys that are reported for a List.
  static constexpr std::size_t kListedMax = 64;
  /// The most bytes of a response (Serf's QueryResponseSizeLimit).
  static constexpr std::size_t kResponseBytesMax = 1024;

  /// `keyed`: whether the cluster has a key at all.
  KeyChanges(std::string name, bool keyed) : name_(std::move(name)), keyed_(keyed) {}

  /// Handles a request of another member: orders the change, or answers at once why it cannot be
  /// made.
  void handle(Instant now, const gossip::Query& query, KeyChange change, Effects& out);
  /// Handles the driver's result of a change.
  void handle(Instant now, const KeysChanged& input, Effects& out);

  /// The query by which this node asks all members.
  struct Plan {
    gossip::LamportTime time = 0;  ///< of the query, as its id
    std::uint32_t id = 0;
    std::size_t members = 0;  ///< this one included
    Instant ends_at;          ///< later answers do not count
  };
  /// Begins a list with this node's own ring. If it cannot begin, returns false and reports why.
  [[nodiscard]] bool begin(const Plan& plan, Effects& out);
  /// Reports that a list was refused.
  static void refuse(std::string_view why, Effects& out);
  /// Counts a member's answer to the running query. Ignores answers to other queries.
  void handle(const gossip::QueryResponse& response, Effects& out);
  void end_if_due(Instant now, Effects& out);
  /// Returns whether a list that this node asked of all members is running.
  [[nodiscard]] bool asks() const { return own_.has_value(); }
  /// Returns when end_if_due() has something to do.
  [[nodiscard]] Instant deadline() const { return own_ ? own_->plan.ends_at : Instant::never(); }

 private:
  /// A member that waits for the driver's result.
  struct Asker {
    gossip::Endpoint endpoint;
    gossip::LamportTime time = 0;
    std::uint32_t id = 0;
    Instant until;
  };
  struct Own {
    Plan plan;
    KeyRequestId request;  // for this node's own ring
    std::set<std::string, std::less<>> heard_from;
    KeysListed result;
  };

  void answer(const Asker& asker, const KeysChanged& outcome, Effects& out) const;
  [[nodiscard]] std::string response(const Asker& asker, const KeysChanged& outcome,
                                     std::size_t keys) const;
  void count(std::string_view from, const gossip::KeyResponse& outcome, Effects& out);
  void note_failure(std::string_view from, std::string_view why);
  void end(Effects& out);

  std::string name_;
  bool keyed_;
  IdSequence<KeyRequestId> request_ids_;
  std::map<KeyRequestId, Asker> pending_;
  std::optional<Own> own_;
};

}  // namespace murmur::membership
