#include "keeper.h"

#include <llama-model.h>
#include <server-context.h>

#include <atomic>
#include <condition_variable>
#include <filesystem>
#include <utility>

#include "../computing_routes.h"
#include "../job.h"
#include "ahead.h"
#include "base/encoding.h"
#include "base/numbers.h"
#include "base/version/version.h"
#include "engine/own_routes.h"
#include "engine_threads.h"
#include "exchange.h"
#include "platform/file.h"

namespace murmur::states {
namespace {

struct Keeper {
  engine::StatePlace place;
  bool is_forced = false;
  bool is_private = false;  // only its node can ask it
  bool is_off = false;      // it only follows erasures
  std::optional<Slots> slots;
  std::optional<ReadingAhead> ahead;
  server_http_context::handler_t complete;
  std::function<bool()> on_erasure = [] { return true; };
  std::atomic<bool> guesser_remembers = false;
  std::atomic<bool> is_stopping = false;
  std::atomic<int> gifts = 0;

  std::mutex mutex;
  std::condition_variable stopped;
  int open_requests = 0;
  std::chrono::steady_clock::time_point idle_since = std::chrono::steady_clock::now();
};

Keeper& keeper() {
  static auto* one = new Keeper();  // a thread may still compute while the process ends
  return *one;
}

std::string identity_of_file(const std::string& path) {
  std::error_code none;
  return std::filesystem::weakly_canonical(path, none).string() + ' ' +
         std::to_string(std::filesystem::file_size(path, none)) + ' ' +
         std::to_string(static_cast<std::int64_t>(
             std::filesystem::last_write_time(path, none).time_since_epoch().count())) +
         '\n';
}

/// A task without a Job, such as an embedding, leaves a state that matches nobody.
Label label_of(const server_task& task) {
  const Job* const job = task.params.job.get();
  if (job == nullptr) { return {.is_background = true}; }
  return {job->context.custody, job->context.is_background || task.is_child()};
}

Summary summary_of(const server_task& task) {
  const std::int64_t used_at_s = task.params.job ? task.params.job->used_at_s : 0;
  Summary it{.tokens = {},
             .label = label_of(task),
             .read_at_s = unix_time_s(),
             .used_at_s = used_at_s > 0 ? used_at_s : unix_time_s()};
  if (task.is_child()) { return it; }
  if (task.params.cache_prompt && !task.is_stateless()) { it.tokens = tokens_of(task.tokens); }
  // A template may write the opening of an answer differently once that is over.
  const auto& spans = task.params.message_spans.spans;
  const bool is_open = !spans.empty() && spans.back().role == COMMON_CHAT_ROLE_ASSISTANT &&
                       spans.back().len <= kSlackTokens;
  it.question_end = is_open ? spans.back().pos : it.tokens.size();
  return it;
}

void follow_erasures() {
  Keeper& it = keeper();
  if (it.slots->follow_erasures()) {
    it.ahead->clear();
    it.guesser_remembers = !it.on_erasure();
  } else if (it.guesser_remembers && it.on_erasure()) {
    it.guesser_remembers = false;
    it.slots->store().erase(
        prompt::source_of(prompt::kOfMembers));  // it may have saved its text since
  }
}

void add_to_read_ahead(const server_task& task) {
  Summary next = summary_of(task);
  const std::int32_t question = task.params.message_spans.last_user_message_pos();
  if (question > 0 && !next.tokens.empty()) {
    next.tokens.resize(static_cast<std::size_t>(question));
  }
  if (!next.tokens.empty() && std::ranges::min(next.tokens) >= 0) {
    keeper().ahead->add(std::move(next));
  }
}

void read_ahead(const Summary& prompt) {
  const auto job = std::make_shared<Job>(Job{{prompt.label.custody}, prompt.used_at_s});
  const std::function<bool()> should_stop = [] {
    const std::scoped_lock lock(keeper().mutex);
    return keeper().is_stopping || keeper().open_requests > 0;
  };
  const json body = {{"prompt", prompt.tokens}, {"n_predict", 0}, {"cache_prompt", true}};
  keeper().complete({{}, {}, "/completion", "", body.dump(), {}, should_stop, job});
}

void keep_house() {
  Keeper& it = keeper();
  for (bool has_work = false; !it.is_stopping;) {
    std::unique_lock lock(it.mutex);
    it.stopped.wait_for(lock, has_work ? 0s : 1s, [&] { return it.is_stopping.load(); });
    const bool is_idle = it.open_requests == 0 && !it.is_stopping && it.is_private && !it.is_off &&
                         std::chrono::steady_clock::now() > it.idle_since + 1s;
    lock.unlock();
    follow_erasures();
    has_work = is_idle && it.ahead->step(read_ahead);
  }
}

/// Counts a request as open while the result lives.
std::shared_ptr<void> open_request() {
  Keeper& it = keeper();
  const std::scoped_lock lock(it.mutex);
  ++it.open_requests;
  return {nullptr, [&it](void*) {
            const std::scoped_lock ending(it.mutex);
            --it.open_requests;
            it.idle_since = std::chrono::steady_clock::now();
          }};
}

server_http_res_ptr reply_with(int status, const json& body) {
  auto response = std::make_unique<server_http_res>();
  response->status = status;
  response->data = body.dump();
  return response;
}

server_http_res_ptr save_states(const server_http_req& /*request*/) {
  keeper().is_stopping = true;
  keeper().slots->save_all();
  return reply_with(200, json::object());
}

server_http_res_ptr give_state(const server_http_req& request) {
  constexpr int kGiftsMax = 2;
  Keeper& it = keeper();
  const json call = json::parse(request.body);
  const together::Channel channel(from_base64(call.at("place").get<std::string>()).value_or(""),
                                  call.at("ticket").get<std::string>());
  follow_erasures();
  if (++it.gifts <= kGiftsMax && !it.is_off) { give(*it.slots, channel); }
  --it.gifts;
  return reply_with(200, json::object());
}

hooks::Handler only_for_node(hooks::Handler handler) {
  return [handler = std::move(handler)](const server_http_req& request) {
    if (keeper().slots && keeper().is_private) { return handler(request); }
    const json error =
        format_error_response("this engine keeps no states for a node", ERROR_TYPE_NOT_SUPPORTED);
    return reply_with(error.at("code").get<int>(), {{"error", error}});
  };
}

}  // namespace

std::uint64_t memory_bytes_of(const common_params& params) {
  return std::uint64_t{static_cast<std::uint32_t>(params.cache_ram_mib)} << 20U;
}

bool open_store(const hooks::LoadedModel& model,
                std::function<std::vector<std::int64_t>(int)> likely_changes) {
  const auto& [weights, context, params, removal, has_window, has_draft] = model;
  Keeper& it = keeper();
  // With these, a state depends on more than its tokens, or slots share their room.
  if (!params.lora_adapters.empty() || !params.control_vectors.empty() ||
      !params.kv_overrides.empty() || params.kv_unified || params.ctx_shift ||
      params.n_cache_reuse > 0 || params.sleep_idle_seconds > 0 ||
      llama_get_memory(context) == nullptr) {
    return false;
  }
  it.is_private = note_listener(params);
  it.is_off = params.cache_ram_mib == 0 && it.place.quota_bytes == 0;
  Slots::Setup setup{.model = {weights, context, common_context_params_to_llama(params)},
                     .has_checkpoints = removal != COMMON_CONTEXT_SEQ_RM_TYPE_PART || has_window,
                     .likely_changes = std::move(likely_changes),
                     .memory_bytes = memory_bytes_of(params),
                     .place = it.place,
                     .identity = {},
                     .is_forced = it.is_forced};
  llama_context_params& settings = setup.model.settings;
  settings.n_rs_seq = llama_n_rs_seq(context);
  settings.offload_kqv = false;  // of the context that cuts a state for a member
  // Some models place their tokens differently in a long context. This puts it into the signature.
  if (llama_n_ctx_seq(context) > weights->hparams.n_ctx_orig_yarn && !weights->layers.empty() &&
      weights->layers[0].rope_long != nullptr) {
    settings.yarn_orig_ctx = weights->hparams.n_ctx_orig_yarn;
  }
  setup.identity = identity_of_file(params.model.path) + identity_of_file(params.mmproj.path) +
                   setup.model.signature() + std::to_string(params.n_parallel) + ' ' +
                   std::string(build_version());
  const char* const own_template = llama_model_chat_template(weights, nullptr);
  it.ahead.emplace(it.slots.emplace(std::move(setup)),
                   params.chat_template + (own_template != nullptr ? own_template : ""));
  const auto is_lender = [](ggml_backend_dev_t device) {
    return device != nullptr && std::string_view(ggml_backend_dev_name(device)).starts_with("RPC");
  };
  if (std::ranges::any_of(params.devices, is_lender)) {
    constexpr double kUsualLink = 1e7;  // until a copy has shown its speed
    it.slots->store().with_catalogue(
        [](Catalogue& all) { all.speeds.slot_bytes_per_s = kUsualLink; });
  }
  return true;
}

void run_loop(const std::function<void()>& wake, const std::function<void()>& loop) {
  Keeper& it = keeper();
  it.slots->wake_with(wake);
  const auto house = std::async(std::launch::async, keep_house);
  loop();
  it.slots->wake_with(nullptr);
  const std::scoped_lock lock(it.mutex);
  it.is_stopping = true;
  it.stopped.notify_all();
}

bool may_reuse(hooks::Slot slot, const server_task& task) {
  return keeper().slots->may_serve(slot.sequence, label_of(task));
}

void change_prompt(hooks::Slot slot) {
  Job* const job = slot.task->is_child() ? nullptr : slot.task->params.job.get();
  keeper().slots->change(slot, summary_of(*slot.task),
                         job != nullptr ? std::move(job->fetched) : nullptr);
}

void see(const std::vector<hooks::Slot>& slots) { keeper().slots->see(slots); }

bool prepare(const server_task& task, const server_http_req& request) {
  Keeper& it = keeper();
  Job* const job = task.params.job.get();
  if (job == nullptr || !it.slots) { return false; }
  follow_erasures();
  if (request.path == engine::kAheadRoute) {
    add_to_read_ahead(task);
    return true;
  }
  if (const prompt::Tickets& holders = job->context.helpers.holders;
      !holders.words.empty() && !it.is_off) {
    job->fetched = fetch(*it.slots, summary_of(task), holders, request.should_stop);
  }
  return false;
}

void take_flags(int& argc, char** argv) {
  engine::StatePlace& place = keeper().place;
  keeper().is_forced =
      std::ranges::count(argv, argv + argc, std::string_view("--always-together")) > 0;
  place.folder = take_value(argc, argv, "--states=");
  place.scratch = take_value(argc, argv, "--own-states=");
  const auto quota = as_number<std::uint64_t>(take_value(argc, argv, "--states-quota="));
  std::array<char, 64> key{};
  if (quota && platform::read_some(platform::kInput, key) == std::ssize(key)) {
    place.key.assign(key.begin(), key.end());
    place.quota_bytes = *quota;
  }
}

void adapt(server_routes& routes) {
  keeper().complete = routes.post_completions;
  for (const auto route : kComputingRoutes) {
    routes.*route = [handler = std::move(routes.*route)](const server_http_req& request) {
      const std::shared_ptr<void> open = open_request();
      server_http_res_ptr response = handler(request);
      if (response->is_stream()) {
        response->next = [open, next = std::move(response->next)](std::string& chunk) {
          return next(chunk);
        };
      }
      return response;
    };
  }
}

void add_routes(const server_routes& routes, const hooks::AddRoute& add) {
  add(engine::kSaveRoute, only_for_node(save_states));
  add(engine::kGiveRoute, only_for_node(give_state));
  add(engine::kAheadRoute, only_for_node(routes.post_chat_completions));  // prepare() takes it
}

Store* store() { return keeper().slots ? &keeper().slots->store() : nullptr; }

void on_erasure(std::function<bool()> forget) { keeper().on_erasure = std::move(forget); }

}  // namespace murmur::states
