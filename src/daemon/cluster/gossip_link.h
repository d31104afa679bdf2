#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/say.h"
#include "base/time.h"
#include "cluster/membership/events.h"
#include "daemon/cluster/cluster.h"
#include "daemon/core/core_loop.h"
#include "net/peer/gossip_transport.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Turns gossip's bad news into advice for the owner. Logs a problem once, although gossip repeats
/// it, and lists those that still apply.
class ClusterTroubles {
 public:
  /// A problem is listed for this long after it last applied.
  static constexpr Duration kShownFor = std::chrono::minutes(2);

  /// `node` is this node's name.
  explicit ClusterTroubles(std::string node) : node_(std::move(node)) {}

  void note(const membership::NameConflict& conflict, Instant now);
  void note(const membership::NameRefused& refused, Instant now);
  void note(const membership::OwnNameRefused& refused, Instant now);
  void note(const membership::ProbeAnswered& answered, Instant now);
  /// `was_member`: this node is alone, and has been in a cluster with the seed.
  void note(const membership::JoinFailed& failed, bool was_member, Instant now);
  void note(const membership::Joined& joined);
  /// Reports whether a member that gossips takes no connections at its port for peers.
  void note_port(const std::string& name, std::uint16_t port, bool is_blocked, Instant now);
  /// Reports that the node knows other members, so that its key is the right one.
  void note_company();
  /// Reports that a member has joined, so that no device waits for its name any more.
  void note_member(const std::string& name);

  /// Returns the problems for the owner's view of the cluster, each with its remedy. An attempt to
  /// join that failed for an ordinary reason is only logged.
  [[nodiscard]] std::vector<Sentence> shown(Instant now) const;
  /// Returns whether the others seem to have changed the key while this node was away.
  [[nodiscard]] bool missed_key_change(Instant now) const;

 private:
  static constexpr std::size_t kSubjectsMax = 256;  // at the limit, all are forgotten

  /// The last message about a subject, and when it last applied.
  struct Trouble {
    Sentence text;
    Instant at;
  };

  /// Logs the text unless it was the last one about `subject`.
  void warn_once(const std::string& subject, Sentence text, Instant now);

  std::string node_;
  std::map<std::string, Trouble> troubles_;
  std::map<std::string, unsigned> without_datagrams_;  // successive probes answered only over TCP
};

/// Connects the core to gossip's sockets, from entering the cluster until the goodbye. Logs how the
/// cluster changes, and has the members saved for the next start.
class GossipLink final : public net::GossipSink {
 public:
  /// `loop` and `cluster` must outlive it.
  GossipLink(CoreLoop& loop, Cluster& cluster);

  /// Enters the cluster; peers send their requests to `peer_port`. Call it once.
  void enter(std::uint16_t peer_port);
  [[nodiscard]] bool has_entered() const { return loop_.core().cluster() != nullptr; }
  /// Tells the cluster that this node leaves. Posts `done` once, when enough members have
  /// acknowledged it, or at once if there are none. See LeaveWanted for `gives_up_name`.
  void say_goodbye(std::function<void()> done, bool gives_up_name = false);
  /// Returns whether the cluster knows that this node has left.
  [[nodiscard]] bool is_gone() const { return gone_; }
  /// Returns whether the fingerprint belongs to a member with a signed record, which may request
  /// proposals.
  [[nodiscard]] bool trusts(std::string_view fingerprint) const;
  /// Ends the trust in the members that count as failed now, until gossip hears of them again. They
  /// have only the old key.
  void distrust_failed();
  [[nodiscard]] const ClusterTroubles& troubles() const { return troubles_; }
  [[nodiscard]] ClusterTroubles& troubles() { return troubles_; }

  // These require that the node has entered.

  /// Tries to join the cluster through these members.
  void join(std::vector<gossip::Endpoint> through);
  /// Reports that the cluster's sockets have moved; peers use `peer_port` at the new address.
  void moved(std::uint16_t peer_port);
  /// Reports a member's own word that it has left these endpoints. Gossip could not bring that news
  /// if the member lost its network.
  void member_has_left(const std::string& name, const std::vector<gossip::Endpoint>& endpoints);
  /// Returns whether the node knows no other member of its cluster and has not left.
  [[nodiscard]] bool is_alone() const;
  /// Returns the endpoints of the other members that have not failed or left, by name.
  [[nodiscard]] std::map<std::string, gossip::Endpoint> connected_members() const;

  // The driver calls these in this order for each step of the core.
  void perform(const membership::Action& order);
  void observe(const membership::Notice& news);
  void step_ended();

  void on_datagram(const gossip::Endpoint& from,
                   std::span<const gossip::Message> messages) override;
  void on_visit(membership::VisitId visit, const gossip::StreamMessage& message) override;
  void on_answer(membership::StreamId call, const gossip::StreamMessage& message) override;
  void on_call_failed(const membership::CallFailed& failure) override;
  /// Says what each member adds and could add. An adviser has the last word on that.
  void advise(http::ClusterView& view) const;
  void advise_with(std::function<void(http::ClusterView&)> adviser) {
    adviser_ = std::move(adviser);
  }

 private:
  [[nodiscard]] const membership::Membership& membership() const;
  /// Tells the core a fact that refers to the transport's buffers.
  void hear(const membership::Input& fact);
  void note(const membership::MemberChanged& changed);
  void note(const membership::JoinFailed& failed);
  void note_gone();
  void save_regularly();
  void log_help();
  void save_names();
  void log_audience_troubles();

  CoreLoop& loop_;
  Cluster& cluster_;
  ClusterTroubles troubles_;
  boost::asio::steady_timer save_timer_;
  bool members_came_ = false;                // in this step
  std::uint64_t name_changes_ = 0;           // as of the last attempt to save them
  std::vector<Sentence> audience_troubles_;  // as they were logged
  std::function<void(http::ClusterView&)> adviser_;
  std::string told_help_;                      // the model and the advice of the last log_help()
  std::map<std::string, Instant> distrusted_;  // since when each had been failed
  bool gone_ = false;
  std::vector<std::function<void()>> on_gone_;
};

}  // namespace murmur::daemon
