#include "server/chat/engine_routes.h"

#include <algorithm>
#include <array>
#include <string>

namespace murmur::http {
namespace {

using openai::ApiFormat;

struct RelayRoute {
  std::string_view path;
  ApiFormat api_format;
};
constexpr std::array kRelayed{
    RelayRoute{"/v1/completions", ApiFormat::Text},
    RelayRoute{"/completion", ApiFormat::Native},
    RelayRoute{"/completions", ApiFormat::Native},
    RelayRoute{"/infill", ApiFormat::Native},
    RelayRoute{"/v1/responses", ApiFormat::Responses},
    RelayRoute{"/responses", ApiFormat::Responses},
    RelayRoute{"/v1/messages", ApiFormat::Messages},
    RelayRoute{"/v1/embeddings", ApiFormat::Whole},
    RelayRoute{"/embeddings", ApiFormat::Whole},
    RelayRoute{"/embedding", ApiFormat::Whole},
    RelayRoute{"/api/chat", ApiFormat::OllamaChat},
    RelayRoute{"/api/generate", ApiFormat::OllamaPrompt},
    RelayRoute{"/api/embed", ApiFormat::OllamaEmbeddings},
    RelayRoute{"/api/embeddings", ApiFormat::OllamaEmbeddings},
    RelayRoute{"/v1/rerank", ApiFormat::Whole},
    RelayRoute{"/v1/reranking", ApiFormat::Whole},
    RelayRoute{"/rerank", ApiFormat::Whole},
    RelayRoute{"/reranking", ApiFormat::Whole},
};

constexpr std::array kQueries{
    QueryRoute{"/tokenize", "POST"},
    QueryRoute{"/detokenize", "POST"},
    QueryRoute{"/apply-template", "POST"},
    QueryRoute{"/v1/messages/count_tokens", "POST"},
    QueryRoute{"/v1/chat/completions/input_tokens", "POST"},
    QueryRoute{"/chat/completions/input_tokens", "POST"},
    QueryRoute{"/v1/responses/input_tokens", "POST"},
    QueryRoute{"/responses/input_tokens", "POST"},
    QueryRoute{"/v1/chat/completions/control", "POST"},
    QueryRoute{"/props", "GET, HEAD"},
    QueryRoute{"/slots", "GET, HEAD"},
    QueryRoute{"/lora-adapters", "GET, HEAD"},
};

struct Refused {
  std::string_view method;  ///< empty: all
  std::string_view path;
  bool and_below;  ///< and every path that begins with it
  std::string_view why;
};
constexpr std::string_view kOneModel =
    "a node loads a model when a request names it; choose its own under Models on its page";
constexpr std::string_view kWebPage =
    "it is part of llama-server's web page, which a node does not have";
constexpr std::string_view kAudio = "a node does not transcribe or speak";
constexpr std::string_view kResumed =
    "for an answer that can be resumed, send \"background\": true to /v1/responses";
constexpr std::array kRefused{
    Refused{"POST", "/props", false,
            "only the node's owner can change the engine's settings, when starting the node"},
    Refused{"POST", "/slots/", true,
            "the node's queue manages the slots, and other clients wait for its jobs"},
    Refused{"POST", "/lora-adapters", false,
            "it would change the model for every user of this node; give adapters when starting "
            "the node, or `lora` in a request"},
    Refused{"", "/models/", true, kOneModel},
    Refused{"POST", "/models", false, kOneModel},
    Refused{"", "/v1/audio/", true, kAudio},
    Refused{"", "/audio/", true, kAudio},
    Refused{"", "/v1/stream", true, kResumed},
    Refused{"", "/cors-proxy", false, kWebPage},
    Refused{"", "/tools", false, kWebPage},
};

template <class Table>
auto find(const Table& table, std::string_view path) {
  const auto* const found = std::ranges::find(table, path, &Table::value_type::path);
  return found == table.end() ? nullptr : found;
}

}  // namespace

std::optional<ApiFormat> relay_format(std::string_view path) {
  const RelayRoute* const route = find(kRelayed, path);
  if (route == nullptr) { return std::nullopt; }
  return route->api_format;
}

const QueryRoute* query_route(std::string_view path) { return find(kQueries, path); }

bool is_about_text(std::string_view path) {
  const QueryRoute* const route = query_route(path);
  return route != nullptr && route->allow == "POST" && !path.ends_with("/control");
}

std::optional<openai::ApiError> refused_route(std::string_view method, std::string_view path) {
  const auto* const found =
      std::find_if(kRefused.begin(), kRefused.end(), [&](const Refused& route) {
        const bool here = route.and_below ? path.starts_with(route.path) : path == route.path;
        return here && (route.method.empty() || route.method == method);
      });
  if (found == kRefused.end()) { return std::nullopt; }
  std::string name(found->path);
  if (found->and_below) { name += "..."; }
  return openai::ApiError{
      .status = 403,
      .message = "llama-server's " + name + " is not offered by a node: " + std::string(found->why),
      .type = "permission_error",
      .code = "not_offered"};
}

ApiFormat error_format(std::string_view path) {
  if (path.starts_with("/api/")) { return ApiFormat::OllamaChat; }
  return path.starts_with("/v1/messages") ? ApiFormat::Messages : ApiFormat::Chat;
}

}  // namespace murmur::http
