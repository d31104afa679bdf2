#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "daemon/cluster/cluster.h"
#include "daemon/cluster/join_requests.h"
#include "daemon/cluster/key_operations.h"
#include "daemon/cluster/member_removal.h"
#include "daemon/cluster/peer_option.h"
#include "daemon/driver/node_metrics.h"
#include "engine/engine.h"
#include "http/server/service.h"
#include "node/node_core.h"
#include "peer/gossip_transport.h"
#include "peer/peer_client.h"

namespace murmur::daemon {

/// Runs one NodeCore on real devices: converts events from the engine, the peers and the HTTP
/// clients into inputs, performs the core's orders, and wakes it at its deadlines. It makes no
/// decisions itself.
///
/// Everything happens on the executor's single thread. The engine is attached after construction,
/// because it needs the driver as its sink; it must outlive the last step.
class NodeDriver final : public engine::EngineSink,
                         public net::PeerSink,
                         public net::GossipSink,
                         public http::NodeService {
 public:
  NodeDriver(boost::asio::any_io_executor executor, node::Setup setup, moa::Plan default_plan);
  ~NodeDriver() override;
  NodeDriver(const NodeDriver&) = delete;
  NodeDriver& operator=(const NodeDriver&) = delete;

  /// Call it again for an engine with another model, after detach_engine().
  void attach_engine(engine::Engine& engine) { engine_ = &engine; }
  /// Makes the jobs wait for another engine, or end. Those that already generate something end with
  /// this engine.
  void detach_engine(const std::string& reason);
  void attach_peer(NodeId id, std::unique_ptr<net::PeerClient> client);

  /// Sets the hash of the model file, by which other nodes recognise equal models.
  void set_model_hash(std::string hash) { model_hash_ = std::move(hash); }

  /// Sets the cluster to enter. It must outlive the driver, and its records and signatures must be
  /// those in `setup`.
  void attach_cluster(Cluster& cluster) { cluster_ = &cluster; }
  /// Enters the cluster; peers send their requests to `peer_port`. Call it once.
  void enter(std::uint16_t peer_port);
  /// Returns whether it knows no other member of its cluster and is not leaving. Requires that it
  /// has entered.
  [[nodiscard]] bool is_alone() const;
  /// Tries to join the cluster through these members.
  void join(std::vector<gossip::Endpoint> through);
  /// Returns the endpoints of the other members that have not failed or left, by name.
  [[nodiscard]] std::map<std::string, gossip::Endpoint> connected_members() const;
  /// Reports a member's own word that it has left these endpoints. Gossip could not bring that news
  /// if the member lost its network.
  void member_has_left(const std::string& name, const std::vector<gossip::Endpoint>& endpoints);
  /// Hears devices that want to join on these networks.
  void hear_devices(const std::vector<net::OwnAddress>& networks);
  /// Reports that the cluster's sockets have moved; peers use `peer_port` at the new address.
  void moved(std::uint16_t peer_port);
  /// Returns whether the fingerprint belongs to a member with a signed record, which may request
  /// proposals.
  [[nodiscard]] bool trusts(std::string_view fingerprint) const;
  /// Tells the cluster that this node leaves. Calls `done` once, when enough members have
  /// acknowledged it, or at once if there are none.
  void say_goodbye(std::function<void()> done);
  /// Sets the function that is called when the owner made the node leave for good; it must stop the
  /// node.
  void when_left(std::function<void()> on_left) { on_left_ = std::move(on_left); }

  /// Refuses new requests from now on. Calls `on_idle` once, when all running ones have ended. May
  /// be called again.
  void drain(std::function<void()> on_idle);

  /// Returns for how long there has been no request.
  [[nodiscard]] Duration idle_for() const;

  // engine::EngineSink
  void on_engine_ready(const engine::EngineInfo& info) override;
  void on_engine_lost(const std::string& reason) override;
  void on_generated(JobId job, prompt::Delta delta) override;
  void on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) override;

  // net::PeerSink
  void on_peer_load(CallId call, const wire::Load& load) override;
  void on_proposal_text(CallId call, prompt::Delta delta) override;
  void on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) override;
  void on_proposal_refused(CallId call, Failure failure, ByteCount bytes) override;
  void on_peer_failed(CallId call, std::string reason, ByteCount bytes) override;

  // net::GossipSink
  void on_datagram(const gossip::Endpoint& from,
                   std::span<const gossip::Message> messages) override;
  void on_visit(membership::VisitId visit, const gossip::StreamMessage& message) override;
  void on_answer(membership::StreamId call, const gossip::StreamMessage& message) override;
  void on_call_failed(const membership::CallFailed& failure) override;

  // http::NodeService
  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan,
                          http::ReplySink& sink) override;
  RequestId submit_plain(prompt::PlainGeneration plain, http::ReplySink& sink) override;
  RequestId submit_proposal(wire::Propose propose, http::ReplySink& sink) override;
  void abandon(RequestId request) override;
  [[nodiscard]] Status status() const override;
  [[nodiscard]] std::string metrics() const override;
  [[nodiscard]] wire::Load load() const override;
  [[nodiscard]] moa::Plan default_plan() const override { return default_plan_; }
  [[nodiscard]] http::ClusterView cluster() const override;
  void leave(std::function<void(Result<void>)> done) override;
  void list_keys(std::function<void(Result<http::KeyListing>)> done) override;
  void rotate_key(std::function<void(Result<http::KeyRotation>)> done) override;
  [[nodiscard]] Result<std::string> admit(std::string_view digits) override;
  void remove_member(std::string name, std::function<void(Result<http::Removal>)> done) override;
  [[nodiscard]] Result<void> take_new_key(const http::NewKey& order) override;
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override;

 private:
  [[nodiscard]] Instant now() const;
  void tell(node::Input input);
  void perform(const node::Action& action);
  void reply_end(const node::ReplyEnd& end);
  void observe(const node::Notice& notice);

  // The cluster (node_driver_cluster.cc).
  void hear_gossip(const membership::Input& fact);
  void perform(const membership::Action& order);
  void attach(const node::AttachPeer& found);
  void observe(const membership::Notice& news);
  void note(const membership::MemberChanged& changed);
  void note(const membership::NameConflict& conflict);
  void note(const membership::ProbeAnswered& answered);
  void note(const membership::JoinFailed& failed);
  void note(const membership::Gone& gone);
  /// Logs the text unless it was the last one about `subject`.
  void warn_once(const std::string& subject, std::string text);
  void keep_known();
  void finish_leaving();
  /// Returns why the cluster's state is not available; nothing if it is.
  [[nodiscard]] std::optional<Error> no_cluster() const;
  [[nodiscard]] http::PeerView view_of(const membership::Member& member) const;

  void arm_timer();
  /// Takes the key with which a member was removed.
  [[nodiscard]] Result<void> change_key(const http::NewKey& order);

  void report_idle();
  RequestId remember(RequestKind kind, http::ReplySink& sink);

  boost::asio::any_io_executor executor_;
  std::chrono::steady_clock::time_point started_at_;
  std::string name_;
  node::NodeCore core_;
  moa::Plan default_plan_;
  engine::Engine* engine_ = nullptr;
  std::map<NodeId, std::unique_ptr<net::PeerClient>> peers_;
  std::map<CallId, NodeId> calls_;  // which peer to tell when a call is cancelled
  /// A request that waits for its answer.
  struct Asker {
    RequestKind kind;
    http::ReplySink* sink;
  };
  std::map<RequestId, Asker> askers_;
  Instant asked_at_{Duration::zero()};  // when a request last waited, or could not be accepted yet
  NodeMetrics metrics_;
  IdSequence<RequestId> request_ids_;
  boost::asio::steady_timer timer_;
  Instant armed_for_ = Instant::never();
  // Inputs that arrive during a step wait here: a step is never entered twice.
  std::deque<node::Input> inbox_;
  bool stepping_ = false;
  Cluster* cluster_ = nullptr;  // null: peers were configured
  std::optional<KeyOperations> key_operations_;
  std::optional<JoinRequests> join_requests_;  // set in a cluster with a key
  std::optional<MemberRemoval> removal_;       // the last one
  std::set<std::string> removed_;              // members that have not come back
  boost::asio::steady_timer keep_timer_;
  bool members_came_ = false;  // since the members were last saved
  /// The last message about a subject, and when it last applied.
  struct Trouble {
    std::string text;
    Instant at;
  };
  std::map<std::string, Trouble> trouble_;  // about joining, names and lost datagrams
  // Successive probes that were answered only over TCP.
  std::map<std::string, unsigned> without_datagrams_;
  bool gone_ = false;  // the cluster knows that this node has left
  std::vector<std::function<void()>> on_gone_;
  // Set while a client waits for the node to leave.
  std::function<void(Result<void>)> on_forgotten_;
  std::function<void()> on_left_;
  std::string model_hash_;
  engine::EngineInfo local_model_;
  bool engine_ready_ = false;
  bool draining_ = false;
  std::vector<std::function<void()>> on_idle_;
};

}  // namespace murmur::daemon
