#include "server/jobs/answer.h"

#include <boost/asio/post.hpp>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "api/attachments/file_parts.h"
#include "api/batches/batch_line.h"
#include "api/chat/chat_request.h"
#include "api/json/json_writer.h"
#include "base/numbers.h"
#include "base/result.h"
#include "server/chat/chat.h"
#include "server/chat/engine_routes.h"
#include "server/http/client_identity.h"
#include "server/http/server_context.h"
#include "server/http/service.h"

namespace murmur::http {
namespace {

/// Stands between a route and the node, for one request at a time. Marks the request as background
/// work, and notes how it ended.
class ServiceTap final : public NodeService, private ReplySink {
 public:
  /// Without `background`, requests pass unchanged. The service must outlive it.
  ServiceTap(NodeService& service, std::optional<moa::Background> background)
      : service_(&service),
        background_(std::move(background)) {}

  /// Returns the end of the last request, if that succeeded.
  [[nodiscard]] const std::optional<prompt::GenerationEnd>& end() const { return end_; }
  [[nodiscard]] std::optional<FailureKind> failure() const { return failure_; }
  /// Returns the name of the node that wrote the answer; empty if that is not known.
  [[nodiscard]] const std::string& writer() const { return writer_; }

  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) override;
  RequestId submit_plain(prompt::PlainGeneration plain, ReplySink& sink) override;
  RequestId submit_proposal(wire::Propose propose, ReplySink& sink) override {
    return service_->submit_proposal(std::move(propose), sink);
  }
  void abandon(RequestId request) override { service_->abandon(request); }
  void judge(RunId run, std::optional<bool> is_right,
             std::function<void(std::optional<Failure>)> done) override {
    service_->judge(run, is_right, std::move(done));
  }
  ModelService* models() override { return service_->models(); }
  NodeService& for_model(const wire::ModelOffer& model, ModelService::Reach reach) override {
    service_ = &service_->for_model(model, reach);
    return *this;
  }
  [[nodiscard]] Status status() const override { return service_->status(); }
  [[nodiscard]] std::string metrics() const override { return service_->metrics(); }
  [[nodiscard]] wire::Load load() const override { return service_->load(); }
  [[nodiscard]] moa::Plan default_plan() const override { return service_->default_plan(); }
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override {
    service_->query(std::move(path), std::move(body), std::move(done));
  }

 private:
  void begin(ReplySink& sink);
  void on_piece(const prompt::Delta& delta) override { sink_->on_piece(delta); }
  void on_proposal_piece(const moa::ProposalPiece& piece) override {
    sink_->on_proposal_piece(piece);
  }
  void on_progress(const moa::Progress& progress) override { sink_->on_progress(progress); }
  void on_reading(const moa::ReadingNews& news) override { sink_->on_reading(news); }
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace) override;

  NodeService* service_;
  std::optional<moa::Background> background_;
  ReplySink* sink_ = nullptr;
  bool hides_trace_ = false;  // it was requested only to find the writer
  std::optional<prompt::GenerationEnd> end_;
  std::optional<FailureKind> failure_;
  std::string writer_;
};

/// Returns the node whose generation is the answer. A run's end has that generation's timings.
std::string writer_in(const moa::RunTrace& trace, const prompt::GenerationEnd& end) {
  std::string writer;
  const auto look_in = [&](const std::vector<moa::ProposalTrace>& generations) {
    for (const moa::ProposalTrace& it : generations) {
      if (moa::is_usable(it) && it.model == end.model && it.timings.ttft == end.timings.ttft &&
          it.timings.service_time == end.timings.service_time) {
        writer = it.node;
      }
    }
  };
  for (const moa::LayerTrace& layer : trace.layers) { look_in(layer.proposals); }
  look_in(trace.aggregations);
  return writer;
}

void ServiceTap::begin(ReplySink& sink) {
  sink_ = &sink;
  hides_trace_ = false;
  end_.reset();
  failure_.reset();
  writer_.clear();
}

RequestId ServiceTap::submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) {
  begin(sink);
  plan.background = background_;
  if (background_ && plan.trace == moa::TraceLevel::Off) {
    plan.trace = moa::TraceLevel::Final;
    hides_trace_ = true;
  }
  if (background_ && background_->members.size() == 1) { writer_ = background_->members.front(); }
  return service_->submit_prompt(std::move(chat), std::move(plan), *this);
}

RequestId ServiceTap::submit_plain(prompt::PlainGeneration plain, ReplySink& sink) {
  begin(sink);
  plain.is_background = background_.has_value();
  writer_ = service_->status().node;
  return service_->submit_plain(std::move(plain), *this);
}

void ServiceTap::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                        const moa::RunTrace* trace) {
  if (const auto* const failure = std::get_if<Failure>(&end)) {
    failure_ = failure->kind;
  } else {
    const prompt::GenerationEnd& done = end_.emplace(std::get<prompt::GenerationEnd>(end));
    std::string writer = trace != nullptr ? writer_in(*trace, done) : "";
    if (!writer.empty()) { writer_ = std::move(writer); }
  }
  sink_->on_end(end, hides_trace_ ? nullptr : trace);  // this may submit the next request
}

/// Returns the body of a request for an answer in one piece, now.
std::string for_whole_answer(std::string body) {
  if (!openai::RequestBody(body).root().is_object()) { return body; }  // its route refuses it
  return openai::MemberEdit()
      .remove("stream")
      .remove("stream_options")
      .remove("background")
      .apply(body);
}

bool is_conversation(openai::ApiFormat api_format) {
  return api_format == openai::ApiFormat::Chat || has_chat(api_format);
}

/// Returns the usage in a body of embeddings, which the engine's end does not repeat. It only
/// searches, because such a body may have millions of numbers.
prompt::Usage usage_of_embeddings(std::string_view body) {
  prompt::Usage usage;
  const std::size_t digits = body.find_first_of("0123456789", body.rfind("\"prompt_tokens\""));
  if (digits != std::string_view::npos) {
    usage.prompt_tokens = number_or(std::string_view(body).substr(digits), usage.prompt_tokens);
  }
  return usage;
}

class OpenAnswer final : public PendingAnswer {
 public:
  OpenAnswer(AnswerPlace place, AnswerOrder order, std::function<void(Answered)> done)
      : place_(std::move(place)),
        api_format_(relay_format(order.path).value_or(openai::ApiFormat::Chat)),
        is_line_(order.background.has_value()),
        on_events_(std::move(order.on_events)),
        done_(std::move(done)),
        tap_(place_.service, std::move(order.background)),
        outbox_(place_.executor, std::numeric_limits<std::size_t>::max(), [] {}) {
    outbox_.listen([this] { wake(); });
    if (!on_events_) { order.body = for_whole_answer(std::move(order.body)); }
    auto started = start(std::move(order));
    if (started) {
      active_ = *std::move(started);
    } else if (const ModelService* models = place_.service.models();
               started.error().status == 404 && models != nullptr && models->is_incomplete()) {
      // Stored work resumes before the node has met the member that has its model.
      outbox_.end(failure_response({FailureKind::EngineUnavailable, say("models_unknown_yet"), 1s},
                                   api_format_));
    } else {
      outbox_.end(started.error());
    }
  }

  ~OpenAnswer() override {
    self_.reset();
    if (active_.reply && !active_.run && !active_.reply->ended()) { tap_.abandon(active_.request); }
  }
  OpenAnswer(const OpenAnswer&) = delete;
  OpenAnswer& operator=(const OpenAnswer&) = delete;

  [[nodiscard]] const Response* refusal() const override {
    const std::optional<Response>& whole = outbox_.whole();
    return whole && whole->status != 200 ? &*whole : nullptr;
  }

  [[nodiscard]] const Reply* reply() const override { return active_.reply.get(); }

  void sign_of_life() override {
    if (active_.reply && active_.reply->streams()) { active_.reply->show_life(); }
  }

 private:
  Result<ActiveChat, Response> start(AnswerOrder order) {
    const openai::DetachOptions options{
        .api_format = api_format_,
        .names_plan = plan_test(api_format_, tap_.status(), place_.unknown_model),
        .body_bytes_max = place_.limits.body_bytes,
        .takes_pictures = tap_.status().any_member_sees()};
    if (place_.documents != nullptr && order.files.empty() && is_conversation(api_format_) &&
        openai::may_have_files(order.body, options)) {
      auto detached = openai::detach_files(std::move(order.body), options);
      if (!detached) { return error_response(detached.error(), api_format_); }
      order.body = std::move(detached->body);
      order.files = std::move(detached->files);
    }
    Request request;
    request.method = "POST";
    request.path = std::move(order.path);
    request.body = std::move(order.body);
    request.client = order.client;
    request.owner = order.owner;
    request.custody = order.custody.value_or(custody_of(request));
    if (order.is_erased_by_id) {
      request.custody.sources.add(prompt::source_of(is_line_ ? prompt::kOfBatches : order.id));
    }
    ChatPlace place{.service = &tap_,
                    .out = outbox_,
                    .limits = place_.limits,
                    .unknown_model = place_.unknown_model,
                    .id = std::move(order.id),
                    .now_s = unix_time_s(),
                    .documents = place_.documents,
                    .files = std::move(order.files),
                    .owner = std::move(order.owner)};
    return api_format_ == openai::ApiFormat::Chat
               ? start_chat(std::move(request), std::move(place))
               : start_relay(std::move(request), std::move(place));
  }

  /// The callbacks may destroy the reply, so they must not run inside it.
  void wake() {
    if (std::exchange(is_woken_, true)) { return; }
    asio::post(place_.executor, [weak = std::weak_ptr(self_)] {
      if (!weak.expired()) { pass_on(weak); }
    });
  }

  static void pass_on(const std::weak_ptr<OpenAnswer*>& weak) {
    OpenAnswer& self = **weak.lock();
    self.is_woken_ = false;
    std::string events;
    self.outbox_.take(events);
    const bool is_last = self.outbox_.ended();
    if (const auto on_events = self.on_events_; on_events && !events.empty()) { on_events(events); }
    if (weak.expired() || !is_last || !self.done_) { return; }
    const auto done = std::exchange(self.done_, nullptr);
    done(self.outcome());
  }

  Answered outcome() {
    Answered answered{.response =
                          std::exchange(outbox_.whole(), std::nullopt).value_or(Response{})};
    const Response& response = answered.response;
    if (response.status == 200 && !active_.reply) { return answered; }  // it needed no model
    if (response.status != 200 || !tap_.end()) {
      // Without a failure of the node's, the request was refused before or after its run.
      const unsigned status = response.status == 200 ? 400 : response.status;
      answered.failure =
          tap_.failure().value_or(openai::to_failure(status, response.body, "").kind);
      return answered;
    }
    answered.failure = active_.reply->failure();  // in a stream, after the node's success
    if (answered.failure) { return answered; }
    active_.afterwards();
    answered.member = tap_.writer();
    answered.model = tap_.end()->model;
    answered.usage = api_format_ == openai::ApiFormat::Whole ? usage_of_embeddings(response.body)
                                                             : tap_.end()->usage;
    if (api_format_ == openai::ApiFormat::Chat || api_format_ == openai::ApiFormat::Responses) {
      answered.text = openai::answer_text(response.body);
    }
    return answered;
  }

  AnswerPlace place_;
  openai::ApiFormat api_format_;
  bool is_line_;  // of a batch
  std::function<void(std::string_view)> on_events_;
  std::function<void(Answered)> done_;
  std::shared_ptr<OpenAnswer*> self_ = std::make_shared<OpenAnswer*>(this);
  bool is_woken_ = false;
  ServiceTap tap_;
  Outbox outbox_;
  ActiveChat active_;  // the last, because it uses the others until it is destroyed
};

}  // namespace

std::unique_ptr<PendingAnswer> start_answer(AnswerPlace place, AnswerOrder order,
                                            std::function<void(Answered)> done) {
  MURMUR_ASSERT(order.path.ends_with("/chat/completions") || relay_format(order.path));
  return std::make_unique<OpenAnswer>(std::move(place), std::move(order), std::move(done));
}

}  // namespace murmur::http
