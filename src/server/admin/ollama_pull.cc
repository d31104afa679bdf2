#include "server/admin/ollama_pull.h"

#include <iterator>
#include <sstream>
#include <string>
#include <utility>

#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "platform/files.h"
#include "server/admin/operation.h"
#include "server/chat/info.h"
#include "server/chat/model_name.h"

namespace murmur::http {
namespace {

constexpr auto kPullFormat = openai::ApiFormat::OllamaChat;
constexpr const char* kPulledNamesFile = "/pulled-names";
constexpr std::size_t kPulledNamesBytesMax = 4096;  // beyond it, the oldest are dropped

std::string progress_line(const PullView& pull) {
  if (pull.whole == 0) { return "{\"status\":\"pulling manifest\"}\n"; }
  openai::JsonWriter out;
  out.begin_object().member("status", "pulling " + pull.model);
  out.member("digest", "sha256:" + digest_of(pull.model));
  return out.member("total", pull.whole).member("completed", pull.done).end_object().take() + '\n';
}

/// Returns the pull once it has ended, or as it was when the client hung up.
asio::awaitable<PullView> follow_pull(Connection& connection, bool streams) {
  const ServerContext& context = connection.context();
  PullView pull = *context.device->models().pull;
  bool is_connected = true;
  if (streams) { is_connected = co_await connection.begin("application/x-ndjson", ""); }
  while (is_connected && pull.running && !context.stopping) {
    is_connected = co_await connection.wait(Clock::now() + 200ms);
    pull = *context.device->models().pull;
    const std::string line = progress_line(pull);
    if (is_connected && streams) { is_connected = co_await connection.send(line); }
  }
  co_return pull;
}

/// Keeps a name for pulled_names(). If that fails, the model still answers to it.
void note_name(const std::string& name, const DeviceService& device) {
  std::string text = name + '\n';
  for (const std::string& older : pulled_names(device)) {
    const bool fits = text.size() + older.size() < kPulledNamesBytesMax;
    if (fits && !openai::is_same_model(older, name)) { text += older + '\n'; }
  }
  const std::string folder = device.pulls_folder();
  if (folder.empty() || !make_private_folders(folder)) { return; }
  (void)write_private_file(folder + kPulledNamesFile, text);
}

}  // namespace

std::vector<std::string> pulled_names(const DeviceService& device) {
  const auto text = read_file(device.pulls_folder() + kPulledNamesFile, kPulledNamesBytesMax);
  std::istringstream lines(text ? *text : "");
  return {std::istream_iterator<std::string>(lines), {}};
}

asio::awaitable<bool> answer_pull(Request request, Connection& connection) {
  ServerContext& context = connection.context();
  openai::JsonReader reader(request.body, {});
  const std::string name = openai::from_ollama_name(ollama_model_in(reader.root()));
  const bool streams = reader.root().child("stream").json() != "false";
  const NodeService::Status status = context.service.status();
  // Ollama's own examples send no type, which only a web page must.
  if (!request.is_from_browser) { request.content_type = "application/json"; }
  const auto refused = operation_refusal(request);
  // Some clients pull a model before each use.
  const bool is_there = is_listed(name, status);
  const bool is_known = is_there || context.device->can_pull(name);
  if (is_known && !refused) { note_name(name, *context.device); }
  if (is_there || !is_known || (refused && !context.unknown_model.empty())) {
    Response usual = ollama_info(request, status, context.unknown_model, context.started_s);
    co_return co_await connection.respond(std::move(usual));
  }
  if (refused) { co_return co_await connection.respond(error_response(*refused, kPullFormat)); }
  const std::optional<PullView> before = context.device->models().pull;
  const bool only_watches = before && before->running && before->model == name;
  const Result<void> begun = only_watches ? Result<void>() : context.device->pull_model(name);
  openai::ApiError error{.status = 409, .message = begun ? Sentence() : begun.error().message};
  if (!begun) { co_return co_await connection.respond(error_response(error, kPullFormat)); }
  const PullView pull = co_await follow_pull(connection, streams);
  if (pull.running) {
    if (!only_watches) { context.device->stop_pull(); }
    co_return false;
  }
  error = {.status = 502, .message = pull.was_stopped ? "the download was stopped" : pull.error};
  Response last = error.message.empty() ? Response{.body = R"({"status":"success"})"}
                                        : error_response(error, kPullFormat);
  last.body += '\n';
  if (!streams) { co_return co_await connection.respond(std::move(last)); }
  const bool is_sent = co_await connection.send(last.body);
  if (!is_sent) { co_return false; }
  co_return co_await connection.end();
}

}  // namespace murmur::http
