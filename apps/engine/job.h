#pragma once

#include <murmur_server.h>

#include <cstdint>
#include <memory>

#include "answers/prompt/job_context.h"

namespace murmur {

namespace guessing {
class Writing;
}
namespace states {
struct State;
}
namespace together {
class Reading;
}

/// The node's context of a request, and what the engine has prepared for it. It travels on
/// llama.cpp's request and on that request's tasks.
struct Job {
  prompt::JobContext context;
  std::int64_t used_at_s = 0;                     ///< when its user last asked; 0: now
  std::weak_ptr<together::Reading> reading = {};  ///< its response owns these two
  std::weak_ptr<guessing::Writing> writing = {};
  std::shared_ptr<const states::State> fetched = nullptr;  ///< from a member
  bool has_default_temperature = false;  ///< a plan has set it, and not the client
};

/// Notes whether only the node that has started the server can reach it, and returns that.
bool note_listener(const common_params& params);
/// Gives each request that computes its Job. Unless only the node can reach the server, a request
/// may say no more than that it is background work. Call it after all other changes to the routes.
void read_contexts(server_routes& routes);
/// Gives a task its request's Job, and obeys the field `answer_penalty`. That is vLLM's
/// presence_penalty: it counts all written tokens, and no others. Any other penalty replaces it.
/// Returns true if the task is only to be read ahead.
bool take_task(server_task& task, const server_http_req& request, const common_json& body,
               const common_params& params);

}  // namespace murmur
