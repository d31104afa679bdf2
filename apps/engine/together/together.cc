#include "together.h"

#include <murmur_prompt_hooks.h>
#include <server-context.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <sstream>
#include <utility>

#include "base/encoding.h"
#include "engine_threads.h"
#include "partner.h"
#include "writer.h"

namespace murmur::together {
namespace {

struct Server {
  Model model;  // without weights if it takes no part
  Experience experience;
  std::shared_ptr<Reading> planned;  // it has the next step
  std::weak_ptr<Reading> previous;   // it had the last one
  std::mutex mutex;
  std::map<int, std::weak_ptr<Reading>> readings;  // by task; their responses own them
};

Server& server() {
  static auto* one = new Server();  // a thread may still compute while the process ends
  return *one;
}

thread_local std::weak_ptr<Reading> reading_of_request;

void note_context(llama_model* weights, llama_context* context, const common_params& params) {
  const bool is_private =
      !params.api_keys.empty() ||
      std::ranges::all_of(params.hostnames, [](const auto& it) { return it.ends_with(".sock"); });
  const bool is_as_in_file =
      params.lora_adapters.empty() && params.control_vectors.empty() && params.kv_overrides.empty();
  if (is_private && is_as_in_file && params.sleep_idle_seconds <= 0 &&
      llama_n_ubatch(context) >= kStepMax && can_be_shared(weights)) {
    server().model = {weights, context, common_context_params_to_llama(params)};
  }
}

void note_task(int task) {
  if (reading_of_request.expired()) { return; }
  const std::scoped_lock lock(server().mutex);
  std::erase_if(server().readings, [](const auto& it) { return it.second.expired(); });
  server().readings[task] = std::exchange(reading_of_request, {});
}

std::int32_t plan_step(const hooks::PromptStep& step) {
  Server& it = server();
  {
    const std::scoped_lock lock(it.mutex);
    const auto found = it.readings.find(step.task);
    it.planned = found == it.readings.end() ? nullptr : found->second.lock();
  }
  return it.planned ? it.planned->plan_step(step) : 0;
}

/// The node's socket, and the words that lead through it to other engines.
struct Tickets {
  std::string place;
  std::vector<std::string> words;
};

Tickets tickets_in(const server_http_req& request, const std::string& header) {
  const auto found = request.headers.find(header);
  if (found == request.headers.end() || server().model.weights == nullptr) { return {}; }
  std::istringstream words(found->second);
  std::string place;
  words >> place;
  return {from_base64(place).value_or(""), {std::istream_iterator<std::string>(words), {}}};
}

/// A partner's ticket is its name in base64.
std::string event_about(const std::vector<std::string>& helpers) {
  if (helpers.empty()) { return {}; }
  json names = json::array();
  for (const std::string& ticket : helpers) { names.push_back(from_base64(ticket).value_or("")); }
  return R"(data: {"choices":[],"read_with":)" + safe_json_to_str(names) + "}\n\n";
}

server_http_res_ptr write(const server_http_req& request,
                          const server_http_context::handler_t& handler) {
  Tickets partners = tickets_in(request, "Murmur-Partners");
  if (partners.words.empty()) { return handler(request); }
  const auto reading = std::make_shared<Reading>(server().model, server().experience,
                                                 partners.place, std::move(partners.words));
  reading_of_request = reading;
  server_http_res_ptr response = handler(request);
  if (response->is_stream()) {
    response->next = [reading, next = std::move(response->next)](std::string& chunk) {
      const bool has_more = next(chunk);
      chunk.insert(0, event_about(reading->take_helpers()));
      return has_more;
    };
  }
  return response;
}

server_http_res_ptr help(const server_http_req& request) {
  if (const Tickets writer = tickets_in(request, "Murmur-Writer"); writer.words.size() == 1) {
    help_to_read(server().model, Channel(writer.place, writer.words[0]), request.should_stop);
  }
  auto response = std::make_unique<server_http_res>();
  response->data = "{}";
  return response;
}

}  // namespace

void install_hooks() {
  hooks::note_context.set(note_context);
  hooks::note_task.set(note_task);
  hooks::plan_step.set(plan_step);
}

void take_flag(int& argc, char** argv) {
  server().experience.is_forced = take_switch(argc, argv, "--always-together");
}

void adapt(server_routes& routes) {
  routes.post_chat_completions =
      [handler = std::move(routes.post_chat_completions)](const server_http_req& request) {
        return request.headers.contains("Murmur-Writer") ? help(request) : write(request, handler);
      };
}

std::int32_t decode(const hooks::Step& batch) {
  Server& it = server();
  const std::shared_ptr<Reading> reading = std::exchange(it.planned, nullptr);
  if (const auto other = std::exchange(it.previous, reading).lock(); other && other != reading) {
    other->go_on_alone("another request needs the engine");
  }
  const OwnGraphs own([&](ggml_cgraph* graph, ggml_cplan* plan) {
    return reading ? reading->compute(batch, graph, plan)
                   : compute_alone(it.model, batch, graph, plan);
  });
  return batch.run();
}

}  // namespace murmur::together
