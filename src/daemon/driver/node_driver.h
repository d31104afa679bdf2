#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/say.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/cluster_admin.h"
#include "daemon/cluster/gossip_link.h"
#include "daemon/core/core_loop.h"
#include "daemon/core/engine_links.h"
#include "daemon/core/node_metrics.h"
#include "daemon/core/workers.h"
#include "daemon/driver/client_link.h"
#include "net/peer/peer_client.h"

namespace murmur::daemon {

/// Connects the core to the peers that it may ask: passes each call to its peer's client, and turns
/// the answers into inputs.
class PeerLinks final : public net::PeerSink {
 public:
  /// `loop` must outlive it.
  explicit PeerLinks(CoreLoop& loop) : loop_(loop) {}

  /// Requires that this object is the client's sink.
  void attach(NodeId peer, std::unique_ptr<net::PeerClient> client);
  /// Closes the kept connections, because the address from which they were made may be gone.
  void close_idle();
  /// Sets the folder that says whether the owner keeps chats, which peers are told.
  void keep_chats_as(std::string states_folder) { states_folder_ = std::move(states_folder); }

  void perform(const node::AskPeer& ask);
  void perform(const node::CancelCall& cancel);
  void perform(const node::DetachPeer& gone) { clients_.erase(gone.peer); }

  void on_peer_load(CallId call, const wire::Load& load) override;
  void on_proposal_text(CallId call, prompt::Delta delta) override;
  void on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) override;
  void on_proposal_refused(CallId call, Failure failure, ByteCount bytes) override;
  void on_peer_failed(CallId call, Sentence reason, ByteCount bytes) override;

 private:
  CoreLoop& loop_;
  std::map<NodeId, std::unique_ptr<net::PeerClient>> clients_;
  std::map<CallId, NodeId> calls_;  // which peer to tell when a call is cancelled
  std::string states_folder_;
};

/// Runs one NodeCore on real devices. It holds a link to each kind of device, and hands every order
/// and notice of the core to the link that it concerns. It makes no decisions itself. Everything
/// happens on the executor's single thread.
class NodeDriver {
 public:
  /// `cluster` is null for a node with configured peers. Otherwise it must outlive the driver, and
  /// its records and signatures must be those in `setup`.
  NodeDriver(const boost::asio::any_io_executor& executor, node::Setup setup,
             moa::Plan default_plan, Cluster* cluster);

  [[nodiscard]] CoreLoop& loop() { return loop_; }
  [[nodiscard]] EngineLink& engine() { return engine_; }
  [[nodiscard]] NodeMetrics& metrics() { return metrics_; }
  [[nodiscard]] PeerLinks& peers() { return peers_; }
  [[nodiscard]] RerankerLink& reranker() { return reranker_; }
  [[nodiscard]] ClientLink& clients() { return clients_; }
  [[nodiscard]] const ClientLink& clients() const { return clients_; }
  /// Requires a cluster.
  [[nodiscard]] GossipLink& gossip() { return gossip_.value(); }
  /// Requires a cluster.
  [[nodiscard]] ClusterAdmin& admin() { return admin_.value(); }
  /// Returns admin(), or without a cluster a service that says so.
  [[nodiscard]] http::ClusterService& cluster_service();
  /// Returns whether the other members of its cluster seem to have a key that this node lacks.
  [[nodiscard]] bool missed_key_change() const {
    return gossip_ && gossip_->troubles().missed_key_change(loop_.now());
  }
  [[nodiscard]] bool has_company() const { return gossip_ && !gossip_->is_alone(); }

  /// Works like CoreLoop::drain().
  void drain(std::function<void()> on_idle) { loop_.drain(std::move(on_idle)); }

 private:
  void carry_out(const node::Effects& effects);
  void perform(const node::Action& action);
  void attach(const node::AttachPeer& found);
  void count_answer(std::string_view writer);
  void observe(const node::Notice& notice);

  Cluster* cluster_;
  CoreLoop loop_;
  NodeMetrics metrics_;
  EngineLink engine_{loop_, metrics_};
  PeerLinks peers_{loop_};
  RerankerLink reranker_{[this](node::Input input) { loop_.tell(std::move(input)); }};
  ClientLink clients_;
  std::optional<GossipLink> gossip_;   // set in a cluster
  std::optional<ClusterAdmin> admin_;  // set in a cluster
  NoCluster no_cluster_{loop_};
  Workers workers_{loop_.executor()};
};

}  // namespace murmur::daemon
