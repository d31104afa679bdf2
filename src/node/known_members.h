#pragma once

#include <map>
#include <memory>
#include <vector>

#include "base/rng.h"
#include "base/time.h"
#include "moa/run/run.h"
#include "moa/trust/panel.h"
#include "moa/trust/reliability.h"
#include "moa/trust/repeat_filter.h"
#include "node/cluster_state.h"
#include "node/input.h"
#include "node/job_dispatcher.h"
#include "node/peer_table.h"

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
  /// Gossip reports that load too late for a burst of questions.
  [[nodiscard]] std::vector<moa::Member> available(Instant now, std::map<NodeId, std::size_t> jobs,
                                                   Rng& rng) const;
  /// Returns this node's traits as in the directory, where its peers see them too, or else as
  /// measured.
  [[nodiscard]] PeerTraits own_traits(Instant now) const;
  /// Returns whether a credible peer's model has ten times the size of this node's, or more. A
  /// synthesis by this node would then be worse than that peer's own answer.
  [[nodiscard]] bool has_far_larger_model(Instant now) const;
  /// Learns from what the members have answered.
  void learn(const moa::Run& run) {
    reliability_.record(run.asked().wanted, repeats_.apply(run.asked(), run.opinions()));
  }
  [[nodiscard]] const moa::Reliability& reliability() const { return reliability_; }

 private:
  /// The node is known to have at least this many `jobs`.
  [[nodiscard]] moa::Member describe(Instant now, const Candidate& node, std::size_t jobs) const;

  const Identity& self_;
  const EngineReady& engine_;
  const PeerTable& peers_;
  const JobDispatcher& dispatcher_;
  const std::unique_ptr<ClusterState>& cluster_;
  moa::RepeatFilter repeats_;
  moa::Reliability reliability_;
};

}  // namespace murmur::node
