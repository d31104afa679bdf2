#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cluster/gossip/messages.h"
#include "cluster/membership/config.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/events.h"
#include "cluster/membership/failure_detector.h"
#include "cluster/membership/name_book.h"
#include "cluster/membership/presence.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// The data of a node at its start.
struct Setup {
  Config config;
  std::string name;           ///< unique in the cluster; 1 to gossip::kNameBytesMax bytes
  gossip::Endpoint endpoint;  ///< where others reach it
  NodeMeta meta;              ///< with the key of `signatures`
  /// Higher than any that the node used before: from a clock, or saved on disk. At least 1.
  std::uint32_t incarnation = 1;
  std::uint64_t seed = 0;  ///< everything random in it comes from here
  /// Required, and must outlive the Membership.
  Signatures* signatures = nullptr;
  NameBook names = {};  ///< from its last run
};

/// One node's part in the cluster's gossip, as a deterministic state machine. It knows which
/// members there are, which seem to be gone, and the metadata of each. It implements SWIM with
/// Lifeguard in memberlist's protocol.
///
/// Like NodeCore, it takes facts and returns orders, and has neither socket nor clock. It decides
/// which claims of others to believe; its parts probe, spread news, and speak for this node.
class Membership {
 public:
  /// `pool` must outlive it; simulated nodes may share one. The nodes in `known` count as alive
  /// without any announcement; this node may be among them.
  Membership(Setup setup, RecordPool& pool, std::span<const gossip::Alive> known = {});
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;

  /// Takes one fact and appends what should happen to `out`. Requires that `now` is not earlier
  /// than in the step before.
  void step(Instant now, const Input& input, Effects& out);
  /// Returns when it needs DeadlineReached.
  [[nodiscard]] Instant next_deadline() const;

  /// Returns all known nodes, including this one.
  [[nodiscard]] const std::vector<Member>& members() const { return view_.table.members(); }
  [[nodiscard]] const Member* find(std::string_view name) const { return view_.table.find(name); }
  /// Returns this node's own incarnation. Save it on disk, so that a restart begins higher.
  [[nodiscard]] std::uint32_t incarnation() const { return view_.self().incarnation; }
  /// Returns the keys that the names of others belong to. Save it on disk, too.
  [[nodiscard]] const NameBook& names() const { return guard_.book(); }
  [[nodiscard]] std::uint32_t awareness() const { return detector_.awareness().score(); }
  [[nodiscard]] std::size_t rumours() const { return dissemination_.rumours().size(); }
  /// Returns the size of its view in bytes, without records.
  [[nodiscard]] std::size_t view_bytes() const { return view_.table.bytes(); }

  /// Stops the process if an invariant is broken. O(state): for tests and the simulator.
  void check_invariants() const;

 private:
  /// An exchange of whole views that this node began.
  struct Exchange {
    gossip::Endpoint with;
    bool joins = false;
  };

  static constexpr std::size_t kReasonBytesMax = 200;

  /// Returns whether a node speaks our protocol. Other nodes do not become members.
  [[nodiscard]] static bool speaks_our_protocol(const gossip::Versions& theirs);

  void on(Instant now, const DatagramHeard& input, Effects& out);
  void on(Instant now, const VisitHeard& input, Effects& out);
  void on(Instant now, const CallAnswered& input, Effects& out);
  void on(Instant now, const CallFailed& input, Effects& out);
  void on(Instant now, const JoinWanted& input, Effects& out);
  void on(Instant now, const MetaChanged& input, Effects& out);
  void on(Instant now, const LoadChanged& input, Effects& out);
  void on(Instant now, const AddressChanged& input, Effects& out);
  void on(Instant now, const LeaveWanted& input, Effects& out);
  void on(Instant now, const MemberRemoved& input, Effects& out);
  void on(Instant now, const AddressLeft& input, Effects& out);
  void on(Instant now, const DeviceAdmitted& input, Effects& out);
  void on(Instant now, const DeadlineReached& input, Effects& out);

  // Accusations by others. They can make a member suspect, but no more.
  void hear_suspect(Instant now, gossip::Suspect claim, Effects& out);
  void hear_dead(Instant now, const gossip::Dead& claim, Effects& out);
  /// Returns the entry of another member, or null.
  [[nodiscard]] const Member* find_other(std::string_view name) const;

  // Claims that are believed: one rule for each kind. They are compared by incarnation, which only
  // the node itself raises, so old news changes nothing.
  void handle_alive(Instant now, const gossip::Alive& claim, Effects& out);
  void accept_alive(Instant now, Member& member, const gossip::Alive& claim,
                    const RecordPtr& record, Effects& out);
  void handle_alive_of_self(Instant now, const gossip::Alive& claim, Effects& out);
  void handle_suspect(Instant now, const gossip::Suspect& claim, Effects& out);
  void handle_dead(Instant now, const gossip::Dead& claim, Effects& out);
  void refute(Instant now, std::uint32_t accused, Effects& out);
  /// Handles a note of another node.
  void handle_user(Instant now, std::string_view bytes, Effects& out);

  // Whole views over streams: joining, repairing what rumours missed, finding lost members again
  // (membership_views.cc).
  void exchange(const gossip::Endpoint& with, bool joins, Effects& out);
  void drop_exchanges(std::string_view why, Effects& out);
  [[nodiscard]] std::string own_view(bool joins) const;
  /// `exchange` is null if another node began it.
  void take_view(Instant now, const gossip::PushPull& theirs, const Exchange* exchange,
                 Effects& out);
  void merge(Instant now, const gossip::NodeEntry& entry, Effects& out);
  void sync(Instant now, Effects& out);
  void reconnect(Instant now, Effects& out);

  // Each part refers to those before it.
  View view_;
  Dissemination dissemination_;
  Presence presence_;
  NameGuard guard_;
  Suspicions suspicions_;
  IdSequence<StreamId> streams_;
  FailureDetector detector_;
  LostMembers lost_;
  std::map<StreamId, Exchange> exchanges_;
  Instant sync_at_;
  Instant reconnect_at_;
  Instant last_step_;
};

}  // namespace murmur::membership
