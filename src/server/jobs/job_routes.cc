#include "server/jobs/job_routes.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "api/json/json_members.h"
#include "server/http/server_context.h"
#include "server/jobs/batch_routes.h"
#include "server/jobs/file_routes.h"
#include "server/jobs/job_call.h"

namespace murmur::http {
namespace {

/// Has one of the two functions.
struct JobRoute {
  std::string_view method;
  std::string_view path;  ///< a star stands for an id
  asio::awaitable<Response> (*whole)(JobCall&) = nullptr;
  asio::awaitable<bool> (*download)(JobCall&) = nullptr;
};

constexpr std::array kJobRoutes{
    JobRoute{"GET", kFilesPath, get_files},
    JobRoute{"POST", kFilesPath, post_file},
    JobRoute{"GET", "/v1/files/*", get_file},
    JobRoute{"DELETE", "/v1/files/*", remove_file},
    JobRoute{"GET", "/v1/files/*/content", nullptr, get_file_content},
    JobRoute{"GET", "/v1/batches", get_batches},
    JobRoute{"POST", "/v1/batches", post_batch},
    JobRoute{"POST", "/v1/batches/preview", post_batch_preview},
    JobRoute{"GET", "/v1/batches/*", get_batch},
    JobRoute{"DELETE", "/v1/batches/*", remove_batch},
    JobRoute{"POST", "/v1/batches/*/cancel", post_batch_cancel},
    JobRoute{"GET", "/v1/batches/*/results", nullptr, get_batch_results},
};

/// Returns the id in a path of this route, which may have none; nothing for any other path.
std::optional<std::string_view> id_in_path(const JobRoute& route, std::string_view path) {
  const std::size_t star = route.path.find('*');
  if (!path.starts_with(route.path.substr(0, star))) { return std::nullopt; }
  if (star == std::string_view::npos) {
    return path == route.path ? std::optional(std::string_view()) : std::nullopt;
  }
  const std::string_view id = path.substr(star, path.find('/', star) - star);
  if (id.empty() || path.substr(star + id.size()) != route.path.substr(star + 1)) { return {}; }
  return id;
}

Response wrong_job_method(std::string_view path) {
  std::string allow;
  for (const JobRoute& route : kJobRoutes) {
    if (!id_in_path(route, path)) { continue; }
    allow.append(allow.empty() ? "" : ", ").append(route.method);
    if (route.method == "GET") { allow += ", HEAD"; }
  }
  Response response = error_response({.status = 405,
                                      .message = "this route takes " + allow + " only",
                                      .code = "method_not_allowed"});
  response.allow = allow;
  return response;
}

}  // namespace

bool JobRoutes::takes(const Request& request) const {
  return std::ranges::any_of(kJobRoutes, [&](const JobRoute& route) {
    return id_in_path(route, request.path).has_value();
  });
}

asio::awaitable<bool> JobRoutes::answer(Request request, Connection& connection) {
  const std::string method = request.method == "HEAD" ? "GET" : request.method;
  for (const JobRoute& route : kJobRoutes) {
    const std::optional<std::string_view> found = id_in_path(route, request.path);
    if (!found || route.method != method) { continue; }
    std::string id(*found);
    JobCall call{std::move(request), std::move(id), connection, *connection.context().jobs};
    if (route.download != nullptr) { co_return co_await route.download(call); }
    Response response = co_await route.whole(call);
    response.more_headers += "Cache-Control: no-store\r\n";
    co_return co_await connection.respond(std::move(response));
  }
  Response refusal = wrong_job_method(request.path);
  co_return co_await connection.respond(std::move(refusal));
}

Response with_storage_trouble(Response health, JobService* service) {
  if (service == nullptr) { return health; }
  const std::optional<jobs::Fault> trouble = service->store().obstacle();
  openai::JsonWriter out;
  out.begin_object().raw_members(std::string_view(health.body).substr(1, health.body.size() - 2));
  if (trouble) {
    openai::MemberWriter{out}("storage_trouble", trouble->message);
  } else {
    out.key("storage_trouble").null();
  }
  health.body = out.end_object().take();
  return health;
}

}  // namespace murmur::http
