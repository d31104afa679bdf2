#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/say.h"
#include "base/time.h"
#include "cluster/membership/membership.h"
#include "cluster/membership/node_meta.h"
#include "node/events.h"
#include "node/wire/load.h"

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

/// Information about a member beyond its membership.
struct PeerInfo {
  membership::RecordPtr record;                ///< the current one
  const membership::NodeMeta* meta = nullptr;  ///< signed by its name's key
  membership::RecordPtr asked_by;      ///< the record by which it may be asked; null: it may not be
  std::optional<wire::Load> load;      ///< the newest, from an ack or a proposal
  Instant load_at = {};                ///< when that was heard
  std::optional<Duration> round_trip;  ///< of the last probe that was answered directly
  std::optional<Instant> heard_at;     ///< when it last answered anything
  Instant vouched_until = {};  ///< it has refuted a suspicion, so a new one does not stop its work
  std::vector<std::uint32_t> chats = {};  ///< that it has read, and whose states it may give
};

// These say how a change in the cluster affects the peers that this node may ask.

/// A member takes proposals, or its metadata changed.
struct PeerCame {
  membership::RecordPtr record;  ///< of a murmur node
};
/// A peer became suspect, or recovered.
struct PeerDoubted {
  std::string name;
  bool doubtful = true;
};
/// A peer takes no proposals any more.
struct PeerWent {
  std::string name;
  Sentence reason;
};
using PeerChange = std::variant<PeerCame, PeerDoubted, PeerWent>;

/// The report of this node about itself to the cluster.
struct SelfReport {
  EngineReady engine = {};  ///< without a model: it can answer nothing
  double prefill_tokens_per_s = 0;
  double decode_tokens_per_s = 0;
  double own_share = 0;  ///< share of its slots' time for its own user's work
  wire::Load load;
  membership::MemoryFacts memory = {};
  std::vector<std::uint32_t> chats = {};
};

/// This node's part in the cluster, between NodeCore and Membership. It reads the metadata and the
/// load of members, remembers them, and announces this node's own.
class ClusterState {
 public:
  /// `records` and `signatures` must outlive it.
  ClusterState(Instant now, const ClusterEntered& entered, std::uint64_t seed, std::uint32_t slots,
               bool own_work_only, membership::RecordPool& records,
               membership::Signatures& signatures);

  /// Passes a fact on to Membership.
  [[nodiscard]] std::vector<PeerChange> hear(Instant now, const membership::Input& fact,
                                             Effects& out);
  /// Does what is due. Afterwards next_deadline() lies after `now`.
  [[nodiscard]] std::vector<PeerChange> wake(Instant now, Effects& out);
  /// Notes the node's current state, which is announced when that is due.
  void report(Instant now, const SelfReport& report, Effects& out);
  void move(Instant now, const ClusterMoved& moved, Effects& out);
  /// Announces the name for people at once, because the owner waits to see it.
  void rename(Instant now, std::string display_name, Effects& out);
  /// Records the load that a peer reported with a proposal.
  void hear_load(Instant now, std::string_view name, const wire::Load& load);
  /// Takes a call that has ended out of a peer's load, if the peer has reported since it began.
  void forget_call(std::string_view name, Instant begun_at);

  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] const membership::Membership& membership() const { return membership_; }
  /// Returns null if there is no such member.
  [[nodiscard]] const PeerInfo* peer_info(std::string_view name) const;
  /// Returns the last records of members that failed or left and have not come back. Unlike the
  /// list of members, it does not forget them after a while.
  [[nodiscard]] const std::map<std::string, membership::RecordPtr>& away() const { return away_; }
  /// Returns the longest delay of a probe so far. A probe is late if this process did not get the
  /// processor in time.
  [[nodiscard]] Duration probe_late_max() const { return probe_late_max_; }

  /// Stops the process if an invariant is broken. O(state): for tests and the simulator.
  void check_invariants() const { membership_.check_invariants(); }

 private:
  static constexpr std::size_t kAwayMax = 256;  // further ones are not noted
  static constexpr Duration kVouchedFor = std::chrono::seconds(10);

  void announce_due(Instant now, Effects& out);
  /// Announces a change of own_ without waiting for the announcer.
  void announce_at_once(Instant now, Effects& out);
  void tell_load(Instant now, const SelfReport& report, Effects& out);

  void note(Instant now, const membership::MemberChanged& changed, std::vector<PeerChange>& out);
  void note(Instant now, const membership::ProbeAnswered& answered, std::vector<PeerChange>& out);
  void note(Instant now, const membership::ProbeLate& late, std::vector<PeerChange>& out);
  template <class News>
  void note(Instant /*now*/, const News& /*news*/, std::vector<PeerChange>& /*out*/) {}

  void doubt(Instant now, const std::string& name, bool is_suspect, std::vector<PeerChange>& out);
  void read_record(const membership::RecordPtr& record, std::vector<PeerChange>& out);
  void lose(std::string_view name, Sentence reason, std::vector<PeerChange>& out);

  /// Converts to Membership's time, which begins when the node enters the cluster. That may be long
  /// after its start.
  [[nodiscard]] Instant since_entered(Instant now) const { return Instant(now - entered_at_); }

  Instant entered_at_;
  std::string name_;
  std::string features_;  // those that never change
  membership::Signatures& signatures_;
  membership::NodeMeta own_;     // as last announced
  membership::NodeMeta wanted_;  // as it would be announced now
  Announcer announcer_;
  std::string load_told_;
  membership::Membership membership_;
  membership::Config config_;
  std::map<std::string, PeerInfo, std::less<>> peer_infos_;
  std::map<std::string, membership::RecordPtr> away_;
  Duration probe_late_max_{0};
};

}  // namespace murmur::node
