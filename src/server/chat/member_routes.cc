#include "server/chat/member_routes.h"

#include <algorithm>
#include <utility>

#include "api/chat/member_job.h"
#include "api/ollama/ollama.h"
#include "server/chat/engine_routes.h"

namespace murmur::http {
namespace {

class JobStream final : public Reply {
 public:
  JobStream(Outbox& out, bool is_whole) : Reply(out, std::nullopt), is_whole_(is_whole) {}

  [[nodiscard]] StreamForm stream_form() const override { return {"application/x-ndjson", "\n"}; }
  void on_progress(const moa::Progress& it) override { out_.append(openai::news_line(it)); }

 private:
  void add(const prompt::Delta& delta) override {
    prompt::Delta piece = delta;
    piece.truncated = truncated();
    held_ += openai::news_line(piece);
    // The outbox would take a line after a very long one for a sign of a slow reader.
    if (!is_whole_) { out_.append(std::exchange(held_, {})); }
  }
  void finish(const prompt::GenerationEnd& end, const moa::RunTrace* /*trace*/) override {
    out_.append(held_, openai::news_line(end), "");
    out_.end();
  }
  void fail(const Failure& failure) override {
    out_.append(openai::news_line(failure));
    out_.end();
  }

  bool is_whole_;
  std::string held_;
};

std::optional<openai::ApiFormat> format_for_member(std::string_view path) {
  if (path == "/v1/chat/completions") { return openai::ApiFormat::Chat; }
  if (path == openai::kLoadPath || is_about_text(path)) { return openai::ApiFormat::Whole; }
  const auto format = relay_format(path);
  return format && !openai::is_ollama(*format) ? format : std::nullopt;
}

}  // namespace

bool asks_for_offers(const Request& request) {
  return request.method == "GET" && request.path == openai::kOffersPath;
}

bool asks_for_job(const Request& request) {
  return request.method == "POST" && request.path == openai::kJobPath;
}

Result<ActiveChat, Response> start_member_job(const Request& request, const ChatPlace& place) {
  auto job = openai::read_job(request.body, format_for_member);
  if (!job) { return error_response(job.error()); }
  ModelService& models = *place.service->models();
  const ModelList offers = models.offers_to_members();
  const auto offer = std::ranges::find(offers, job->model, &wire::ModelOffer::name);
  if (offer == offers.end()) {
    return failure_response({FailureKind::EngineUnavailable, say("model_away", job->model)});
  }
  std::visit(
      [&](auto& work) {
        work.client = request.client;
        work.custody = request.custody;
      },
      job->work);
  auto* const plain = std::get_if<prompt::PlainGeneration>(&job->work);
  ActiveChat active;
  active.service = &models.service_for(*offer, ModelService::Reach::ForMember);
  active.reply = std::make_unique<JobStream>(
      place.out, plain != nullptr && plain->request->api_format == openai::ApiFormat::Whole);
  active.request = plain != nullptr ? active.service->submit_plain(std::move(*plain), *active.reply)
                                    : active.service->submit_proposal(
                                          std::get<wire::Propose>(job->work), *active.reply);
  return active;
}

}  // namespace murmur::http
