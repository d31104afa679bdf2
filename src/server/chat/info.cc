#include "server/chat/info.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <optional>
#include <string_view>

#include "answers/run/strategy.h"
#include "api/ollama/ollama.h"
#include "base/say.h"
#include "base/version/version.h"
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

std::optional<unsigned> hex_digit(char digit) {
  unsigned value = 0;
  const auto [end, ec] = std::from_chars(&digit, &digit + 1, value, 16);
  if (ec != std::errc()) { return std::nullopt; }
  return value;
}

/// Decodes RFC 3986 2.1; a % without a valid code stays as it is.
std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto high = i + 2 < text.size() && text[i] == '%' ? hex_digit(text[i + 1]) : std::nullopt;
    const auto low = high ? hex_digit(text[i + 2]) : std::nullopt;
    out += low ? static_cast<char>(*high * 16 + *low) : text[i];
    if (low) { i += 2; }
  }
  return out;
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

}  // namespace murmur::http
