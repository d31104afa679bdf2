#include "server/chat/info.h"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/join.hpp>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <cstdio>
#include <optional>
#include <string_view>

#include "answers/run/strategy.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/json/sentence_json.h"
#include "api/ollama/ollama.h"
#include "base/encoding.h"
#include "base/percent.h"
#include "base/say.h"
#include "base/version/version.h"
#include "net/crypto/sha256.h"
#include "server/admin/page.h"
#include "server/chat/model_name.h"
#include "server/http/server_context.h"

namespace murmur::http {
namespace {

namespace json = boost::json;

std::string_view condition(const NodeService::Status& status) {
  if (status.draining) { return "draining"; }
  if (status.engine_ready || status.loads_on_demand) { return "ok"; }
  if (!status.why_no_model.empty()) { return "no_model"; }
  return status.local_model.empty() ? "loading" : "engine_lost";
}

unsigned health_status(const NodeService::Status& status) {
  // A node that waits for a model is not ready, because scripts ask that model after a 200.
  const bool asks_others =
      condition(status) == "no_model" && status.local_model.empty() && !status.peers_up.empty();
  return condition(status) == "ok" || asks_others ? 200 : 503;
}

/// Returns whether this reason for having no model ends without anybody's doing.
bool ends_with_a_model(const Sentence& reason) {
  const CodedSentence* const coded = reason.coded();
  const std::string_view code = coded == nullptr ? "" : coded->wording->code;
  if (code == "about") { return ends_with_a_model(std::get<Sentence>(coded->values.front())); }
  return code == "still_pulling" || code == "arrange_measuring" || code == "other_model_loading" ||
         code == "split_loading";
}

/// Returns a model's abilities in Ollama's words.
std::vector<std::string> abilities_of(const wire::ModelOffer& model) {
  // A chat model embeds, too. But with "embedding" here, `ollama run` prints a vector.
  if (model.kind != "chat") { return {model.kind}; }
  std::vector<std::string> abilities{"completion"};
  if (model.takes_tools) { abilities.emplace_back("tools"); }
  if (model.fills_gaps) { abilities.emplace_back("insert"); }
  if (model.thinks) { abilities.emplace_back("thinking"); }
  if (model.sees) { abilities.emplace_back("vision"); }
  return abilities;
}

/// Describes any listed name. A plan has no size, and the abilities of all who may write for it.
wire::ModelOffer facts_of(const std::string& name, const NodeService::Status& status) {
  const wire::ModelOffer* const offer = offer_of(name, status);
  const bool is_plan = name != "local" && name != status.local_model;
  if (offer != nullptr && is_plan) { return *offer; }
  wire::ModelOffer facts = offer != nullptr ? *offer : wire::ModelOffer();
  const auto strategy = moa::strategy_from(name.substr(name.find(':') + 1));
  const bool peer_may_write =
      is_plan && (!strategy || strategy->chooses_members || !status.why_no_model.empty());
  if (!is_plan && status.parameters > 0) { facts.parameters = status.parameters; }
  facts.context_tokens = is_plan ? status.plan_context_tokens() : status.context_tokens;
  facts.takes_tools = !status.lacks_tools || (peer_may_write && status.peer_takes_tools);
  facts.thinks = status.thinks || (is_plan && status.peer_thinks);
  facts.sees = status.sees || (is_plan && status.peer_sees);
  facts.is_loaded = name == status.local_model && status.engine_ready;
  return facts;
}

/// Returns a model's object with the members of both OpenAI's and Anthropic's, and for a real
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
  const wire::ModelOffer facts = facts_of(name, status);
  if ((is_local || !facts.name.empty()) && facts.context_tokens > 0) {
    model["meta"] = json::object{{"n_ctx", facts.context_tokens}, {"n_params", facts.parameters}};
  }
  if (facts.name != name) { return model; }
  json::array devices;
  for (const wire::ModelOffer& it : *status.models) {
    if (it.name != name) { continue; }
    devices.push_back(json::object{{"name", it.member}, {"loaded", it.is_loaded}});
  }
  model["murmur"] = json::object{{"bytes", facts.bytes},
                                 {"capabilities", json::value_from(abilities_of(facts))},
                                 {"devices", std::move(devices)}};
  return model;
}

}  // namespace

openai::ApiError model_not_found(const NodeService::Status& status) {
  return {.status = 404,
          .message = say("no_such_model", boost::join(model_names(status), ", ")),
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
  for (const wire::ModelOffer& it : *status.models) {
    const bool is_first = offer_of(it.name, status) == &it;
    if (is_first && it.name != status.local_model) { names.push_back(it.name); }
  }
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
  if (std::ranges::count(model_names(status), name) == 0) {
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
      {"peers", json::object{{"up", json::value_from(status.peers_up)},
                             {"down", json::value_from(status.peers_down)}}}};
  if (condition(status) == "no_model") {
    openai::JsonWriter coded;
    openai::write_sentence(coded, status.why_no_model);
    body["why_no_model"] = status.why_no_model.text();
    body["why_no_model_coded"] = json::parse(coded.take());
    body["model_is_coming"] = ends_with_a_model(status.why_no_model);
  }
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
/// When a model leaves the memory. Clients expect a time, but a node keeps its own one.
constexpr std::int64_t kNeverS = 10'000'000'000;  // in the year 2286

/// Returns "494.0M" or "1.5B"; empty if the number is not known.
std::string size_in_words(std::uint64_t parameters) {
  if (parameters == 0) { return ""; }
  const bool is_large = parameters >= 1'000'000'000;
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), is_large ? "%.1fB" : "%.1fM",
                static_cast<double>(parameters) / (is_large ? 1e9 : 1e6));
  return text.data();
}

std::string family_of(const wire::ModelOffer& it) {
  return it.family.empty() ? "murmur" : it.family;
}

void write_details(JsonWriter& out, const wire::ModelOffer& model) {
  out.key("details").begin_object().member("parent_model", "").member("format", "gguf");
  out.member("family", family_of(model));
  out.key("families").begin_array().value(family_of(model)).end_array();
  out.member("parameter_size", size_in_words(model.parameters));
  if (model.context_tokens > 0) { out.member("context_length", model.context_tokens); }
  if (model.width > 0) { out.member("embedding_length", model.width); }
  out.member("quantization_level", model.quant).end_object();
}

std::string modified_at(const wire::ModelOffer& model, std::int64_t started_s) {
  const bool is_known = model.modified_s > 0 && model.modified_s < kNeverS;
  return openai::ollama_time(is_known ? static_cast<std::int64_t>(model.modified_s) : started_s);
}

/// Returns the answer of /api/tags or, with `only_loaded`, that of /api/ps.
std::string list_json(const NodeService::Status& status, std::int64_t started_s, bool only_loaded,
                      const std::vector<std::string>& pulled) {
  std::vector<std::string> names = model_names(status);
  for (const std::string& name : pulled) {
    const std::string listed = listed_name(name, openai::ApiFormat::OllamaChat, status);
    if (!openai::is_same_model(listed, name)) { names.push_back(name); }
  }
  JsonWriter out;
  out.begin_object().key("models").begin_array();
  for (const std::string& name : names) {
    const std::string listed = listed_name(name, openai::ApiFormat::OllamaChat, status);
    const wire::ModelOffer model = facts_of(listed, status);
    if (only_loaded && !model.is_loaded) { continue; }
    const std::string tagged = openai::to_ollama_name(name);
    out.begin_object().member("name", tagged).member("model", tagged);
    out.member("size", only_loaded ? model.memory_bytes : model.bytes);
    out.member("digest", digest_of(listed));
    write_details(out, model);
    if (only_loaded) {
      const auto end = model.expires_in ? unix_time_s() + (*model.expires_in / 1s) : kNeverS;
      out.member("expires_at", openai::ollama_time(end));
      const std::uint64_t on_gpu = model.gpu_bytes > 0 ? model.gpu_bytes : model.memory_bytes;
      out.member("size_vram", model.on_gpu ? on_gpu : 0);
      out.member("context_length", model.context_tokens);
    } else {
      out.member("modified_at", modified_at(model, started_s));
      out.key("capabilities").raw(json::serialize(json::value_from(abilities_of(model))));
    }
    out.end_object();
  }
  return out.end_array().end_object().take();
}

std::string show_json(const wire::ModelOffer& model, std::int64_t started_s) {
  JsonWriter out;
  // Some clients learn the context and the abilities only from these two texts.
  const std::string context = "num_ctx " + std::to_string(model.context_tokens);
  const std::string tools = model.takes_tools ? "{{ .Tools }}" : "";
  out.begin_object().member("modelfile", "");
  out.member("parameters", model.context_tokens > 0 ? context : "");
  out.member("template", model.fills_gaps ? tools + "{{ .Prompt }}{{ .Suffix }}" : "");
  out.member("modified_at", modified_at(model, started_s));
  write_details(out, model);
  const std::string family = family_of(model);
  out.key("model_info").begin_object().member("general.architecture", family);
  if (model.parameters > 0) { out.member("general.parameter_count", model.parameters); }
  if (model.width > 0) { out.member(family + ".embedding_length", model.width); }
  if (model.context_tokens > 0) {
    out.member("murmur.context_length", model.context_tokens);
    if (family != "murmur") { out.member(family + ".context_length", model.context_tokens); }
  }
  out.end_object().key("capabilities").raw(json::serialize(json::value_from(abilities_of(model))));
  return out.end_object().take();
}

}  // namespace

std::string digest_of(const std::string& name) {
  crypto::Sha256 hash;
  hash.add(name);
  return to_hex(hash.finish());
}

std::string ollama_model_in(const openai::Field& body) {
  // Ollama's own client sends an empty `model` beside the older `name`.
  const openai::Field model = body[body["model"].text().value_or("").empty() ? "name" : "model"];
  return std::string(model.text().value_or(""));
}

Response ollama_info(const Request& request, const NodeService::Status& status,
                     const std::string& unknown_model, std::int64_t started_s,
                     const std::vector<std::string>& pulled) {
  if (request.path == "/api/version") {
    return {.body = R"({"version":")" + std::string(kOllamaVersion) + "\"}"};
  }
  if (request.path == "/api/tags") { return {.body = list_json(status, started_s, false, pulled)}; }
  if (request.path == "/api/ps") { return {.body = list_json(status, started_s, true, {})}; }

  openai::JsonReader reader(request.body, {});
  const std::string name =
      listed_name(ollama_model_in(reader.root()), openai::ApiFormat::OllamaChat, status);
  if (const auto& problem = reader.problem()) {
    return error_response({.message = problem->message, .param = problem->path, .code = {}},
                          openai::ApiFormat::OllamaChat);
  }
  if (std::ranges::count(model_names(status), name) == 0 && unknown_model.empty()) {
    openai::ApiError error = model_not_found(status);
    if (request.path == "/api/pull") { error.message = say("cannot_pull", error.message); }
    return error_response(error, openai::ApiFormat::OllamaChat);
  }
  if (request.path == "/api/pull") { return {.body = "{\"status\":\"success\"}\n"}; }
  return {.body = show_json(facts_of(name, status), started_s)};
}

}  // namespace murmur::http
