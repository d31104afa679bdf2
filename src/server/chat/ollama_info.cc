#include "server/chat/ollama_info.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "base/hex.h"
#include "net/crypto/sha256.h"
#include "server/chat/info.h"
#include "server/chat/model_name.h"

namespace murmur::http {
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
  out.key("capabilities").raw(R"(["completion","tools"])").end_object();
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
