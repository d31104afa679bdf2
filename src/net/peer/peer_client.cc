#include "net/peer/peer_client.h"

#include <boost/asio/post.hpp>
#include <map>
#include <utility>
#include <vector>

#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/chat_request.h"
#include "base/overloaded.h"
#include "base/result.h"
#include "base/say.h"
#include "cluster/membership/node_meta.h"
#include "net/asio.h"
#include "net/task_group.h"
#include "node/wire/headers.h"

namespace murmur::net {
namespace {

constexpr std::size_t kIdleMax = 8;  // connections kept warm

HttpRequest proposal_request(const wire::Propose& propose, std::string body, bool is_node) {
  wire::ProposeHeaders values = wire::encode_headers(propose);
  values.protocol = is_node ? std::to_string(membership::kProtocol) : "";
  if (!is_node) { values.context.clear(); }
  HttpRequest request{.method = "POST", .target = "/v1/chat/completions", .body = std::move(body)};
  // Other OpenAI servers ignore these.
  request.headers = {{std::string(wire::kRunHeader), std::move(values.run)},
                     {std::string(wire::kLayerHeader), std::move(values.layer)},
                     {std::string(wire::kTimeLeftHeader), std::move(values.time_left_ms)}};
  for (const auto& [name, value] :
       {std::pair{wire::kLiveHeader, &values.live}, std::pair{wire::kAnswerHeader, &values.answer},
        std::pair{wire::kSiblingsHeader, &values.siblings},
        std::pair{wire::kSpareHeader, &values.spare},
        std::pair{wire::kBackgroundHeader, &values.background},
        std::pair{std::string_view(prompt::kContextHeader), &values.context},
        std::pair{wire::kProtocolHeader, &values.protocol},
        std::pair{wire::kClientHeader, &values.client}}) {
    if (!value->empty()) { request.headers.emplace_back(std::string(name), std::move(*value)); }
  }
  return request;
}

/// One call to the peer.
struct Call {
  Call(CallId its_id, HttpClient its_client, ProposalReader its_reader)
      : id(its_id),
        client(std::move(its_client)),
        reader(std::move(its_reader)) {}

  [[nodiscard]] Duration since_asked() const { return Clock::now() - asked_at; }

  CallId id;
  HttpClient client;
  ProposalReader reader;
  Clock::time_point asked_at = Clock::now();
  bool cancelled = false;
};
using CallPtr = std::shared_ptr<Call>;

}  // namespace

/// Shared with the coroutines of its calls, which may outlive the client.
class PeerClient::Impl {
 public:
  Impl(asio::any_io_executor executor, PeerConfig config, prompt::PromptTemplates templates,
       PeerSink& sink)
      : executor_(executor),
        config_(std::move(config)),
        templates_(std::move(templates)),
        sink_(sink),
        tasks_(executor, stop_for_bug) {}

  static void ask(const std::shared_ptr<Impl>& self, CallId id, const wire::Propose& propose) {
    const auto call = std::make_shared<Call>(id, self->take_client(),
                                             ProposalReader(self->config_.model, propose));
    const bool is_new = self->calls_.emplace(id, call).second;
    MURMUR_ASSERT(is_new);
    const bool is_node = self->config_.model.empty();
    self->tasks_.spawn(run(self, call, proposal_request(propose, self->body_of(propose), is_node)));
  }

  void cancel(CallId id) {
    const auto found = calls_.find(id);
    if (found == calls_.end()) { return; }
    const CallPtr call = found->second;
    calls_.erase(found);
    call->cancelled = true;
    call->client.abort();
  }

  void close_idle() { idle_.clear(); }

  void cancel_all() {
    while (!calls_.empty()) { cancel(calls_.begin()->first); }
  }

 private:
  static asio::awaitable<void> run(std::shared_ptr<Impl> self, CallPtr call, HttpRequest request) {
    // Otherwise an immediate failure would be reported from inside ask().
    co_await asio::post(self->executor_, asio::use_awaitable);
    if (call->cancelled) { co_return; }
    HttpClient::OnEvent on_event = [self, call](std::string_view data) {
      return self->pass_on(*call, data);
    };
    HttpClient::OnHead on_head = [self, call](const ResponseHead& head) {
      self->report_load(*call, head);
    };
    const auto response =
        co_await call->client.stream(std::move(request), std::move(on_event), std::move(on_head));
    if (call->cancelled) { co_return; }
    self->calls_.erase(call->id);
    const ByteCount bytes = call->client.bytes();
    self->keep(std::move(call->client));
    self->report(*call, call->reader.end(response, call->since_asked()), bytes);
  }

  /// Returns false to end the exchange.
  bool pass_on(Call& call, std::string_view data) {
    auto delta = call.reader.read(data, call.since_asked());
    if (delta) { sink_.on_proposal_text(call.id, *std::move(delta)); }
    return !call.cancelled && call.reader.wants_more();
  }

  void report_load(const Call& call, const ResponseHead& head) {
    const auto load = wire::parse_load_header(head.load);
    if (load) { sink_.on_peer_load(call.id, *load); }
  }

  void report(const Call& call, CallEnd end, ByteCount bytes) {
    std::visit(
        Overloaded{
            [&](prompt::GenerationEnd& proposal) {
              sink_.on_proposal_ended(call.id, std::move(proposal), bytes);
            },
            [&](Failure& failure) {
              sink_.on_proposal_refused(call.id, std::move(failure), bytes);
            },
            [&](PeerLost& lost) { sink_.on_peer_failed(call.id, std::move(lost.reason), bytes); },
        },
        end);
  }

  [[nodiscard]] std::string body_of(const wire::Propose& propose) const {
    if (config_.model.empty()) { return openai::proposal_body(propose); }
    return openai::proposal_body(propose, config_.model,
                                 prompt::render(propose.prompt, templates_));
  }

  HttpClient take_client() {
    if (idle_.empty()) {
      const HttpTimeouts timeouts{.connect = config_.connect_timeout,
                                  .silence = config_.silence_max};
      return HttpClient(executor_, config_.endpoint, timeouts,
                        config_.tls ? TransportSecurity(*config_.tls) : TransportSecurity());
    }
    HttpClient client =
        std::move(idle_.back());  // the one used last is the least likely to be closed
    idle_.pop_back();
    return client;
  }

  void keep(HttpClient client) {
    if (idle_.size() < kIdleMax) { idle_.push_back(std::move(client)); }
  }

  asio::any_io_executor executor_;
  PeerConfig config_;
  prompt::PromptTemplates templates_;
  PeerSink& sink_;
  std::map<CallId, CallPtr> calls_;  // without cancelled ones
  std::vector<HttpClient> idle_;
  TaskGroup tasks_;
};

PeerClient::PeerClient(asio::any_io_executor executor, PeerConfig config,
                       prompt::PromptTemplates templates, PeerSink& sink)
    : impl_(std::make_shared<Impl>(std::move(executor), std::move(config), std::move(templates),
                                   sink)) {}

PeerClient::~PeerClient() { impl_->cancel_all(); }

void PeerClient::ask(CallId call, const wire::Propose& propose) { Impl::ask(impl_, call, propose); }

void PeerClient::cancel(CallId call) { impl_->cancel(call); }

void PeerClient::close_idle() { impl_->close_idle(); }

namespace {

/// Returns whether the server itself refused the request. A proxy's error page does not count, nor
/// does a redirect.
bool is_refusal(const HttpResponse& response) {
  if (response.status < 400) { return false; }
  if (response.status == 429 || response.status == 503) { return true; }
  const std::size_t first = response.body.find_first_not_of(" \t\r\n");
  return first != std::string::npos && response.body[first] == '{';
}

}  // namespace

std::optional<prompt::Delta> ProposalReader::read(std::string_view data, Duration since_asked) {
  if (!wants_more() || data == "[DONE]") { return std::nullopt; }
  auto chunk = openai::parse_chunk(data);
  if (!chunk) {
    nonsense_ = "sent an invalid event: " + chunk.error().message;
    return std::nullopt;
  }
  if (chunk->error) {
    failure_ = openai::to_failure(*chunk->error);
    return std::nullopt;
  }
  if (!chunk->model.empty()) { model_ = std::move(chunk->model); }
  if (chunk->finish) { finish_ = chunk->finish; }
  if (chunk->usage) { usage_ = chunk->usage; }
  truncated_.add(chunk->truncated);
  if (chunk->prefill) {
    return prompt::Delta{.prefill = chunk->prefill, .truncated = chunk->truncated};
  }
  const bool is_report = chunk->report.has_value();
  if (is_report) { report_ = std::move(chunk->report); }
  const bool passes_event = formed_ && !is_report;
  prompt::Delta delta{.text = std::move(chunk->text), .truncated = chunk->truncated};
  if (is_answer_) { delta.reasoning = std::move(chunk->reasoning); }
  if (delta.text.empty() && delta.reasoning.empty() && !passes_event) {
    return is_answer_ && !is_report ? std::optional(delta) : std::nullopt;
  }
  if (!first_text_) { first_text_ = since_asked; }
  ++pieces_;
  delta.tokens = 1;  // peers that do not coalesce send one token at a time
  if (passes_event) {
    delta.event = std::make_shared<const std::string>(data);
    delta.odds = std::move(chunk->odds);
  }
  return delta;
}

CallEnd ProposalReader::end(const Result<HttpResponse>& response, Duration since_asked) const {
  if (failure_) { return *failure_; }
  if (!nonsense_.empty()) { return PeerLost{nonsense_}; }
  // Complete, even if the connection broke later.
  if (finish_) { return proposal_end(since_asked); }
  if (!response) { return PeerLost{response.error().message}; }
  if (is_refusal(*response)) {
    return openai::to_failure(response->status, response->body, response->retry_after);
  }
  if (response->status >= 200 && response->status < 300) {
    return PeerLost{say("peer_stream_incomplete")};
  }
  return PeerLost{"answered with HTTP status " + std::to_string(response->status)};
}

prompt::GenerationEnd ProposalReader::proposal_end(Duration since_asked) const {
  prompt::GenerationEnd end;
  if (report_) {
    end = *report_;
  } else {
    // Not a murmur node: use what was measured here.
    const Duration ttft = first_text_.value_or(since_asked);
    end.usage = usage_.value_or(prompt::Usage{.completion_tokens = pieces_});
    if (is_keyed_) { end.usage.cached_tokens = 0; }
    end.timings = {.ttft = ttft, .service_time = since_asked, .decode_time = since_asked - ttft};
  }
  end.finish = *finish_;
  end.truncated = truncated_;
  if (end.model.empty()) { end.model = model_; }
  return end;
}

}  // namespace murmur::net
