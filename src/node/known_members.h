#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "answers/run.h"
#include "answers/trust/panel.h"
#include "answers/trust/reliability.h"
#include "base/rng.h"
#include "base/time.h"
#include "node/cluster_state.h"
#include "node/events.h"
#include "node/job_dispatcher.h"
#include "node/peer_table.h"
#include "node/recent_answers.h"

namespace murmur::node {

/// Describes the nodes that a run may ask, this one included: their models, speeds, queues and
/// reliability.
class KnownMembers {
 public:
  /// Uses these parts of its node, which must outlive it. `engine` is its newest state, and
  /// `cluster` is null before the node has entered one.
  KnownMembers(const Identity& self, const EngineReady& engine, const PeerTable& peers,
               const JobDispatcher& dispatcher, const std::unique_ptr<ClusterState>& cluster,
               moa::Reliability reliability);

  /// Returns those that may be asked now; in a large cluster, some of them. `jobs` counts this
  /// node's own jobs and what it has asked each peer, without those of the run that wants to know.
  /// Gossip reports that load too late for a burst of questions. Their skills are for `script`.
  [[nodiscard]] std::vector<moa::Member> available(Instant now, std::map<NodeId, std::size_t> jobs,
                                                   document::Script script, Rng& rng) const;
  /// Returns those that take the exam, without their skills. In a large cluster these are some of
  /// them, with as many different models as possible.
  [[nodiscard]] std::vector<moa::Member> examinees(Instant now) const;
  /// See NodeCore::background_members().
  [[nodiscard]] std::vector<moa::Member> for_background(Instant now, moa::Topic topic) const;
  /// Returns the member with this name, if it can take a line of a batch now.
  [[nodiscard]] std::optional<moa::Member> for_background(Instant now, const std::string& name,
                                                          document::Script script) const;
  /// Returns the keys of the chats whose states a member may give to others.
  [[nodiscard]] std::vector<std::uint32_t> chats_of(NodeId member) const;
  /// See ClusterState::forget_call(). Requires that the peer is in the table.
  void forget_call(NodeId peer, Instant begun_at);
  /// Requires that `member` is this node or in the table of peers.
  [[nodiscard]] moa::Source source_of(Instant now, NodeId member) const;
  [[nodiscard]] moa::Source own_source() const;
  /// Returns this node's traits as in the directory, where its peers see them too, or else as
  /// measured.
  [[nodiscard]] PeerTraits own_traits(Instant now) const;
  /// Returns whether a peer is as much better as a model of ten times this node's size. A synthesis
  /// by this node would then be worse than that peer's own answer.
  [[nodiscard]] bool has_far_better_model(Instant now) const;
  /// Learns from what the members have answered. `writer` is empty if the run has no answer.
  void learn(Instant now, const moa::Run& run, const std::string& writer);
  void learn_exam(const moa::Source& source, moa::Topic topic, bool is_right, bool ends_round) {
    reliability_.record_exam(source, topic, is_right, ends_round);
  }
  void learn_call_mark(char mark) { reliability_.record_call_mark(own_source(), mark); }
  /// Returns the marks of this node's current model in the exam's part on calls.
  [[nodiscard]] std::string call_marks() const { return reliability_.call_marks(own_source()); }
  /// See RecentAnswers::judge().
  [[nodiscard]] bool learn_verdict(RunId run, std::optional<bool> is_right) {
    return answers_.judge(run, is_right, reliability_);
  }
  /// Returns Latin and the scripts in which users have asked.
  [[nodiscard]] const std::set<document::Script>& scripts() const { return scripts_; }
  [[nodiscard]] const moa::Reliability& reliability() const { return reliability_; }

 private:
  /// The node is known to have at least this many `jobs`. Leaves its skills out.
  [[nodiscard]] moa::Member describe(Instant now, const Candidate& node, std::size_t jobs) const;

  const Identity& self_;
  const EngineReady& engine_;
  const PeerTable& peers_;
  const JobDispatcher& dispatcher_;
  const std::unique_ptr<ClusterState>& cluster_;
  moa::RepeatFilter repeats_;
  moa::Reliability reliability_;
  RecentAnswers answers_;
  std::set<document::Script> scripts_;
};

}  // namespace murmur::node
