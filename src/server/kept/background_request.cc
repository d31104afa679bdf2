#include "server/kept/background_request.h"

#include <algorithm>
#include <utility>

#include "api/chat/chat_request.h"
#include "api/json/json_writer.h"
#include "base/result.h"
#include "batches/jobs/stored_files.h"
#include "server/chat/chat.h"
#include "server/chat/engine_routes.h"
#include "server/kept/response_log.h"

namespace murmur::http {
namespace {

/// How long a response with `store: false` is kept for its client to fetch it, as at OpenAI.
constexpr std::int64_t kUnstoredSeconds = 600;

/// Describes the node as it is, but answers every request at once with nothing.
class Rehearsal final : public NodeService {
 public:
  explicit Rehearsal(NodeService& node) : node_(&node) {}

  RequestId submit_prompt(prompt::ChatGeneration /*chat*/, moa::Plan /*plan*/,
                          ReplySink& sink) override {
    return answer(sink);
  }
  RequestId submit_plain(prompt::PlainGeneration /*plain*/, ReplySink& sink) override {
    return answer(sink);
  }
  RequestId submit_proposal(wire::Propose /*propose*/, ReplySink& sink) override {
    return answer(sink);
  }
  void abandon(RequestId /*request*/) override {}
  void judge(RunId /*run*/, std::optional<bool> /*is_right*/,
             std::function<void(std::optional<Failure>)> done) override {
    done(Failure{});
  }
  void query(std::string /*path*/, std::shared_ptr<const std::string> /*body*/,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override {
    done(Failure{});
  }
  ModelService* models() override { return node_->models(); }
  NodeService& for_model(const wire::ModelOffer& model, ModelService::Reach reach) override {
    node_ = &node_->for_model(model, reach);
    return *this;
  }
  [[nodiscard]] Status status() const override { return node_->status(); }
  [[nodiscard]] std::string metrics() const override { return node_->metrics(); }
  [[nodiscard]] wire::Load load() const override { return node_->load(); }
  [[nodiscard]] moa::Plan default_plan() const override { return node_->default_plan(); }

 private:
  static RequestId answer(ReplySink& sink) {
    sink.on_end(prompt::GenerationEnd{});
    return {};
  }

  NodeService* node_;
};

/// Returns the error that the request would get at once, or else a response without output.
Response rehearse(Request request, bool has_files, const std::string& id,
                  const ServerContext& context, const asio::any_io_executor& executor) {
  Rehearsal node(context.service);
  Outbox out(executor, 0, [] {});
  const auto started = start_relay(std::move(request),
                                   {.service = &node,
                                    .out = out,
                                    .limits = context.limits,
                                    .unknown_model = context.unknown_model,
                                    .id = id,
                                    .now_s = unix_time_s(),
                                    .files = std::vector<openai::AttachedFile>(has_files ? 1 : 0)});
  if (!started) { return started.error(); }
  std::optional<Response>& whole = out.whole();
  MURMUR_ASSERT(whole.has_value());
  return *std::move(whole);
}

/// Returns the position after the string that starts at `at`, or the size if it has no end.
std::size_t after_json_string(std::string_view json, std::size_t at) {
  for (at = json.find('"', at + 1); at != json.npos; at = json.find('"', at + 1)) {
    const std::size_t backslashes = at - 1 - json.find_last_not_of('\\', at - 1);
    if (backslashes % 2 == 0) { return at + 1; }
  }
  return json.size();
}

}  // namespace

bool is_background(const Request& request) {
  constexpr std::string_view kName = R"("background")";
  const std::string_view json = request.body;
  if (request.method != "POST" || relay_format(request.path) != openai::ApiFormat::Responses ||
      json.find(kName) == json.npos) {
    return false;
  }
  const auto after_space = [&](std::size_t at) {
    return json.substr(std::min(json.find_first_not_of(" \t\r\n", at), json.size()));
  };
  bool is_true = false;  // of two members with that name, the last one counts
  std::ptrdiff_t depth = 0;
  for (std::size_t at = 0; at < json.size();) {
    if (json[at] != '"') {
      depth += (json[at] == '{' ? 1 : 0) - (json[at] == '}' ? 1 : 0);
      ++at;
      continue;
    }
    const bool is_name = depth == 1 && json.substr(at).starts_with(kName);
    at = after_json_string(json, at);
    if (const std::string_view rest = after_space(at); is_name && rest.starts_with(':')) {
      is_true = after_space(json.size() - rest.size() + 1).starts_with("true");
    }
  }
  return is_true;
}

bool wants_stream(std::string_view body) {
  return openai::RequestBody(body).root()["stream"].boolean().value_or(false);
}

Result<BackgroundRequest, Response> read_background(const Request& request,
                                                    std::vector<openai::AttachedFile> files,
                                                    std::string id, ServerContext& context,
                                                    const asio::any_io_executor& executor) {
  openai::RequestBody body(request.body);
  const auto asked = body.head(openai::ApiFormat::Responses);
  if (!asked) { return error_response(asked.error()); }
  const auto with_stream = [&](std::string_view truth) {
    return openai::MemberEdit().remove("background").set("stream", truth).apply(request.body);
  };
  Request whole;
  whole.path = request.path;
  whole.body = with_stream("false");
  Response empty = rehearse(std::move(whole), !files.empty(), id, context, executor);
  if (empty.status != 200) { return empty; }

  const bool is_stored = body.root()["store"].boolean().value_or(true);
  BackgroundRequest read{
      .record = {.id = std::move(id),
                 .owner = request.owner,
                 .object = queued_object(empty.body),
                 .keep_seconds = is_stored ? jobs::kKeepSeconds : kUnstoredSeconds,
                 .request_bytes = std::ssize(request.body)},
      .request = {.body = with_stream("true")},
      .custody = request.custody};
  // With a seed, an attempt after a crash can repeat the text that a stream has shown.
  if (asked->stream && !body.root()["seed"].exists()) {
    read.request.seed = 1 + static_cast<std::int64_t>(context.ids.next() >> 34U);
  }
  for (openai::AttachedFile& file : files) {
    read.record.request_bytes += std::ssize(file.bytes);
    read.request.files.push_back({.name = std::move(file.name),
                                  .media_type = std::move(file.media_type),
                                  .id = std::move(file.id),
                                  .param = std::move(file.param),
                                  .note = file.note.text(),
                                  .is_old = file.is_old,
                                  .bytes = std::move(file.bytes),
                                  .answers_before = file.answers_before});
  }
  return read;
}

std::vector<openai::AttachedFile> attached_files(std::vector<jobs::RequestFile> stored) {
  std::vector<openai::AttachedFile> files;
  files.reserve(stored.size());
  for (jobs::RequestFile& file : stored) {
    files.push_back({.name = std::move(file.name),
                     .media_type = std::move(file.media_type),
                     .bytes = std::move(file.bytes),
                     .id = std::move(file.id),
                     .param = std::move(file.param),
                     .is_old = file.is_old,
                     .note = std::move(file.note),
                     .answers_before = file.answers_before});
  }
  return files;
}

}  // namespace murmur::http
