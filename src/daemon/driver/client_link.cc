#include "daemon/driver/client_link.h"

#include <algorithm>
#include <boost/range/adaptor/reversed.hpp>
#include <cstdint>
#include <utility>
#include <vector>

#include "api/chat/chat_request.h"
#include "base/hash.h"
#include "base/version/version.h"
#include "engine/launch.h"

namespace murmur::daemon {
namespace {

/// Returns false for embeddings and reranking.
bool wants_text(const prompt::PlainGeneration& plain) {
  return plain.request != nullptr && plain.request->api_format != openai::ApiFormat::Whole &&
         plain.request->api_format != openai::ApiFormat::OllamaEmbeddings;
}

/// Returns the most tokens that each generation of a small request may write; nothing if it sets no
/// limit. A large request takes whole places anyway, so it is not parsed again.
std::optional<std::uint32_t> tokens_max_of(const prompt::PlainGeneration& plain) {
  constexpr std::size_t kSmallBytes = 64U << 10U;
  if (plain.request == nullptr || plain.bytes >= kSmallBytes) { return std::nullopt; }
  if (!wants_text(plain)) { return 0; }
  openai::RequestBody body(plain.request->body);
  std::optional<std::uint32_t> most;
  for (const std::string_view name : {"max_tokens", "max_completion_tokens", "n_predict"}) {
    const std::optional<double> limit = body.root().child(name).if_number();
    if (!limit) { continue; }
    if (*limit < 0 || *limit > UINT32_MAX) { return std::nullopt; }
    most = std::max(most.value_or(0), static_cast<std::uint32_t>(*limit));
  }
  return most;
}

}  // namespace

ClientLink::ClientLink(CoreLoop& loop, EngineLink& engine, RerankerLink& reranker,
                       NodeMetrics& metrics, Cluster* cluster, moa::Plan default_plan)
    : loop_(loop),
      engine_(engine),
      reranker_(reranker),
      metrics_(metrics),
      cluster_(cluster),
      default_plan_(default_plan) {}

RequestId ClientLink::remember(RequestKind kind, http::ReplySink& sink) {
  const RequestId request = request_ids_.next();
  askers_.emplace(request, Asker{kind, &sink});
  return request;
}

std::optional<ClientLink::Asker> ClientLink::forget(RequestId request) {
  const auto entry = askers_.extract(request);
  if (!entry) { return std::nullopt; }
  last_end_ = loop_.now();
  return entry.mapped();
}

http::ReplySink* ClientLink::sink_of(RequestId request) const {
  const auto asker = askers_.find(request);
  return asker == askers_.end() ? nullptr : asker->second.sink;
}

Duration ClientLink::idle_for() const {
  if (!askers_.empty()) { return Duration::zero(); }
  return loop_.now() - std::max(last_end_, engine_.ready_at());
}

RequestId ClientLink::submit_prompt(prompt::ChatGeneration chat, moa::Plan plan,
                                    http::ReplySink& sink) {
  if (plan.documents) { reranker_.refresh(); }
  const RequestId request = remember(RequestKind::Run, sink);
  loop_.tell(node::PromptSubmitted{request, std::move(chat), plan});
  return request;
}

RequestId ClientLink::submit_plain(prompt::PlainGeneration plain, http::ReplySink& sink) {
  const RequestId request = remember(RequestKind::Plain, sink);
  askers_.at(request).is_own_answer = wants_text(plain);
  const std::optional<std::uint32_t> tokens_max = tokens_max_of(plain);
  TraceHash digest;
  if (plain.request != nullptr) { digest.add(plain.request->body); }
  loop_.tell(node::PlainSubmitted{request, std::move(plain), tokens_max, digest.value()});
  return request;
}

RequestId ClientLink::submit_proposal(wire::Propose propose, http::ReplySink& sink) {
  const RequestId request = remember(RequestKind::Proposal, sink);
  loop_.tell(node::ProposalAsked{request, std::move(propose)});
  return request;
}

void ClientLink::abandon(RequestId request) {
  const std::optional<Asker> asker = forget(request);
  if (!asker) { return; }
  metrics_.request_failed(asker->kind, FailureKind::Cancelled);
  loop_.tell(node::RequestAbandoned{request});
}

void ClientLink::end_all(const Failure& failure) {
  if (models_ != nullptr) { models_->end_all(failure); }
  // The newest first, so that none starts in the place of an older one.
  const std::map<RequestId, Asker> open = askers_;
  for (const auto& [request, asker] : boost::adaptors::reverse(open)) { end(request, failure); }
}

void ClientLink::end(RequestId request, const Failure& failure) {
  perform(node::ReplyEnd{request, failure});
  loop_.tell(node::RequestAbandoned{request});
}

void ClientLink::judge(RunId run, std::optional<bool> is_right,
                       std::function<void(std::optional<Failure>)> done) {
  const RequestId request = request_ids_.next();
  verdicts_.emplace(request, std::move(done));
  loop_.tell(node::VerdictGiven{request, run, is_right});
}

void ClientLink::query(std::string path, std::shared_ptr<const std::string> body,
                       std::function<void(std::variant<openai::EngineReply, Failure>)> done) {
  engine_.query(std::move(path), std::move(body), std::move(done));
}

void ClientLink::perform(const node::ReplyPiece& reply) {
  if (auto* const sink = sink_of(reply.request)) { sink->on_piece(reply.delta); }
}

void ClientLink::perform(const node::ReplyProposalPiece& reply) {
  if (auto* const sink = sink_of(reply.request)) { sink->on_proposal_piece(reply.piece); }
}

void ClientLink::perform(const node::ReplyProgress& reply) {
  if (auto* const sink = sink_of(reply.request)) { sink->on_progress(reply.progress); }
}

void ClientLink::perform(const node::ReplyReading& reply) {
  if (auto* const sink = sink_of(reply.request)) { sink->on_reading(reply.news); }
}

void ClientLink::perform(const node::ReplyEnd& reply) {
  const auto* const failure = std::get_if<Failure>(&reply.end);
  if (const auto verdict = verdicts_.extract(reply.request)) {
    return verdict.mapped()(failure != nullptr ? std::optional(*failure) : std::nullopt);
  }
  const std::optional<Asker> asker = forget(reply.request);
  if (!asker) { return; }
  if (failure != nullptr) {
    metrics_.request_failed(asker->kind, failure->kind);
  } else {
    metrics_.request_answered(asker->kind);
    if (asker->is_own_answer && cluster_ != nullptr) {
      cluster_->answers().add(AnswerCounts::kOwn);
    }
  }
  asker->sink->on_end(reply.end, reply.trace ? &*reply.trace : nullptr);
}

http::NodeService::Status ClientLink::status() const {
  const node::NodeCore& core = loop_.core();
  Status status;
  status.node = loop_.name();
  status.local_model = engine_.info().model;
  status.parameters = engine_.info().parameters;
  status.context_tokens = engine_.info().context_tokens;
  status.engine_cuts_messages = engine_.info().cuts_messages;
  status.has_foreign_cache = engine_.info().has_foreign_cache;
  status.engine_is_elsewhere = engine_.info().is_elsewhere;
  status.engine_ready = engine_.ready();
  status.loads_on_demand = engine_.is_set_aside();
  if (models_ != nullptr) { status.models = models_->list(); }
  if (const Sentence* why = core.why_no_model()) { status.why_no_model = *why; }
  status.thinks = engine_.info().thinks;
  status.sees = engine_.info().sees && status.why_no_model.empty();
  status.lacks_tools = engine_.info().lacks_tools || !status.why_no_model.empty();
  status.draining = loop_.draining();
  status.queue_waiting = core.queue().waiting();
  status.queue_running = core.queue().running();
  status.slots = core.queue().slots();
  for (const NodeId peer : core.peers().all()) {
    const bool up = core.peers().is_up(peer, loop_.now());
    (up ? status.peers_up : status.peers_down).push_back(core.peers().name(peer));
    const node::PeerTraits& traits = core.peers().traits(peer);
    status.peer_thinks = status.peer_thinks || (up && traits.can_think);
    status.peer_sees = status.peer_sees || (up && traits.sees);
    status.peer_takes_tools = status.peer_takes_tools || (up && !traits.lacks_tools);
    const std::uint32_t context = traits.context_tokens;
    if (!up || context == 0 || status.why_no_model.empty()) { continue; }
    std::uint32_t& smallest = status.peer_context_tokens;
    smallest = smallest == 0 ? context : std::min(smallest, context);
  }
  status.context_is_automatic = status.why_no_model.empty()
                                    ? engine_.info().context_is_automatic
                                    : status.peer_context_tokens <= engine::kGrownContextMax;
  return status;
}

std::string ClientLink::metrics() const {
  const Status state = status();
  const net::GossipTraffic traffic =
      cluster_ == nullptr ? net::GossipTraffic() : cluster_->transport().traffic();
  std::string more;
  for (const auto& text_of : more_metrics_) { more += text_of(); }
  return metrics_.text({.core = loop_.core(),
                        .now = loop_.now(),
                        .node = state.node,
                        .model = state.local_model,
                        .version = std::string(build_version()),
                        .engine_ready = state.engine_ready,
                        .peers_up = state.peers_up.size(),
                        .peers_down = state.peers_down.size(),
                        .gossip_bytes_sent = traffic.bytes_sent,
                        .gossip_bytes_received = traffic.bytes_received}) +
         more;
}

}  // namespace murmur::daemon
