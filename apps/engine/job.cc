#include "job.h"

#include <server-context.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <utility>

#include "computing_routes.h"
#include "states/keeper.h"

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

bool take_task(server_task& task, const server_http_req& request, const common_json& body,
               const common_params& params) {
  task.params.job = request.job;
  common_params_sampling& it = task.params.sampling;
  const bool has_other = it.penalty_present != 0 || it.penalty_freq != 0 ||
                         it.penalty_repeat != 1 || it.dry_multiplier != 0;
  if (const float penalty = json_value(body, "answer_penalty", 0.0F); penalty != 0 && !has_other) {
    it.penalty_present = penalty;
    it.penalty_last_n = std::max(params.n_ctx, 32768);
    task.params.penalises_prompt = false;
  }
  return states::prepare(task, request);
}

}  // namespace murmur
