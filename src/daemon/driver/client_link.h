#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "daemon/cluster/cluster.h"
#include "daemon/core/core_loop.h"
#include "daemon/core/engine_links.h"
#include "daemon/core/node_metrics.h"
#include "server/http/service.h"

namespace murmur::daemon {

/// Connects the core to the node's HTTP clients, which are users and peers: turns their requests
/// into inputs, and passes each reply to the request that waits for it.
class ClientLink final : public http::NodeService {
 public:
  /// All that it refers to must outlive it. `cluster` is null if the node does not gossip.
  ClientLink(CoreLoop& loop, EngineLink& engine, RerankerLink& reranker, NodeMetrics& metrics,
             Cluster* cluster, moa::Plan default_plan);

  // These ignore the replies to a request that was abandoned.
  void perform(const node::ReplyPiece& reply);
  void perform(const node::ReplyProposalPiece& reply);
  void perform(const node::ReplyProgress& reply);
  void perform(const node::ReplyReading& reply);
  void perform(const node::ReplyEnd& reply);

  /// Ends every open request with this failure, and cancels its work.
  void end_all(const Failure& failure);

  /// Does the same for one request, unless it has ended.
  void end(RequestId request, const Failure& failure);
  [[nodiscard]] bool is_open(RequestId request) const { return askers_.contains(request); }
  /// `models` must outlive the last request.
  void name_models_by(http::ModelService& models) { models_ = &models; }
  [[nodiscard]] http::ModelService* models() override { return models_; }

  /// Returns for how long there has been no request. The time before the engine was ready does not
  /// count.
  [[nodiscard]] Duration idle_for() const;

  /// Works like NodeCore::background_members().
  [[nodiscard]] std::vector<moa::Member> background_members(moa::Topic topic) const {
    return loop_.core().background_members(loop_.now(), topic);
  }
  /// Appends the text of `more` to metrics().
  void add_metrics(std::function<std::string()> more) { more_metrics_.push_back(std::move(more)); }

  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan,
                          http::ReplySink& sink) override;
  RequestId submit_plain(prompt::PlainGeneration plain, http::ReplySink& sink) override;
  RequestId submit_proposal(wire::Propose propose, http::ReplySink& sink) override;
  void abandon(RequestId request) override;
  void judge(RunId run, std::optional<bool> is_right,
             std::function<void(std::optional<Failure>)> done) override;
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override;
  [[nodiscard]] Status status() const override;
  [[nodiscard]] std::string metrics() const override;
  [[nodiscard]] wire::Load load() const override { return loop_.core().load(loop_.now()); }
  [[nodiscard]] moa::Plan default_plan() const override { return default_plan_; }

 private:
  /// A request that waits for its answer.
  struct Asker {
    RequestKind kind;
    http::ReplySink* sink;
    bool is_own_answer = false;  ///< a text that this node writes for its user, without a run
  };

  [[nodiscard]] RequestId remember(RequestKind kind, http::ReplySink& sink);
  /// Stops waiting for the request's answer. Returns nothing if it has ended already.
  [[nodiscard]] std::optional<Asker> forget(RequestId request);
  /// Returns null if the request has ended.
  [[nodiscard]] http::ReplySink* sink_of(RequestId request) const;

  CoreLoop& loop_;
  EngineLink& engine_;
  RerankerLink& reranker_;
  NodeMetrics& metrics_;
  std::vector<std::function<std::string()>> more_metrics_;
  Cluster* cluster_;
  http::ModelService* models_ = nullptr;
  moa::Plan default_plan_;
  IdSequence<RequestId> request_ids_;
  std::map<RequestId, Asker> askers_;
  std::map<RequestId, std::function<void(std::optional<Failure>)>> verdicts_;  // not yet confirmed
  Instant last_end_{Duration::zero()};
};

}  // namespace murmur::daemon
