#include "partners.h"

#include <llama-model.h>
#include <server-context.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "base/encoding.h"
#include "engine/gguf_shape.h"
#include "engine_threads.h"
#include "giving_way.h"
#include "guessing/writing.h"
#include "job.h"
#include "side_questions.h"
#include "states/keeper.h"
#include "together/partner.h"
#include "together/writer.h"

namespace murmur::partners {
namespace {

using guessing::Writing;
using together::Reading;

struct Server {
  together::Model model;  // without weights if it reads alone
  together::Experience experience;
  std::shared_ptr<Reading> planned;  // it has the next step
  std::weak_ptr<Reading> previous;   // it had the last one
  std::size_t gpu_percent = 0;       // of the weights
  bool has_lenders = false;

  bool guesses = false;
  bool takes_guesses_back = false;
  std::string small_model_path;
  std::string head_path;  // may be the model's own
  llama_load_mode load_mode = LLAMA_LOAD_MODE_AUTO;
  std::int32_t threads = 1;
  llama_context_params drafting = llama_context_default_params();
  guessing::Workshop shop;  // without a model if nothing is guessed
  std::pair<int, std::shared_ptr<Writing>> unhelped{-1, {}};  // the last task without members
};

Server& server() {
  static auto* one = new Server();  // a thread may still compute while the process ends
  return *one;
}

llama_model_ptr load_on_processor(const std::string& path) {
  static std::array<ggml_backend_dev_t, 1> no_devices{};
  llama_model_params settings = llama_model_default_params();
  settings.devices = no_devices.data();
  settings.load_mode = server().load_mode;
  settings.load_mtp = path == server().head_path;
  return llama_model_ptr(llama_model_load_from_file(path.c_str(), settings));
}

void load_head(Server& it, llama_context* target, const common_params& params) {
  const bool is_apart = it.head_path != params.model.path;
  if (is_apart) { it.shop.head_file = load_on_processor(it.head_path); }
  it.shop.head = guessing::Head::create(is_apart ? it.shop.head_file.get() : it.shop.model, target,
                                        common_context_params_to_llama(params));
  if (!it.shop.head) {
    it.shop.head_file.reset();
    std::fprintf(stderr, "warning: cannot guess with %s\n", it.head_path.c_str());
  }
}

void load_small_model(Server& it) {
  it.shop.small_model = load_on_processor(it.small_model_path);
  if (it.shop.small_model) {
    it.shop.guesser = guessing::Guesser::create(it.shop.small_model.get(), it.threads);
  }
  if (!it.shop.guesser) {
    it.shop.small_model.reset();
    std::fprintf(stderr, "warning: cannot guess with %s\n", it.small_model_path.c_str());
  }
}

/// Leaves out the tables of tokens, which llama.cpp always keeps on the processor.
void note_devices(Server& it, const llama_model* weights) {
  std::size_t all = 0;
  std::size_t on_gpu = 0;
  for (const auto& [name, tensor] : weights->tensors_by_name) {
    if (tensor->buffer == nullptr || name.ends_with("_embd.weight")) { continue; }
    const std::string_view place = ggml_backend_buffer_name(tensor->buffer);
    const bool is_lent = place.starts_with("RPC");
    it.has_lenders = it.has_lenders || is_lent;
    all += ggml_nbytes(tensor);
    if (!is_lent && !place.starts_with("CPU") && place != "AMX" && !place.ends_with("_Host")) {
      on_gpu += ggml_nbytes(tensor);
    }
  }
  it.gpu_percent = on_gpu == 0 ? 0 : ((100 * on_gpu) + all - 1) / all;
}

std::shared_ptr<Writing> writing_of(int task, const Job* job) {
  Server& it = server();
  if (auto helped = job != nullptr ? job->writing.lock() : nullptr) { return helped; }
  if (it.unhelped.first != task) {
    it.unhelped = {task, std::make_shared<Writing>(it.shop, "", std::vector<std::string>())};
  }
  return it.unhelped.second;
}

std::string event_with(const std::string& key, const json& list) {
  return list.empty() ? ""
                      : R"(data: {"choices":[],")" + key + "\":" + safe_json_to_str(list) + "}\n\n";
}

/// A partner's ticket is its name in base64.
std::string event_about(Reading& reading) {
  json names = json::array();
  for (const std::string& it : reading.take_helpers()) {
    names.push_back(from_base64(it).value_or(""));
  }
  return event_with("read_with", names);
}

std::string event_about(Writing& writing) {
  json list = json::array();
  for (const auto& [ticket, tokens] : writing.members().helpers()) {
    list.push_back({{"node", from_base64(ticket).value_or("")}, {"tokens", tokens}});
  }
  return event_with("guessed_by", list);
}

server_http_res_ptr write(const server_http_req& request,
                          const server_http_context::handler_t& handler) {
  Server& it = server();
  std::shared_ptr<Reading> reading;
  std::shared_ptr<Writing> writing;
  Job& job = *request.job;
  if (request.body.find(R"("default_temperature")") != std::string::npos) {
    const json body = json::parse_no_throw(request.body);
    job.has_default_temperature =
        body.contains("default_temperature") && body.at("default_temperature") == true;
  }
  if (const auto& to = job.context.helpers.partners;
      !to.words.empty() && it.model.weights != nullptr) {
    job.reading = reading = std::make_shared<Reading>(it.model, it.experience, to.place, to.words);
  }
  if (const auto& to = job.context.helpers.guessers; !to.words.empty() && it.takes_guesses_back) {
    job.writing = writing = std::make_shared<Writing>(it.shop, to.place, to.words);
  }
  server_http_res_ptr response = handler(request);
  if (response->is_stream() && (reading || writing)) {
    response->next = [reading, writing, next = std::move(response->next)](std::string& chunk) {
      const bool has_more = next(chunk);
      if (reading) { chunk.insert(0, event_about(*reading)); }
      if (writing && !has_more) { chunk.insert(0, event_about(*writing)); }
      return has_more;
    };
  }
  return response;
}

/// Returns the reply for the node. If it cannot guess, that has the free memory that it would need;
/// 0 if memory would not help.
std::string answer(const together::Channel& channel, together::Progress& progress) {
  Server& it = server();
  const auto greeting = channel.receive(together::Kind::Hello, 0, together::kHelloBytesMax);
  if (it.model.weights != nullptr && greeting == it.model.signature()) {
    together::help_to_read(it.model, channel, progress);
    return "{}";
  }
  const std::unique_lock lock(it.shop.guesser_mutex, std::try_to_lock);
  if (it.shop.model == nullptr || greeting != guessing::kGreeting || !lock) { return "{}"; }
  if (!it.shop.guesser && it.small_model_path.empty()) {
    it.shop.guesser = guessing::Guesser::create(it.shop.model, it.threads, it.drafting);
  }
  if (!it.shop.guesser) {
    const std::uint64_t bytes = it.small_model_path.empty() ? llama_model_size(it.shop.model) : 0;
    return R"({"guesser_needs":)" + std::to_string(bytes) + "}";
  }
  it.shop.guesser_task = -1;
  std::fputs("guessing: a writer has called\n", stderr);
  guessing::answer_call(*it.shop.guesser, channel, [&] { progress.note(); });
  return "{}";
}

server_http_res_ptr help(const server_http_req& request) {
  auto response = std::make_unique<server_http_res>();
  response->data = "{}";
  if (const auto& writer = request.job->context.helpers.writer; writer.words.size() == 1) {
    const together::Channel channel(writer.place, writer.words[0]);
    together::Progress progress;
    auto done = std::async(std::launch::async, [&] { return answer(channel, progress); });
    while (done.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready) {
      if (request.should_stop() || progress.is_stuck()) {
        progress.is_stopped = true;
        channel.hang_up();
      }
    }
    response->data = done.get();
  }
  return response;
}

}  // namespace

void make_room(common_params& params) {
  constexpr auto kStep = static_cast<std::int32_t>(guessing::kLineMax + 1);
  Server& it = server();
  it.guesses = it.guesses && params.sleep_idle_seconds <= 0 && !params.speculative.has_dft() &&
               std::min(params.n_batch, params.n_ubatch) >= kStep;
  if (!it.guesses) { return; }
  it.load_mode = params.load_mode;
  params.load_mtp = params.load_mtp || it.head_path == params.model.path;
  params.n_outputs_max = std::max(params.n_outputs_max, kStep);
  params.n_outputs_max_per_seq = std::max(params.n_outputs_max_per_seq, kStep);
  params.speculative.n_rs_seq_min = engine::kRecurrentGuesses;
}

void note_context(llama_model* weights, llama_context* context, const common_params& params) {
  Server& it = server();
  note_devices(it, weights);
  const bool is_for_node = note_listener(params);
  if (is_for_node && !it.has_lenders && params.sleep_idle_seconds <= 0) {
    side_questions::use(weights, params);
  }
  const bool is_as_in_file =
      params.lora_adapters.empty() && params.control_vectors.empty() && params.kv_overrides.empty();
  if (is_for_node && is_as_in_file && params.sleep_idle_seconds <= 0 &&
      llama_n_ubatch(context) >= together::kStepMax && together::can_be_shared(weights)) {
    it.model = {weights, context, common_context_params_to_llama(params)};
    it.model.settings.n_rs_seq = llama_n_rs_seq(context);
  }
  if (!it.guesses || llama_get_memory(context) == nullptr || llama_model_has_encoder(weights)) {
    return;
  }
  it.threads = llama_n_threads(context);
  if (it.gpu_percent > 0) {  // its owner may have set these to avoid a driver's fault
    it.drafting.flash_attn_type = params.flash_attn_type;
    it.drafting.n_ubatch = llama_n_ubatch(context);
  }
  it.shop.model = weights;
  it.shop.context = context;
  it.shop.keeps_calls = params.cache_ram_mib != 0;
  it.takes_guesses_back = llama_n_rs_seq(context) > 0 ||
                          (!llama_model_is_recurrent(weights) && !llama_model_is_hybrid(weights));
  llama_set_embeddings(context, false);
  // Patch 0020 keeps a sliding window's cells in order, unless slots share them or they shift.
  const bool cells_move = params.kv_unified || params.ctx_shift || params.n_cache_reuse > 0;
  if (llama_model_n_swa(weights) == 0 || !cells_move) {
    it.shop.exact_guesses = guessing::exact_guesses_of(context);
  }
  if (it.gpu_percent > 0 && !it.shop.is_forced) {
    it.shop.costs = guessing::measure_steps(context);
  }
  llama_set_embeddings(context, params.embedding);
  std::fprintf(
      stderr, "guessing: for %s\n",
      it.shop.exact_guesses > 0 ? "all requests" : "requests without a seed, above temperature 0");
  if (!it.small_model_path.empty()) { load_small_model(it); }
  if (!it.head_path.empty()) { load_head(it, context, params); }
}

std::int32_t plan_step(const PromptStep& step) {
  Server& it = server();
  const Job none;
  const Job& job = step.job != nullptr ? *step.job : none;
  it.planned = job.reading.lock();
  const std::int32_t end = it.planned ? it.planned->plan_step(step) : 0;
  // A member that helps to read can guess only afterwards.
  if (const auto writing = job.writing.lock(); writing && end == 0 && step.end > 0) {
    writing->members().call({step.tokens, static_cast<std::size_t>(step.end)});
  }
  // Short steps soon give every lender work (patch 0102).
  if (it.has_lenders && it.gpu_percent == 0 && step.position < step.end) {
    const auto ends = together::step_ends(static_cast<std::uint32_t>(step.position),
                                          static_cast<std::uint32_t>(step.end), together::kStepMin,
                                          step.checkpoints);
    return static_cast<std::int32_t>(ends.front());
  }
  return end;
}

guessing::Tokens guess(WritingStep step) {
  if (server().shop.model == nullptr) { return {}; }
  if (states::store() == nullptr) { server().shop.keeps_calls = false; }
  const std::shared_ptr<Writing> writing = writing_of(step.task, step.job);
  return writing->guess(std::move(step));
}

void note_hits(int task, const Job* job, std::size_t hits) {
  writing_of(task, job)->note_hits(hits);
}

bool forget_texts() {
  guessing::Workshop& shop = server().shop;
  const std::scoped_lock calls_lock(shop.calls_mutex);
  shop.calls.clear();
  const std::unique_lock lock(shop.guesser_mutex, std::try_to_lock);
  if (lock && shop.guesser) { shop.guesser->forget(); }
  if (lock) { shop.guesser_task = -1; }
  return lock.owns_lock();
}

void take_flags(int& argc, char** argv) {
  Server& it = server();
  it.shop.is_forced = it.experience.is_forced = take_switch(argc, argv, "--always-together");
  it.shop.guesses_from_text = !take_switch(argc, argv, "--no-text-guesses");
  it.small_model_path = take_value(argc, argv, "--guesser=");
  it.head_path = take_value(argc, argv, "--mtp=");
  it.guesses = take_switch(argc, argv, "--guess") || !(it.small_model_path + it.head_path).empty();
}

void adapt(server_routes& routes) {
  routes.get_props = [handler = std::move(routes.get_props)](const server_http_req& request) {
    server_http_res_ptr response = handler(request);
    if (response->status == 200 && response->data.starts_with("{\"")) {
      response->data.insert(1, R"("gpu_percent":)" + std::to_string(server().gpu_percent) +
                                   (states::store() != nullptr ? R"(,"has_store":true,)" : ","));
    }
    return response;
  };
  routes.post_chat_completions =
      [handler = std::move(routes.post_chat_completions)](const server_http_req& request) {
        const bool is_call = !request.job->context.helpers.writer.words.empty();
        return is_call ? help(request) : write(request, handler);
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
                   : together::compute_alone(it.model, batch, graph, plan);
  });
  return batch.run();
}

}  // namespace murmur::partners
