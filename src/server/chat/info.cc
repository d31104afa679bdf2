#include "server/chat/info.h"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <optional>
#include <string_view>

#include "answers/run/strategy.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "base/encoding.h"
#include "base/percent.h"
#include "base/say.h"
#include "base/version/version.h"
#include "net/crypto/sha256.h"
#include "server/admin/page.h"
#include "server/chat/model_name.h"

namespace murmur::http {
namespace {

namespace json = boost::json;

std::string_view condition(const NodeService::Status& status) {
  if (status.draining) { return "draining"; }
  if (status.engine_ready) { return "ok"; }
  if (!status.why_no_model.empty()) { return "no_model"; }
  return status.local_model.empty() ? "loading" : "engine_lost";
}

unsigned health_status(const NodeService::Status& status) {
  // A node that waits for a model is not ready, because scripts ask that model after a 200.
  const bool asks_others =
      condition(status) == "no_model" && status.local_model.empty() && !status.peers_up.empty();
  return condition(status) == "ok" || asks_others ? 200 : 503;
}

json::array to_array(const std::vector<std::string>& names) {
  json::array array;
  for (const std::string& name : names) { array.emplace_back(name); }
  return array;
}

/// Returns a model's object with the members of both OpenAI's and Anthropic's, and for the local
/// model with what is known of it, in llama-server's form.
json::object model_object(const std::string& name, const NodeService::Status& status,
                          std::int64_t created_s) {
  json::object model{
      {"id", name}, {"object", "model"}, {"created", created_s}, {"owned_by", "murmur"}};
  model["type"] = "model";
  model["display_name"] = name;
  model["created_at"] = openai::ollama_time(created_s);
  model["lifecycle"] = "active";
  const bool is_local = name == "local" || name == status.local_model;
  if (is_local && status.context_tokens > 0) {
    model["meta"] = json::object{{"n_ctx", status.context_tokens}, {"n_params", status.parameters}};
  }
  return model;
}

}  // namespace

openai::ApiError model_not_found(const NodeService::Status& status) {
  std::string names;
  for (const std::string& name : model_names(status)) {
    names += (names.empty() ? "" : ", ") + name;
  }
  return {.status = 404,
          .message = say("no_such_model", names),
          .param = "model",
          .code = "model_not_found"};
}

std::vector<std::string> model_names(const NodeService::Status& status) {
  std::vector<std::string> names{"murmur"};
  for (const moa::Strategy* strategy : moa::kStrategies) {
    names.push_back("murmur:" + std::string(strategy->name));
  }
  names.emplace_back("local");
  if (!status.local_model.empty()) { names.push_back(status.local_model); }
  return names;
}

Response front_page(const NodeService::Status& status, std::string_view address) {
  std::string text = "This is " + status.node + ", a node of Murmur.\n\n";
  text.append("Base URL for OpenAI's clients:    ").append(address).append("/v1\n");
  text.append("Base URL for Anthropic's clients: ").append(address).append("\n");
  text.append("Base URL for Ollama's clients:    ").append(address).append("\n");
  text += "Models:";
  for (const std::string& name : model_names(status)) { text += ' ' + name; }
  text.append("\n\nStatus of the node: ").append(address).append("/health\n");
  if (page_files().empty()) {
    text +=
        "\nThis build has no page for browsers. To get one, install Node.js and npm, then build "
        "Murmur again.\n";
  }
  return {.body = std::move(text), .content_type = "text/plain; charset=utf-8"};
}

Response models_response(const NodeService::Status& status, std::int64_t created_s) {
  json::array data;
  const std::vector<std::string> names = model_names(status);
  for (const std::string& name : names) { data.push_back(model_object(name, status, created_s)); }
  const json::object list{{"object", "list"},
                          {"data", std::move(data)},
                          {"has_more", false},
                          {"first_id", names.front()},
                          {"last_id", names.back()}};
  return {.body = json::serialize(list)};
}

Response model_response(const NodeService::Status& status, std::int64_t created_s,
                        std::string_view path) {
  const std::string name = listed_name(percent_decoded(path.substr(kModelPrefix.size())),
                                       openai::ApiFormat::Chat, status);
  const std::vector<std::string> names = model_names(status);
  if (std::find(names.begin(), names.end(), name) == names.end()) {
    return error_response(model_not_found(status));
  }
  return {.body = json::serialize(model_object(name, status, created_s))};
}

Response health_response(const NodeService::Status& status) {
  json::object body{
      {"status", condition(status)},
      {"node", status.node},
      {"version", std::string(build_version())},
      {"model", status.local_model},
      {"slots", status.slots},
      {"context_tokens", status.context_tokens},
      {"queue", json::object{{"waiting", status.queue_waiting}, {"running", status.queue_running}}},
      {"peers",
       json::object{{"up", to_array(status.peers_up)}, {"down", to_array(status.peers_down)}}}};
  if (condition(status) == "no_model") { body["why_no_model"] = status.why_no_model.text(); }
  return {.status = health_status(status), .body = json::serialize(body)};
}

Response short_health_response(const NodeService::Status& status) {
  return {.status = health_status(status),
          .body = json::serialize(json::object{{"status", condition(status)}})};
}

namespace {

using openai::JsonWriter;

/// The first version of Ollama with /v1/responses and /v1/messages. Clients such as Codex compare
/// it with the oldest one that they need.
constexpr std::string_view kOllamaVersion = "0.14.0";
/// When a model leaves the memory. Clients expect a time, but a node keeps its model.
constexpr std::int64_t kNeverS = 10'000'000'000;  // in the year 2286

bool is_own_model(const std::string& name, const NodeService::Status& status) {
  return name == "local" || name == status.local_model;
}

/// Returns "494.0M" or "1.5B"; empty if the number is not known.
std::string size_in_words(std::uint64_t parameters) {
  if (parameters == 0) { return ""; }
  const bool is_large = parameters >= 1'000'000'000;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), is_large ? "%.1fB" : "%.1fM",
                static_cast<double>(parameters) / (is_large ? 1e9 : 1e6));
  return text.data();
}

void write_details(JsonWriter& out, const std::string& name, const NodeService::Status& status) {
  out.key("details").begin_object().member("parent_model", "").member("format", "gguf");
  out.member("family", "murmur").key("families").raw(R"(["murmur"])");
  out.member("parameter_size",
             is_own_model(name, status) ? size_in_words(status.parameters) : std::string());
  out.member("quantization_level", "").end_object();
}

/// Clients tell models apart by this hash. Ollama's is that of the model's files.
std::string digest_of(const std::string& name) {
  crypto::Sha256 hash;
  hash.add(name);
  return to_hex(hash.finish());
}

/// Writes the members that a model has in both lists.
void write_listed(JsonWriter& out, const std::string& name, const NodeService::Status& status) {
  out.member("name", openai::to_ollama_name(name)).member("model", openai::to_ollama_name(name));
  out.member("size", std::uint64_t{0}).member("digest", digest_of(name));
  write_details(out, name, status);
}

std::string tags_json(const NodeService::Status& status, std::int64_t started_s) {
  JsonWriter out;
  out.begin_object().key("models").begin_array();
  for (const std::string& name : model_names(status)) {
    out.begin_object().member("modified_at", openai::ollama_time(started_s));
    write_listed(out, name, status);
    out.end_object();
  }
  out.end_array().end_object();
  return out.take();
}

std::string ps_json(const NodeService::Status& status) {
  JsonWriter out;
  out.begin_object().key("models").begin_array();
  if (status.engine_ready && !status.local_model.empty()) {
    out.begin_object().member("expires_at", openai::ollama_time(kNeverS));
    write_listed(out, status.local_model, status);
    out.member("size_vram", std::uint64_t{0}).member("context_length", status.context_tokens);
    out.end_object();
  }
  out.end_array().end_object();
  return out.take();
}

std::string show_json(const std::string& name, const NodeService::Status& status,
                      std::int64_t started_s) {
  JsonWriter out;
  out.begin_object().member("modelfile", "").member("parameters", "").member("template", "");
  out.member("modified_at", openai::ollama_time(started_s));
  write_details(out, name, status);
  out.key("model_info").begin_object().member("general.architecture", "murmur");
  if (is_own_model(name, status) && status.parameters > 0) {
    out.member("general.parameter_count", status.parameters);
  }
  // With a plan, too, this node's model reads the question and writes the answer.
  if (status.context_tokens > 0) { out.member("murmur.context_length", status.context_tokens); }
  out.end_object();
  // The local model embeds, too. But with "embedding" here, `ollama run` prints a vector.
  out.key("capabilities").begin_array().value("completion");
  const bool is_plan = !is_own_model(name, status);
  const auto strategy = moa::strategy_from(name.substr(name.find(':') + 1));
  const bool peer_may_write =
      is_plan && (!strategy || strategy->chooses_members || !status.why_no_model.empty());
  if (!status.lacks_tools || (peer_may_write && status.peer_takes_tools)) { out.value("tools"); }
  if (status.thinks || (is_plan && status.peer_thinks)) { out.value("thinking"); }
  if (status.sees || (is_plan && status.peer_sees)) { out.value("vision"); }
  out.end_array().end_object();
  return out.take();
}

}  // namespace

Response ollama_info(const Request& request, const NodeService::Status& status,
                     const std::string& unknown_model, std::int64_t started_s) {
  if (request.path == "/api/version") {
    return {.body = R"({"version":")" + std::string(kOllamaVersion) + "\"}"};
  }
  if (request.path == "/api/tags") { return {.body = tags_json(status, started_s)}; }
  if (request.path == "/api/ps") { return {.body = ps_json(status)}; }

  openai::JsonReader reader(request.body, {});
  const openai::Field body = reader.root();
  // Ollama's own client sends an empty `model` beside the older `name`.
  const openai::Field model = body[body["model"].text().value_or("").empty() ? "name" : "model"];
  const std::string name =
      listed_name(std::string(model.text().value_or("")), openai::ApiFormat::OllamaChat, status);
  if (const auto& problem = reader.problem()) {
    return error_response({.message = problem->message, .param = problem->path, .code = {}},
                          openai::ApiFormat::OllamaChat);
  }
  const std::vector<std::string> names = model_names(status);
  if (std::find(names.begin(), names.end(), name) == names.end() && unknown_model.empty()) {
    return error_response(model_not_found(status), openai::ApiFormat::OllamaChat);
  }
  // Some clients pull a model before each use. Only `murmur pull` gets new ones.
  if (request.path == "/api/pull") { return {.body = "{\"status\":\"success\"}\n"}; }
  return {.body = show_json(name, status, started_s)};
}

}  // namespace murmur::http
