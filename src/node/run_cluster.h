#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "answers/run.h"
#include "base/rng.h"
#include "node/events.h"
#include "node/job_dispatcher.h"
#include "node/known_members.h"
#include "node/peer_table.h"
#include "node/sharing.h"

namespace murmur::node {

/// The parts of a node that its runs and its exam use. They must outlive those.
struct NodeParts {
  const Identity& self;
  const EngineReady& engine;  ///< its newest state
  PeerTable& peers;
  KnownMembers& members;
  JobDispatcher& dispatcher;
  Rng& rng;
  const std::string& reranker;  ///< empty: there is none
  moa::ReadingMemory& memory;
  std::vector<moa::Dispute>& disputes;
  IdSequence<CallId>& call_ids;
  const Sharing& sharing;
  bool asks_for_exam = false;  ///< see Setup
};

/// How many calls are open to each peer, or how many jobs are at the node's own engine.
using JobCounts = std::map<NodeId, std::size_t>;

/// Returns false if the own model is a server outside the home, which may charge for each question,
/// and the owner has not asked for its exam.
[[nodiscard]] inline bool may_examine_own_model(const NodeParts& node) {
  return !node.engine.place.is_outside || node.asks_for_exam;
}
/// Notes that a member is asked to read a conversation.
void note_reader(const NodeParts& node, NodeId member, const moa::Task& task,
                 const prompt::Custody& custody);

/// Shows one run the nodes that it may ask, at one moment.
class RunCluster final : public moa::Cluster {
 public:
  struct Asker {
    const moa::Run& run;
    const prompt::AnswerFormPtr& form;
    bool aggregates;  ///< see moa::OwnModel
    std::size_t runs_at_once = 1;
  };
  /// `other_jobs` counts the jobs and calls of the node that are not this run's.
  RunCluster(const NodeParts& node, Asker asker, std::function<JobCounts()> other_jobs, Instant now)
      : node_(node),
        asker_(asker),
        other_jobs_(std::move(other_jobs)),
        now_(now) {}

  moa::Member own() override;
  moa::OwnModel own_model() override;
  std::vector<moa::Member> members() override;
  std::vector<moa::Member> draw(std::optional<std::uint64_t> seed) override;
  moa::ReadingMemory& memory() override { return node_.memory; }
  std::vector<moa::Dispute>& disputes() override { return node_.disputes; }
  std::size_t runs_at_once() override { return asker_.runs_at_once; }
  Cached cached_on(const moa::Member& member) override;

 private:
  [[nodiscard]] std::vector<moa::Member> background_members() const;
  [[nodiscard]] std::vector<NodeId> draw_peers(Rng& rng) const;

  const NodeParts& node_;
  Asker asker_;
  std::function<JobCounts()> other_jobs_;
  Instant now_;
};

}  // namespace murmur::node
