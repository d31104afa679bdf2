#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/rng.h"
#include "base/say.h"
#include "base/time.h"
#include "node/active_runs.h"
#include "node/cluster_state.h"
#include "node/events.h"
#include "node/exam_answers.h"
#include "node/examiner.h"
#include "node/job_dispatcher.h"
#include "node/known_members.h"
#include "node/peer_table.h"
#include "node/queueing/job_queue.h"
#include "node/sharing.h"

namespace murmur::node {

struct Setup {
  Identity self;
  PeerDirectoryPtr peers = std::make_shared<const PeerDirectory>();  ///< named by hand; not null
  queueing::QueueLimits queue_limits;
  std::size_t slots = 1;
  std::uint64_t seed = 0;  ///< everything random in the node comes from it
  // Needed to take part in a cluster; both or neither. They must outlive the node.
  membership::RecordPool* records = nullptr;
  membership::Signatures* signatures = nullptr;
  moa::Reliability reliability = {};  ///< what it has learned before
  bool reports_tasks = false;         ///< by the notices TaskBegun and TaskEnded
  moa::ExamQuestions exam = nullptr;  ///< null: it examines nobody
  bool takes_exams = true;            ///< of other nodes
  bool own_work_only = false;         ///< it refuses every request of a peer, and announces that
  Sharing sharing = Sharing();
  bool asks_for_exam = false;  ///< also of its own model, if that is a server outside the home
};

/// One node as a deterministic state machine: queue, runs, peers, cluster. Its input is facts and
/// its output is orders; it has no socket, thread, clock, file or model. The daemon wraps it in
/// Asio, the simulator in an agenda of events. The same seed and inputs give the same effects.
class NodeCore {
 public:
  explicit NodeCore(Setup setup);
  NodeCore(const NodeCore&) = delete;  // its parts refer to each other
  NodeCore& operator=(const NodeCore&) = delete;

  /// Takes one fact and appends what should happen to `out`. Runs to completion, never blocks.
  /// Requires that `now` is not earlier than in the step before. Afterwards next_deadline() lies
  /// after `now`: a step consumes every deadline that is due.
  void step(Instant now, const Input& input, Effects& out);

  [[nodiscard]] Deadline next_deadline() const;

  /// Returns whether nothing is queued, running or being answered, so that a draining node may
  /// stop.
  [[nodiscard]] bool idle() const;
  /// Returns whether it works for a user or a member, also in the background. The exam is no work.
  [[nodiscard]] bool has_work() const { return has_work_; }
  [[nodiscard]] bool on_battery() const { return on_battery_; }
  [[nodiscard]] queueing::TokenSpeeds speeds(Instant now) const { return dispatcher_.speeds(now); }
  [[nodiscard]] const queueing::JobQueue& queue() const { return dispatcher_.queue(); }
  // The queue does not know the jobs of batches.
  [[nodiscard]] std::size_t background_waiting() const { return dispatcher_.background_waiting(); }
  [[nodiscard]] std::size_t background_running() const { return dispatcher_.background_running(); }
  /// Returns why the node has no model for the time being (EngineLost::is_lasting), or null.
  [[nodiscard]] const Sentence* why_no_model() const { return dispatcher_.lasting_loss(); }
  [[nodiscard]] const PeerTable& peers() const { return peers_; }
  [[nodiscard]] const Sharing& sharing() const { return sharing_; }
  [[nodiscard]] bool own_work_only() const { return own_work_only_; }
  [[nodiscard]] std::size_t runs_active() const { return runs_.size(); }
  /// Returns null before ClusterEntered.
  [[nodiscard]] const ClusterState* cluster() const { return cluster_.get(); }
  /// Returns what the node has learned of the models that it asked.
  [[nodiscard]] const moa::Reliability& reliability() const { return members_.reliability(); }
  [[nodiscard]] const KnownMembers& members() const { return members_; }
  /// Returns those that can take a line of a batch (moa::Background), the most reliable one for
  /// such a question first. Members that are down, and older ones, are left out.
  [[nodiscard]] std::vector<moa::Member> background_members(Instant now, moa::Topic topic) const {
    return members_.for_background(now, topic);
  }
  [[nodiscard]] const Examiner& examiner() const { return examiner_; }
  [[nodiscard]] const EngineReady& engine() const { return engine_; }
  /// Returns the load that this node reports to others.
  [[nodiscard]] wire::Load load(Instant now) const;

  /// Stops the process if an invariant is broken. O(state): for tests and the simulator.
  void check_invariants() const;

 private:
  // Inputs: requests (node_inputs.cc).
  void on(Instant now, const PromptSubmitted& input, Effects& out);
  void on(Instant now, const PlainSubmitted& input, Effects& out);
  void on(Instant now, const ProposalAsked& input, Effects& out);
  void on(Instant now, const RequestAbandoned& input, Effects& out);
  void on(Instant now, const VerdictGiven& input, Effects& out);
  // Inputs: from peers that were asked, for the runs or the exam (node_core.cc).
  void on(Instant now, const ProposalText& input, Effects& out);
  void on(Instant now, const ProposalEnded& input, Effects& out);
  void on(Instant now, const ProposalRefused& input, Effects& out);
  void on(Instant now, const PeerFailed& input, Effects& out);
  // Inputs: from the cluster (node_inputs.cc).
  void on(Instant now, const PeerLoad& input, Effects& out);
  void on(Instant now, const ClusterEntered& input, Effects& out);
  void on(Instant now, const ClusterMoved& input, Effects& out);
  void on(Instant now, const DeviceRenamed& input, Effects& out);
  void on(Instant now, const GossipHeard& input, Effects& out);
  void on(Instant now, const LendingChanged& input, Effects& out);
  void on(Instant now, const SplitChanged& input, Effects& out);
  // Inputs: from the engine, the driver and the clock (node_core.cc).
  void on(Instant now, const Generated& input, Effects& out);
  void on(Instant now, const JobEnded& input, Effects& out);
  void on(Instant now, const EngineReady& input, Effects& out);
  void on(Instant now, const EngineLost& input, Effects& out);
  void on(Instant /*now*/, const RerankerChanged& input, Effects& /*out*/) {
    reranker_ = input.model;
  }
  void on(Instant /*now*/, const WorkDone& input, Effects& /*out*/) { runs_.on(input); }
  void on(Instant /*now*/, const TextsRanked& input, Effects& /*out*/) { runs_.on(input); }
  void on(Instant /*now*/, const JobsBesideChanged& input, Effects& /*out*/) {
    jobs_beside_ = input.jobs;
  }
  void on(Instant /*now*/, const PowerChanged& input, Effects& /*out*/) {
    on_battery_ = input.on_battery;
  }
  void on(Instant now, const DrainStarted& input, Effects& out);
  void on(Instant now, const DeadlineReached& input, Effects& out);

  // These deliver the text and the end of a job to its owner (node_core.cc).
  void deliver_text(Instant now, const JobOwner& owner, const prompt::Delta& delta, Effects& out);
  void cut_off(Instant now, JobId job, Effects& out);
  /// `failure`: why the job is not complete; empty if it is.
  void deliver_end(Instant now, JobDispatcher::Ended&& job, std::optional<Failure>&& failure,
                   Effects& out);

  [[nodiscard]] NodeParts parts();
  /// Lets the exam go on if the node has nothing else to do, and else ends all spare work. Jobs of
  /// batches end only if the engine is needed.
  void use_spare_time(Instant now, Effects& out);

  void fail(RequestId request, Failure failure, Effects& out);
  /// Fails a request whose text must not go where the own model is, and returns whether it did.
  [[nodiscard]] bool is_refused(RequestId request, const prompt::Custody& text, Effects& out);
  /// Notes which job answers a request, or tells it why there is none.
  void await(RequestId request, std::variant<JobId, Failure> job, Effects& out);

  // The peers that this node may ask (node_inputs.cc).
  void handle(Instant now, const std::vector<PeerChange>& changes, Effects& out);
  void handle(Instant now, const PeerCame& change, Effects& out);
  void handle(Instant now, const PeerDoubted& change, Effects& out);
  void handle(Instant now, const PeerWent& change, Effects& out);
  [[nodiscard]] const membership::NodeMeta& meta_of(const membership::Record& record) const;
  void part_with(Instant now, NodeId peer, const Sentence& reason, Effects& out);
  [[nodiscard]] SelfReport self_report(Instant now) const;

  Identity self_;
  Sharing sharing_;
  bool asks_for_exam_;
  PeerTable peers_;
  JobDispatcher dispatcher_;
  Rng rng_;
  membership::RecordPool* records_;
  membership::Signatures* signatures_;
  std::unique_ptr<ClusterState> cluster_;  // large, and thousands of simulated nodes have none
  std::map<NodeId, membership::RecordPtr> found_;  // the records of peers that gossip found
  bool draining_ = false;
  bool on_battery_ = false;
  std::size_t jobs_beside_ = 0;
  EngineReady engine_;  // its newest state
  membership::MemoryFacts memory_;
  std::string reranker_;
  moa::ReadingMemory reading_memory_;
  std::vector<moa::Dispute> disputes_;
  IdSequence<CallId> call_ids_;
  KnownMembers members_;
  ActiveRuns runs_;
  ExamAnswers exam_answers_{dispatcher_};
  Examiner examiner_;
  bool takes_exams_;
  bool own_work_only_;
  bool has_work_ = false;  // as of the last step; spare jobs do not count
  std::map<RequestId, JobId> requests_;  // that a single job answers
  Instant last_step_;
};

}  // namespace murmur::node
