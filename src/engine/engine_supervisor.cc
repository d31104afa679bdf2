#include "engine/engine_supervisor.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <utility>

#include "base/backoff.h"
#include "base/say.h"
#include "engine/child_process.h"
#include "engine/device_facts.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "engine/launch.h"
#include "engine/llama_api.h"
#include "engine/own_routes.h"
#include "engine/preset.h"
#include "engine/stock_program.h"
#include "net/asio.h"
#include "net/http_client.h"
#include "net/task_group.h"
#include "platform/files.h"
#include "platform/machine.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

constexpr Duration kPauseFirst = std::chrono::milliseconds(250);
constexpr Duration kPauseMax = std::chrono::seconds(30);
// Ready for this long: the pauses are reset.
constexpr Duration kSettled = std::chrono::seconds(30);
constexpr Duration kPollFirst = std::chrono::milliseconds(10);
constexpr Duration kPollMax = std::chrono::milliseconds(50);
constexpr Duration kLoadingMax = std::chrono::minutes(15);  // for a large model on a slow disk
/// For weights that cross a slow network. A lender that falls silent ends the wait much earlier.
constexpr Duration kLendingMax = std::chrono::hours(12);
constexpr Duration kStopGrace = std::chrono::seconds(5);
constexpr Duration kSavingMax = std::chrono::seconds(60);
constexpr Duration kKilledMax = std::chrono::seconds(5);
constexpr Duration kLookAtSocketEvery = std::chrono::seconds(1);
constexpr Duration kGpuResetTime = std::chrono::seconds(3);  // a driver needs it to come back
constexpr Duration kGpuForgiven = std::chrono::minutes(10);

/// Returns the line that explains a failure best: the first error, otherwise the last line.
std::string telling_line(const std::deque<std::string>& lines) {
  const auto error = std::find_if(lines.begin(), lines.end(), [](const std::string& line) {
    return line.find(" E ") != std::string::npos || line.starts_with("error");
  });
  if (error != lines.end()) { return *error; }
  return lines.empty() ? "it wrote nothing" : lines.back();
}

std::string socket_in(const std::string& folder) {
  return folder + "/engine-" + std::to_string(platform::own_process_id()) + ".sock";
}

net::Endpoint unix_endpoint(const std::string& path) { return {.socket_path = path}; }

}  // namespace

class EngineSupervisor::Impl {
 public:
  Impl(const asio::any_io_executor& executor, EngineConfig config, Handlers handlers)
      : executor_(executor),
        config_(std::move(config)),
        handlers_(std::move(handlers)),
        socket_path_(socket_in(config_.socket_directory)),
        changed_(executor),
        client_(executor, unix_endpoint(socket_path_)),
        tasks_(executor, [this](const char* what) {
          if (handlers_.on_line) { handlers_.on_line(std::string("supervisor: ") + what); }
        }) {}

  asio::awaitable<Result<EngineInfo>> start() {
    const auto summary = check_gguf(config_.model_path);
    if (!summary) { co_return summary.error(); }
    if (!summary->accessory.empty()) {
      co_return Error{config_.model_path + " is " + summary->accessory +
                      ", not a language model; choose the file of a language model"};
    }
    if (platform::is_too_long_for_place(socket_path_)) {
      co_return Error{socket_path_ +
                      ": too long for a socket path; use a folder with a shorter path"};
    }
    model_ = *summary;
    gpu_ = config_.card;
    if (!config_.stock_program.empty()) {
      const auto inspected = co_await inspect_stock_program();
      if (!inspected) { co_return inspected.error(); }
    }
    if (model_.projector.empty() && !model_.doubtful_projector.empty()) {
      left_projector_ = "the model sees no pictures; if " + model_.doubtful_projector +
                        " is its projector, rename that to " +
                        projector_file(std::filesystem::path(config_.model_path).stem().string());
    }
    if (!model_.projector.empty() && !has_room(0)) { leave_projector("too little memory"); }
    if (config_.guesses && !has_room_for_states()) {
      config_.guesses = false;
      config_.guesser_path.clear();
      left_guesser_ = "the model takes no guesses: there is no room for copies of its state";
    }
    if (!config_.guesser_path.empty() && !config_.is_guesser_chosen &&
        (gpu_ || !has_room_for_guesser(config_, model_, platform::free_memory_bytes()))) {
      left_guesser_ = std::exchange(config_.guesser_path, {}) +
                      " does not guess beside a GPU, a split model, or with so little memory; "
                      "--guesser loads it all the same";
    }
    // A stock program's GPU is not measured, and a larger cache might push layers out of it.
    if (config_.context_may_grow && !(gpu_ && stock_)) {
      std::optional<std::uint64_t> free = platform::free_memory_bytes();
      if (const auto guesser = read_shape(config_.guesser_path); guesser && free) {
        *free -= std::min(*free, 2 * guesser_bytes(*guesser));
      }
      config_.context_tokens = grown_context(config_, model_, free);
    }
    if (!config_.mtp_path.empty() && (gpu_ || config_.is_split() || !has_room(head_bytes()))) {
      leave_head("it needs the whole model on this processor, and room beside it");
    }
    is_on_disk_ = !gpu_ && must_stay_on_disk(config_, model_, platform::free_memory_bytes());
    const std::optional<split::Card> chosen_gpu = gpu_;
    auto info = co_await launch_anywhere();
    if (!info && !config_.mtp_path.empty() && !stopping_) {
      leave_head(info.error().message);
      info = co_await launch_anywhere();
    }
    if (!info && !model_.projector.empty() && !stopping_) {
      leave_projector(info.error().message);
      take_gpu(chosen_gpu);
      info = co_await launch_anywhere();
    }
    if (!info) { co_return info.error(); }
    handlers_.on_ready(*info);
    tasks_.spawn(supervise());
    co_return *info;
  }

  void kill(Sentence reason) {
    if (!child_ || !child_->running()) { return; }
    kill_reason_ = std::move(reason);
    child_->kill();
    changed_.cancel();
  }

  asio::awaitable<void> stop() {
    stopping_ = true;
    changed_.cancel();
    client_.abort();
    co_await save_states();
    if (child_) { child_->terminate(kStopGrace); }
    co_await tasks_.drained();
    child_.reset();
    platform::remove_file(socket_path_);
  }

  [[nodiscard]] const std::string& socket_path() const { return socket_path_; }
  [[nodiscard]] bool is_stopped() const { return child_ && child_->is_stopped(); }
  [[nodiscard]] ServerTraits traits() const {
    ServerTraits traits = stock_
                              ? stock_->traits()
                              : ServerTraits{.sharing = {.slots = slots_for_one_prompt(config_)}};
    traits.owner_set_thinking = sets_thinking(config_);
    traits.habits = habits_of(config_, model_);
    traits.preset = preset_of(config_.model_path);
    return traits;
  }
  [[nodiscard]] std::vector<std::string> lacks() const {
    std::vector<std::string> lines = stock_ ? stock_->report() : std::vector<std::string>();
    for (const std::string& line : {left_gpu_, left_projector_, left_guesser_, left_head_}) {
      if (!line.empty()) { lines.push_back(line); }
    }
    if (is_on_disk_) { lines.emplace_back("the model runs slowly from disk: free some memory"); }
    return lines;
  }

 private:
  asio::awaitable<void> save_states() {
    if (!std::exchange(has_states_, false) || !child_ || exit_ || !kill_reason_.empty() ||
        child_->is_stopped()) {
      co_return;
    }
    net::HttpClient client(executor_, unix_endpoint(socket_path_), {.silence = kSavingMax});
    net::HttpRequest request{.method = "POST", .target = kSaveRoute};
    std::ignore = co_await client.fetch(std::move(request), 1024);
  }

  /// Counts the model, its projector, and `more` bytes.
  [[nodiscard]] bool has_room(std::uint64_t more) const {
    const auto shape = read_shape(config_.model_path, config_.slots);
    const auto room = config_.memory_bytes ? config_.memory_bytes : platform::free_memory_bytes();
    if (!shape || !room || (gpu_ && !config_.memory_bytes && config_.lent.empty())) { return true; }
    const std::uint64_t tokens = slot_tokens(config_, model_) * config_.slots;
    more += memory_to_see(model_.projector_bytes);
    return split::whole_bytes(*shape, tokens) + more <= *room + card_bytes();
  }

  [[nodiscard]] std::uint64_t card_bytes() const {
    return gpu_ && !gpu_->shares_memory ? gpu_->bytes : 0;
  }

  /// A model's shape, and so a lease, leaves out the copies that guesses need. They take less than
  /// its checkpoints.
  [[nodiscard]] bool has_room_for_states() const {
    static_assert(kRecurrentGuesses <= kCheckpoints);
    if (model_.state_bytes == 0) { return true; }
    const auto shape = read_shape(config_.model_path, config_.slots);
    const auto room = config_.memory_bytes ? config_.memory_bytes : platform::free_memory_bytes();
    const std::uint64_t tokens = slot_tokens(config_, model_) * config_.slots;
    return config_.lent.empty() && shape &&
           split::whole_bytes(*shape, tokens) + shape->extra_bytes +
                   memory_to_see(model_.projector_bytes) <=
               room.value_or(INT64_MAX) + card_bytes();
  }

  /// A head within the model's file counts as one of its layers.
  [[nodiscard]] std::uint64_t head_bytes() const {
    const auto head = check_gguf(config_.mtp_path);
    return head && !head->accessory.empty() ? 2 * head->bytes : 0;
  }

  void leave_head(const std::string& reason) {
    left_head_ = "the MTP head in " + std::exchange(config_.mtp_path, {}) + " is off: " + reason;
  }

  void leave_projector(const std::string& reason) {
    left_projector_ = "the model sees no pictures, because it runs without " +
                      std::exchange(model_.projector, {}) + ": " + reason;
    model_.projector_bytes = 0;
  }

  asio::awaitable<Result<EngineInfo>> launch_anywhere() {
    auto info = co_await launch();
    if (!info && gpu_ && config_.lent.empty()) {  // leases need another plan
      leave_gpu(info.error().message);
      info = co_await launch();
    }
    co_return info;
  }

  asio::awaitable<Result<void>> inspect_stock_program() {
    StockServer& stock = stock_.emplace(config_, model_);
    auto inspected = co_await stock.inspect(executor_);
    if (inspected && !stock.gpus().empty()) { gpu_ = split::Card{.name = stock.gpus()}; }
    co_return inspected;
  }

  void take_gpu(std::optional<split::Card> gpu) {
    gpu_ = std::move(gpu);
    if (!stock_) { config_.card = gpu_; }
    left_gpu_.clear();
  }

  void leave_gpu(const std::string& reason) {
    left_gpu_ = "the engine switches from the GPU to the processor: " + reason;
    gpu_.reset();
    if (config_.lent.empty()) { config_.card.reset(); }
  }

  /// Reports a loss, with what becomes of the GPU.
  void report_loss(Sentence loss, bool is_engines_fault) {
    // A request that has crashed the processor too may get one more attempt.
    const bool blames_gpu = is_engines_fault && gpu_ && !std::exchange(is_gpu_cleared_, false);
    const Instant now = net::steady_time();
    if (blames_gpu && gpu_failed_at_ && now - *gpu_failed_at_ < kGpuForgiven) {
      spare_gpu_ = gpu_;
      leave_gpu("it has failed there twice; the next start of the node tries the GPU again");
      loss = say("about", loss, left_gpu_);
    } else if (blames_gpu || (is_engines_fault && spare_gpu_)) {
      is_gpu_cleared_ = !blames_gpu;
      if (is_gpu_cleared_) { take_gpu(std::exchange(spare_gpu_, {})); }
      gpu_failed_at_ = blames_gpu ? std::optional(now) : std::nullopt;
      loss = say("about", loss, "the GPU gets another try");
    }
    handlers_.on_lost(loss, is_engines_fault && !blames_gpu);
  }

  asio::awaitable<void> supervise() {
    Duration pause = kPauseFirst;
    while (!stopping_) {
      const auto ready_at = std::chrono::steady_clock::now();
      const bool had_socket = co_await child_ended();
      if (stopping_) { co_return; }
      if (std::chrono::steady_clock::now() - ready_at > kSettled) { pause = kPauseFirst; }
      report_loss(say("engine_restarts", why_it_ended()), had_socket);
      co_await restart(pause);
    }
  }

  /// Tries until it succeeds or the supervisor is stopped. Increases `pause` for the next time.
  asio::awaitable<void> restart(Duration& pause) {
    while (!stopping_) {
      const Duration least = gpu_ ? kGpuResetTime : Duration::zero();
      co_await wait(std::max(pause, least));
      pause = next_pause(pause, {}, kPauseMax);
      if (stopping_) { co_return; }
      if (const auto file = check_gguf(config_.model_path); !file) {  // its disk may come back
        report_loss(say("engine_not_restarted", file.error().message), false);
        continue;
      }
      if (!model_.projector.empty() && !platform::status_of(model_.projector)) {
        leave_projector("it is gone");
      }
      const auto info = co_await launch();
      if (stopping_) { co_return; }
      if (info) {
        handlers_.on_ready(*info);
        co_return;
      }
      report_loss(say("engine_not_restarted", info.error().message), true);
    }
  }

  /// Starts the server, and waits until it is ready. After an error no child is left.
  asio::awaitable<Result<EngineInfo>> launch() {
    for (int lost_sockets = 0;;) {
      auto info = co_await launch_once();
      if (!info && info.error().kind == Error::Kind::Unreachable && ++lost_sockets < 3) {
        continue;
      }
      if (!info || !stock_) { co_return info; }
      const auto verdict = co_await stock_->examine(client_);
      if (verdict && *verdict == StockServer::Verdict::Ready) { co_return info; }
      child_.reset();
      if (!verdict) { co_return verdict.error(); }
    }
  }

  [[nodiscard]] ChildCommand command() const {
    if (stock_) { return stock_->command(socket_path_, gpu_.has_value()); }
    return {.program = config_.program,
            .arguments = engine_arguments(config_, model_, socket_path_, gpu_.has_value(),
                                          platform::free_memory_bytes()),
            // llama.cpp reads every flag from the environment too, including those that the node
            // sets.
            .dropped_environment = "LLAMA_"};
  }

  /// Moves the socket to a new folder if its own was removed. Another user may have taken the name.
  Result<void> mend_folder() {
    const auto status = platform::status_of(config_.socket_directory);
    if (status && status->is_own) { return {}; }
    (void)make_private_folders(
        std::filesystem::path(config_.socket_directory).parent_path().string());
    auto folder = ScratchFolder::make();
    if (!folder) { return folder.error(); }
    config_.socket_directory = new_folder_.emplace(*std::move(folder)).path();
    socket_path_ = socket_in(config_.socket_directory);
    client_ = net::HttpClient(executor_, unix_endpoint(socket_path_));
    return {};
  }

  asio::awaitable<Result<EngineInfo>> launch_once() {
    if (const Result<void> mended = mend_folder(); !mended) { co_return mended.error(); }
    platform::remove_file(socket_path_);  // left by an earlier run; the server could not bind to it
    exit_.reset();
    kill_reason_ = {};
    has_states_ = false;
    // Other users could read the key in an argument, and other children in the environment.
    auto [key, to_key] = platform::File::pipe();
    std::ignore = std::exchange(to_key, {}).write(config_.states.key);
    ChildCommand with_key = command();
    with_key.input = key.descriptor();
    auto child = ChildProcess::start(executor_, std::move(with_key),
                                     {handlers_.on_line, [this](const ChildExit& exit) {
                                        exit_ = exit;
                                        changed_.cancel();
                                      }});
    if (!child) { co_return child.error(); }
    child_ = std::move(*child);
    auto info = co_await wait_until_ready();
    if (!info) { child_.reset(); }
    co_return info;
  }

  asio::awaitable<Result<EngineInfo>> wait_until_ready() {
    const auto loaded = co_await wait_until_loaded();
    if (!loaded) { co_return loaded.error(); }
    auto info = co_await fetch_info(client_);
    if (!info) { co_return info.error(); }
    if (!child_) { co_return Error{why_it_ended()}; }  // stop() has come meanwhile
    if (gpu_ && info->gpu_share > 0) { info->gpu = gpu_->name; }
    info->process = child_->pid();
    if (stock_) { info->has_foreign_cache = true; }
    info->is_elsewhere = !config_.rpc_workers.empty();
    info->chats = model_.pooling == Pooling::None && !model_.is_reranker;
    info->context_is_automatic = config_.context_may_grow;
    const bool is_whole = !stock_ && !config_.is_split();
    info->reads_together = is_whole && !gpu_;
    // The help needs a cache of its own, for which an owner's limit has no room.
    info->helps_members = is_whole && !config_.memory_bytes;
    info->guesses = config_.guesses;
    info->has_guesser = !config_.guesser_path.empty();
    const std::uint64_t cache = prompt_cache_mib(config_, model_, platform::free_memory_bytes());
    info->extra_bytes = (cache << 20U) + memory_to_see(model_.projector_bytes) + head_bytes();
    if (model_.is_recurrent || model_.has_sliding_window) {
      info->extra_bytes += (cache << 20U) / 2;  // see kCheckpoints
    }
    if (const auto guesser = read_shape(config_.guesser_path)) {
      info->extra_bytes += guesser_bytes(*guesser);
    }
    info->reads_ahead = !stock_ && can_read_ahead(config_, model_);
    std::string anything = every_kind_of_character();
    const auto tokens = co_await tokenize(client_, std::move(anything));
    has_states_ = info->has_states = !stock_ && (cache > 0 || config_.states.quota_bytes > 0);
    if (tokens) { co_return *info; }
    if (exit_ || stopping_) { co_return Error{why_it_ended()}; }
    co_return Error{"the tokenizer of " + config_.model_path +
                    " cannot process arbitrary text (no byte fallback): text from a peer could "
                    "make it fail; choose another model"};
  }

  asio::awaitable<Result<void>> wait_until_loaded() {
    const auto give_up_at =
        std::chrono::steady_clock::now() + (config_.lent.empty() ? kLoadingMax : kLendingMax);
    Duration pause = kPollFirst;
    for (bool had_socket = false; !exit_ && !stopping_;) {
      const bool has_socket = platform::status_of(socket_path_).has_value();
      if (!has_socket && (had_socket || !platform::status_of(config_.socket_directory))) {
        co_return Error{socket_is_gone(), Error::Kind::Unreachable};
      }
      had_socket = has_socket;
      const bool healthy = co_await is_healthy(client_);
      if (healthy) { co_return Result<void>(); }
      if (std::chrono::steady_clock::now() > give_up_at) {
        co_return Error{say("engine_load_late", config_.model_path)};
      }
      if (!exit_ && !stopping_) { co_await wait(pause); }
      pause = std::min(pause * 3 / 2, kPollMax);
    }
    if (stopping_) { co_return Error{"the engine is being stopped"}; }
    co_return Error{say("engine_start_failed", why_it_ended(), telling_line(child_->last_lines()))};
  }

  [[nodiscard]] std::string socket_is_gone() const {
    return "the engine's socket " + socket_path_ + " was removed";
  }

  /// Returns when the child has ended, or was killed and can't end because a driver holds it.
  /// Returns false if it was killed because its socket is gone.
  asio::awaitable<bool> child_ended() {
    bool has_socket = true;
    while (!exit_ && kill_reason_.empty()) {
      co_await wait(kLookAtSocketEvery);
      has_socket = exit_ || stopping_ || platform::status_of(socket_path_);
      if (!has_socket) { kill(socket_is_gone()); }
    }
    if (exit_ || stopping_) { co_return has_socket; }
    co_await wait(kKilledMax);
    if (!stopping_) { child_.reset(); }
    co_return has_socket;
  }

  /// Waits for a change, at most for `time`. The caller must check for changes before it waits.
  asio::awaitable<void> wait(Duration time) { co_await net::sleep_for(changed_, time); }

  [[nodiscard]] Sentence why_it_ended() const {
    if (!kill_reason_.empty()) { return kill_reason_; }
    if (!exit_) { return say("engine_stopped"); }
    const bool is_killed = exit_->was_killed();  // and not by the node
    return is_killed ? say("engine_killed", to_string(*exit_))
                     : say("engine_ended", to_string(*exit_));
  }

  asio::any_io_executor executor_;
  EngineConfig config_;
  Handlers handlers_;
  std::string socket_path_;
  asio::steady_timer changed_;  // a condition variable: cancelled at each change
  net::HttpClient client_;
  GgufSummary model_;
  bool is_on_disk_ = false;
  bool has_states_ = false;               // and has loaded its model
  std::optional<split::Card> gpu_;        // the one that the engine uses
  std::optional<split::Card> spare_gpu_;  // one that has worked, and was left
  std::optional<Instant> gpu_failed_at_;
  bool is_gpu_cleared_ = false;              // the last loss was on the processor
  std::optional<ScratchFolder> new_folder_;  // in place of a removed one
  std::string left_gpu_;                     // a line that says why it no longer does
  std::string left_guesser_;
  std::string left_projector_;        // likewise
  std::string left_head_;             // likewise
  std::optional<StockServer> stock_;  // empty: the server is the bundled one
  std::unique_ptr<ChildProcess> child_;
  std::optional<ChildExit> exit_;
  Sentence kill_reason_;
  bool stopping_ = false;
  net::TaskGroup tasks_;
};

EngineSupervisor::EngineSupervisor(asio::any_io_executor executor, EngineConfig config,
                                   Handlers handlers)
    : impl_(std::make_unique<Impl>(executor, std::move(config), std::move(handlers))) {}
EngineSupervisor::~EngineSupervisor() = default;

asio::awaitable<Result<EngineInfo>> EngineSupervisor::start() { return impl_->start(); }
void EngineSupervisor::kill(Sentence reason) { impl_->kill(std::move(reason)); }
asio::awaitable<void> EngineSupervisor::stop() { return impl_->stop(); }
const std::string& EngineSupervisor::socket_path() const { return impl_->socket_path(); }
ServerTraits EngineSupervisor::traits() const { return impl_->traits(); }
std::vector<std::string> EngineSupervisor::lacks() const { return impl_->lacks(); }
bool EngineSupervisor::is_stopped() const { return impl_->is_stopped(); }

}  // namespace murmur::engine
