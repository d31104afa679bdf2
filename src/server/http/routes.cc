#include "server/http/routes.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "base/percent.h"
#include "base/text.h"
#include "server/admin/page.h"
#include "server/attachments/file_loader.h"
#include "server/chat/engine_routes.h"
#include "server/chat/info.h"
#include "server/chat/verdict.h"

namespace murmur::http {

std::string path_of(std::string_view target) {
  if (const auto scheme = target.find("://"); scheme != target.npos && target.front() != '/') {
    const auto slash = target.find('/', scheme + 3);
    target = slash == target.npos ? "/" : target.substr(slash);
  }
  return std::string(target.substr(0, target.find_first_of("?#")));
}

// Boost.URL refuses a query with raw UTF-8 or a stray "%", which curl sends as it was typed.
std::string query_value(std::string_view query, std::string_view name) {
  const std::string key = '&' + std::string(name) + '=';
  const std::size_t at = ('&' + std::string(query)).find(key);
  if (at == std::string::npos) { return {}; }
  const std::string_view rest = query.substr(at + key.size() - 1);
  std::string text(rest.substr(0, rest.find('&')));
  std::ranges::replace(text, '+', ' ');
  return percent_decoded(text);
}

namespace {

struct Route {
  std::string_view path;
  Endpoint endpoint;
  std::string_view allow;
};
constexpr std::string_view kVersion = "/v1";
constexpr std::array kRoutes{
    Route{"/", Endpoint::Front, "GET, HEAD"},
    Route{"/v1", Endpoint::Front, "GET, HEAD"},
    Route{"/v1/chat/completions", Endpoint::Chat, "POST"},
    Route{"/chat/completions", Endpoint::Chat, "POST"},
    Route{"/v1/models", Endpoint::Models, "GET, HEAD"},
    Route{"/models", Endpoint::Models, "GET, HEAD"},
    Route{"/health", Endpoint::Health, "GET, HEAD"},
    Route{"/v1/health", Endpoint::Health, "GET, HEAD"},
    Route{"/metrics", Endpoint::Metrics, "GET, HEAD"},
    Route{"/api/version", Endpoint::Ollama, "GET, HEAD"},
    Route{"/api/tags", Endpoint::Ollama, "GET, HEAD"},
    Route{"/api/ps", Endpoint::Ollama, "GET, HEAD"},
    Route{"/api/show", Endpoint::Ollama, "POST"},
    Route{"/api/pull", Endpoint::Ollama, "POST"},
    Route{kUploadPath, Endpoint::Upload, "DELETE, POST"},
    Route{kVerdictPath, Endpoint::Verdict, "POST"},
    Route{"/murmur/peers", Endpoint::Peers, "GET, HEAD"},
    Route{"/murmur/events", Endpoint::Events, "GET, HEAD"},
    Route{"/murmur/models", Endpoint::DeviceModels, "GET, HEAD"},
};

struct OperationRoute {
  std::string_view path;
  Operation operation;
  std::string_view allow;
};
constexpr std::array kOperations{
    OperationRoute{"/murmur/keys", Operation::Keys, "GET, HEAD"},
    OperationRoute{"/murmur/keys/rotate", Operation::RotateKey, "POST"},
    OperationRoute{"/murmur/admit", Operation::Admit, "POST"},
    OperationRoute{"/murmur/remove", Operation::Remove, "POST"},
    OperationRoute{"/murmur/rename", Operation::Rename, "POST"},
    OperationRoute{"/murmur/leave", Operation::Leave, "POST"},
    OperationRoute{"/murmur/models/pull", Operation::PullModel, "POST"},
    OperationRoute{"/murmur/models/stop", Operation::StopPull, "POST"},
    OperationRoute{"/murmur/models/use", Operation::UseModel, "POST"},
    OperationRoute{"/murmur/models/remove", Operation::RemoveModel, "POST"},
    OperationRoute{"/murmur/arrangements", Operation::Arrange, "GET, HEAD, POST"},
    OperationRoute{"/murmur/lend", Operation::Lend, "POST"},
    OperationRoute{"/murmur/context", Operation::Context, "POST"},
    OperationRoute{"/murmur/chats", Operation::Chats, "GET, HEAD, POST"},
    OperationRoute{"/murmur/setup", Operation::Setup, "GET, HEAD, POST"},
    OperationRoute{"/murmur/phone", Operation::OpenToPhones, "GET, HEAD, POST"},
    OperationRoute{"/murmur/phone/renew", Operation::RenewPhoneLink, "POST"},
    OperationRoute{"/murmur/phone/close", Operation::CloseToPhones, "POST"},
};

Response no_such_path(std::string_view path) {
  constexpr std::size_t kShownBytes = 200;
  const std::string_view shown = is_valid_utf8(path) ? utf8_prefix(path, kShownBytes) : "";
  std::string message = "Murmur does not offer ";
  message += shown.empty() ? "this route" : shown;
  if (path.find("/v1/", 1) != path.npos) {  // the client added its path to a wrong base URL
    message +=
        "; the base URL is http://HOST:PORT/v1 for OpenAI's clients and http://HOST:PORT for "
        "Anthropic's and Ollama's";
  }
  return error_response({.status = 404, .message = std::move(message), .code = "not_found"},
                        error_format(path));
}

Response wrong_method(const Route& route) {
  Response response = error_response(
      {.status = 405,
       .message = std::string(route.path) + " takes " + std::string(route.allow) + " only",
       .code = "method_not_allowed"},
      error_format(route.path));
  response.allow = route.allow;
  return response;
}

bool allows(const Route& route, std::string_view method) {
  if (method == "POST") { return route.allow.ends_with("POST"); }
  if (method == "DELETE") { return route.allow.starts_with("DELETE"); }
  return (method == "GET" || method == "HEAD") && route.allow.starts_with("GET");
}

std::optional<Route> find(std::string_view path) {
  const auto* const own = std::ranges::find(kRoutes, path, &Route::path);
  if (own != kRoutes.end()) { return *own; }
  const auto* const operation = std::ranges::find(kOperations, path, &OperationRoute::path);
  if (operation != kOperations.end()) { return Route{path, Endpoint::Operation, operation->allow}; }
  if (relay_format(path)) { return Route{path, Endpoint::Relay, "POST"}; }
  if (const QueryRoute* query = query_route(path)) {
    return Route{path, Endpoint::Query, query->allow};
  }
  if (path.starts_with(kModelPrefix)) { return Route{path, Endpoint::Model, "GET, HEAD"}; }
  if (path.starts_with(kChatPrefix)) { return Route{path, Endpoint::Erase, "DELETE"}; }
  if (is_page(path)) { return Route{path, Endpoint::Page, "GET, HEAD"}; }
  return std::nullopt;
}

/// Returns whether a RouteFamily has this path, on a node that has them all.
bool is_of_family(std::string_view path) {
  return std::ranges::any_of(
      std::array{kFilesPath, std::string_view("/v1/batches"), std::string_view("/v1/responses")},
      [&](std::string_view root) {
        return path.starts_with(root) && (path.size() == root.size() || path[root.size()] == '/');
      });
}

bool is_known(std::string_view path) {
  return find(path) || refused_route("", path) || is_of_family(path);
}

}  // namespace

std::optional<Operation> operation_at(std::string_view path) {
  const auto* const found = std::ranges::find(kOperations, path, &OperationRoute::path);
  return found == kOperations.end() ? std::nullopt : std::optional(found->operation);
}

std::string known_path(std::string_view path) {
  std::string one;
  for (const char c : path) {
    if (c != '/' || !one.ends_with('/')) { one += c; }
  }
  if (one.size() > 1 && one.ends_with('/')) { one.pop_back(); }
  while (one.starts_with("/v1/v1")) { one.erase(0, kVersion.size()); }
  if (one.empty() || is_known(one)) { return one; }
  std::string other =
      one.starts_with("/v1/") ? one.substr(kVersion.size()) : std::string(kVersion) + one;
  return is_known(other) ? other : std::string(path);
}

Result<Endpoint, Response> route(const Request& request) {
  if (const auto refused = refused_route(request.method, request.path)) {
    return error_response(*refused);
  }
  const auto found = find(request.path);
  if (!found) { return no_such_path(request.path); }
  if (!allows(*found, request.method)) { return wrong_method(*found); }
  return found->endpoint;
}

}  // namespace murmur::http
