#include "server/jobs/answer.h"

#include <boost/asio/post.hpp>
#include <charconv>
#include <limits>
#include <utility>
#include <variant>

#include "api/batches/result_line.h"
#include "api/chat/chat_request.h"
#include "api/documents/detach.h"
#include "api/json/member_edit.h"
#include "base/assert.h"
#include "server/chat/chat.h"
#include "server/chat/engine_routes.h"
#include "server/http/server_context.h"
#include "server/jobs/service_tap.h"

namespace murmur::http {
namespace {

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
    std::from_chars(body.data() + digits, body.data() + body.size(), usage.prompt_tokens);
  }
  return usage;
}

class OpenAnswer final : public PendingAnswer {
 public:
  OpenAnswer(AnswerPlace place, AnswerOrder order, std::function<void(Answered)> done)
      : place_(std::move(place)),
        api_format_(relay_format(order.path).value_or(openai::ApiFormat::Chat)),
        on_events_(std::move(order.on_events)),
        done_(std::move(done)),
        tap_(place_.service, std::move(order.background)),
        outbox_(place_.executor, std::numeric_limits<std::size_t>::max(), [] {}) {
    outbox_.listen([this] { wake(); });
    if (!on_events_) { order.body = for_whole_answer(std::move(order.body)); }
    auto started = start(std::move(order));
    if (started) {
      active_ = *std::move(started);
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
    if (!active_.reply || !active_.reply->streams()) { return; }
    outbox_.append(active_.reply->stream_form().sign_of_life);
  }

 private:
  Result<ActiveChat, Response> start(AnswerOrder order) {
    const openai::DetachOptions options{
        .api_format = api_format_,
        .names_plan = plan_test(api_format_, tap_.status(), place_.unknown_model),
        .body_bytes_max = place_.limits.body_bytes};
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
    ChatPlace place{.service = tap_,
                    .out = outbox_,
                    .limits = place_.limits,
                    .unknown_model = place_.unknown_model,
                    .id = std::move(order.id),
                    .now_s = unix_time_s(),
                    .documents = place_.documents,
                    .files = std::move(order.files)};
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
