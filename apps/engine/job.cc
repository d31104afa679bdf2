#include "job.h"

#include <server-context.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <utility>

#include "computing_routes.h"

namespace murmur {
namespace {

std::atomic<bool>& only_node_asks() {
  static std::atomic<bool> is_so = false;
  return is_so;
}

}  // namespace

bool note_listener(const common_params& params) {
  const auto is_socket = [](const std::string& name) { return name.ends_with(".sock"); };
  const bool is_so = !params.api_keys.empty() || std::ranges::all_of(params.hostnames, is_socket);
  only_node_asks() = is_so;
  return is_so;
}

void read_contexts(server_routes& routes) {
  for (const auto route : kComputingRoutes) {
    routes.*route = [handler = std::move(routes.*route)](const server_http_req& request) {
      const auto header = request.headers.find(prompt::kContextHeader);
      const auto said = prompt::context_from(header != request.headers.end() ? header->second : "");
      request.job = std::make_shared<Job>(
          Job{only_node_asks() ? said : prompt::JobContext{.is_background = said.is_background}});
      return handler(request);
    };
  }
}

}  // namespace murmur
