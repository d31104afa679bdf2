#include "daemon/device/hosted_model.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/say.h"
#include "daemon/device/engine_host.h"
#include "daemon/device/model_list.h"
#include "daemon/device/trial.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/withheld.h"
#include "engine/gguf_shape.h"
#include "engine/launch.h"
#include "models/members/shared_models.h"
#include "platform/desktop.h"
#include "platform/process.h"

namespace murmur::daemon {
namespace asio = boost::asio;

namespace {

/// Returns the size of the node's model if members can copy it.
std::uint32_t offered_mebibytes(const NodeConfig& config) {
  const models::Store store(models_folder(config));
  for (const models::StoredModel& model : store.models()) {
    if (is_same_file(model.path, config.model_path) && is_public(model) &&
        !is_withheld(config.withheld, model) && models::shared_manifest(store, model.name)) {
      return static_cast<std::uint32_t>(model.bytes >> 20U) + 1;
    }
  }
  return 0;
}

}  // namespace

HostedModel::HostedModel(asio::any_io_executor executor, NodeConfig& config, const StartPlan& plan,
                         EngineLink& link)
    : executor_(std::move(executor)),
      config_(config),
      plan_(plan),
      link_(link),
      room_(config.memory_bytes, [&link] { return platform::own_memory_of(link.info().process); }),
      meter_(executor_, config.threads),
      tasks_(executor_, net::stop_for_bug) {}

void HostedModel::borrow_from(NodeLending& lending, std::string own_fingerprint,
                              std::string data_folder) {
  lending_ = &lending;
  planner_.emplace(config_.name, std::move(own_fingerprint), lending, meter_);
  data_folder_ = std::move(data_folder);
}

Result<void> HostedModel::prepare() {
  if (config_.has_no_model) { return {}; }
  auto host = EngineHost::create(executor_, config_, plan_, link_);
  if (!host) { return host.error(); }
  host_ = *std::move(host);
  link_.attach(host_->engine());
  return {};
}

asio::awaitable<Result<void>> HostedModel::start() {
  Result<void> loaded;
  if (path()) { loaded = co_await find_card(); }
  if (loaded && (config_.card || !host_)) { loaded = prepare(); }
  if (loaded) { loaded = co_await load(); }
  loading_ = false;
  co_return loaded;
}

asio::awaitable<Result<void>> HostedModel::set_aside(Sentence why) {
  fault_ = std::move(why);
  // A model that only stood in for a missing one is not the owner's choice.
  if (config_.missing_model.empty()) { config_.missing_model = model_source(config_); }
  co_return co_await use("");
}

Sentence HostedModel::fault() const {
  return !loading_ && platform::status_of(config_.missing_model) ? fault_ : Sentence();
}

bool HostedModel::has_file(const std::string& path) const {
  return is_same_file(path, config_.model_path) || is_same_file(path, config_.missing_model);
}

asio::awaitable<Result<void>> HostedModel::load() {
  if (config_.has_no_model) {
    link_.expect("");
    link_.do_without(say("no_model"));
    co_return Result<void>();
  }
  identify();
  if (config_.memory_bytes && !config_.rpc_workers.empty()) {
    spdlog::warn("--memory does not limit a model with --rpc, whose layers llama.cpp places");
  }
  std::optional<Sized> file = sized(config_);
  const std::uint64_t bytes = file ? main_bytes(file->model) : 0;
  if (!file || file->model.whole_bytes() <= room_.bytes()) { co_return co_await load_whole(bytes); }
  const Sentence lack = lack_of(file->model);
  const bool fits_with_card = file->model.alone_in(room_.bytes()).has_value();
  const bool may_fit = may_fit_after_all(*file);
  if (fits_with_card || may_fit) {
    if (!fits_with_card) { spdlog::warn("{} may not fit into the free memory", file->model.name); }
    Result<void> whole = co_await load_whole(bytes);
    if (stopping_ || (whole && (may_fit || !link_.info().gpu.empty()))) { co_return whole; }
    if (fits_with_card) { file->model.card.reset(); }
    if (!whole) { spdlog::warn("{}", whole.error().message.text()); }
    link_.do_without(lack);
    co_await unload();
  }
  if (stopping_) { co_return Error{say("node_stopping")}; }
  if (!can_split()) { co_return Error{lack}; }
  co_return load_split(file->model);
}

void HostedModel::identify() {
  // Only members compare hashes. The stored batches of other nodes know their model by its name.
  if (!config_.cluster.enabled) { return; }
  const std::string sample = hash_of_model_source(config_);
  link_.set_hashes({sample, ""});
  if (!sample.empty() && !config_.model_path.empty() && lending_ != nullptr) {
    identity_ = std::make_shared<ModelIdentity>(config_.model_path, sample, data_folder_);
    link_.set_hashes(identity_->hashes({}));
    watch_identity();
  }
  link_.set_offered(offered_mebibytes(config_));
}

void HostedModel::watch_identity() {
  const bool is_reading = link_.hashes().whole.empty();
  identity_timer_.expires_after(std::chrono::milliseconds(is_reading ? 50 : 2000));
  identity_timer_.async_wait([this, watched = std::weak_ptr(identity_)](const auto& cancelled) {
    const std::shared_ptr<ModelIdentity> identity = watched.lock();
    if (cancelled || !identity) { return; }
    std::vector<ModelHashes> others;
    for (const LivingMember& it : lending_->members()) {
      others.push_back({it.meta.model_hash, it.meta.weights_hash});
    }
    link_.set_hashes(identity->hashes(others));
    watch_identity();
  });
}

bool HostedModel::may_fit_after_all(const Sized& file) const {
  if (config_.memory_bytes) { return false; }
  return !can_split() ||  // it may run from the disk, slowly
         (file.may_need_less && split::whole_bytes(file.model.shape, 0) <= room_.bytes());
}

asio::awaitable<Result<void>> HostedModel::find_card() {
  if (config_.gpu == "off" || !config_.engine_program.empty() || config_.is_gpu_measured) {
    co_return Result<void>();
  }
  std::string program = platform::program_to_restart();
  const engine::Gpu gpu = co_await engine::measure_gpu(executor_, std::move(program));
  const bool is_required = config_.gpu == "on";
  if (!gpu.card && is_required && !config_.has_no_model) {
    co_return Error{"--gpu on: found no GPU that llama.cpp can use; " +
                    (gpu.fault.empty() ? "is its driver installed?" : gpu.fault)};
  }
  config_.is_gpu_measured = gpu.card || !is_required;
  config_.card = is_required || gpu.is_worth_using() ? gpu.card : std::nullopt;
  link_.set_gpu({});
  const bool is_news = gpu.card || (!gpu.fault.empty() && !platform::gpu_advice().empty());
  spdlog::log(is_news ? spdlog::level::info : spdlog::level::debug, "GPU: {}; models use the {}",
              gpu.in_words().empty() ? "none" : gpu.in_words(), config_.card ? "GPU" : "processor");
  if (std::optional<split::Card>& card = config_.card) {
    const std::uint64_t most = std::min(card->bytes, config_.gpu_memory_bytes.value_or(UINT64_MAX));
    card->bytes = most;
    card->is_required = is_required;
    link_.set_gpu({static_cast<std::uint32_t>(most / 1'000'000),
                   static_cast<std::uint32_t>(card->speeds[split::kUsualType] / 1e6)});
  }
  link_.announce({});
  co_return Result<void>();
}

std::uint64_t HostedModel::main_bytes(const WantedModel& model) {
  const auto placed = model.alone_in(INT64_MAX);
  return placed ? placed->shares.front().bytes : model.whole_bytes();
}

std::uint64_t HostedModel::card_bytes() const {
  const std::optional<Sized> file = whole_ || !config_.card ? std::nullopt : sized(config_);
  const WantedModel* const model = whole_ ? &*whole_ : (file ? &file->model : nullptr);
  return model != nullptr && model->card ? std::min(model->whole_bytes(), model->card->bytes) : 0;
}

split::Device HostedModel::device() {
  constexpr double kToyTokensPerS = 300;  // beyond this, the weights do not decide the speed
  split::Device device{config_.name, INT64_MAX, meter_.known(), 0, config_.card};
  if (whole_ && link_.info().gpu.empty()) { device.card.reset(); }  // it has failed in use
  const auto placed =
      whole_ ? split::place_alone(whole_->shape, whole_->tokens, device) : std::nullopt;
  for (const bool is_prefill : {false, true}) {
    std::vector<double> paces = link_.paces(is_prefill);
    if (!placed || placed->tokens_per_s <= 0 || placed->tokens_per_s > kToyTokensPerS) { break; }
    const double predicted = is_prefill ? placed->prompt_tokens_per_s : placed->tokens_per_s;
    // Far slower answers have shared the device with other work.
    std::erase_if(paces, [&](double it) { return it < 0.6 * predicted || it > 2 * predicted; });
    std::ranges::sort(paces);
    if (paces.size() >= 3) {
      corrections_.at(is_prefill ? 1 : 0) = paces[paces.size() / 2] / predicted;
    }
  }
  for (auto& [type, speed] : device.card ? device.card->speeds : device.speeds) {
    speed *= corrections_.at(type < split::kPrefill ? 0 : 1);
  }
  device.bytes = room_.bytes();
  return device;
}

asio::awaitable<Result<void>> HostedModel::load_whole(std::uint64_t bytes) {
  if (stopping_) { co_return Error{say("node_stopping")}; }
  const std::shared_ptr<EngineHost> host = host_;
  room_.begin_loading(bytes);
  const auto info = co_await host->start();
  if (const auto file = info ? sized(config_) : std::nullopt) {  // its context may have grown
    whole_ = file->model;
    whole_->tokens = std::uint64_t{config_.slots} * info->context_tokens;
    if (info->gpu.empty()) { whole_->card.reset(); }
    room_.raise_need(main_bytes(*whole_));
  }
  room_.end_loading();
  if (info) { co_return Result<void>(); }
  room_.unload();
  co_return info.error();
}

Result<void> HostedModel::load_split(WantedModel model) {
  auto engine = engine_config_of(config_, plan_);
  if (!engine) { return engine.error(); }
  auto folder = ScratchFolder::make();
  if (!folder) { return folder.error(); }
  split_ = std::make_shared<SplitEngine>(
      executor_, SplitEngine::Around{link_, *lending_, *planner_, room_, tasks_, data_folder_},
      std::move(model), hash_of_model_source(config_), *std::move(engine), *std::move(folder));
  link_.attach(*split_);
  split_->launch();
  return {};
}

asio::awaitable<Result<void>> HostedModel::use(std::string path) {
  if (stopping_) { co_return Error{say("node_stopping")}; }
  if (loading_) { co_return Error{say("model_loading")}; }
  const bool is_doubted = std::exchange(doubted_, {}) == path && !path.empty() && !has_file(path);
  if (path != config_.model_path) { config_.least_context = 0; }
  NodeConfig next = config_;
  next.model_path = path;
  // The present model goes on if the new one's file is unusable, or if it can't be placed.
  const auto usable = engine_config_of(next, plan_);
  if (!usable && !path.empty()) { co_return usable.error(); }
  loading_ = true;
  Result<void> changed;
  if (const std::optional<Sized> file = sized(next)) {
    const auto placed =
        preview(file->model.name, file->model.shape, file->model.tokens / next.slots);
    const bool may_use_disk = file->model.card && !config_.memory_bytes;
    if (!placed && !may_use_disk && !may_fit_after_all(*file)) { changed = placed.error(); }
  }
  if (changed) {
    std::string before = config_.model_path;
    link_.hold(is_doubted);
    changed = co_await replace(std::move(path));
    if (const std::shared_ptr<SplitEngine> split = split_; changed && split) {
      changed = co_await split->first_attempt();
    }
    constexpr std::uint64_t kToyParameters =
        100'000'000;  // such a one is not meant to know anything
    if (changed && is_doubted && link_.info().parameters >= kToyParameters) {
      changed = co_await try_model(link_);
    }
    if (!changed && is_doubted) { link_.detach(say("other_model_loading")); }
    link_.hold(false);
    if (!changed && !stopping_) {
      config_.least_context = 0;
      const Result<void> restored = co_await replace(std::move(before));
      if (!restored) { spdlog::error("the node has no model now: {}", restored.error().message); }
    }
  } else {
    config_.least_context = 0;
  }
  loading_ = false;
  co_return changed;
}

asio::awaitable<Result<void>> HostedModel::replace(std::string path) {
  link_.detach(say("other_model_loading"));
  identity_.reset();
  co_await unload();
  config_.has_no_model = path.empty();
  config_.model_path = std::move(path);
  config_.is_gpu_measured = false;  // its driver may have come, or a game may have ended
  const Result<void> found = co_await find_card();
  if (stopping_) { co_return Error{say("node_stopping")}; }
  if (!found) { co_return found; }
  if (const Result<void> prepared = prepare(); !prepared) { co_return prepared; }
  co_return co_await load();
}

asio::awaitable<void> HostedModel::unload() {
  const std::shared_ptr<SplitEngine> split = split_;
  const std::shared_ptr<EngineHost> host = host_;
  if (split) { co_await split->stop(); }
  if (host) { co_await host->stop(); }
  split_.reset();
  whole_.reset();
  room_.unload();
}

asio::awaitable<Result<void>> HostedModel::bring_in() {
  Result<void> loaded;
  if (path()) { loaded = co_await find_card(); }
  if (loaded) { loaded = prepare(); }
  if (!loaded) { co_return loaded; }
  identify();  // the file may have been replaced meanwhile
  const std::optional<Sized> file = sized(config_);
  loaded = co_await load_whole(file ? main_bytes(file->model) : 0);
  if (!loaded) { co_await unload(); }
  co_return loaded;
}

void HostedModel::begin_stop() {
  stopping_ = true;
  if (split_) { split_->wind_down(); }
}

asio::awaitable<void> HostedModel::stop() {
  stopping_ = true;
  identity_.reset();
  identity_timer_.cancel();
  co_await unload();
}

Result<std::string> HostedModel::path() const {
  if (config_.model_path.empty() && !config_.has_no_model) { return Error{say("no_own_model")}; }
  return Result<std::string>(boost::system::in_place_value,
                             config_.has_no_model ? "" : model_source(config_));
}

Result<std::string> HostedModel::widen(std::uint32_t wanted, bool is_for_member) {
  using Path = Result<std::string>;
  if (is_for_member && config_.work_for == kWorkForSelf) {
    return Error{"it works only for itself"};
  }
  const std::uint32_t present = link_.info().context_tokens;
  if (present >= wanted) { return Path(boost::system::in_place_value); }
  const auto summary = engine::check_gguf(config_.model_path);
  std::optional<Sized> file = sized(config_);
  if (!summary || !file) { return Error{"the node runs no model file of its own"}; }
  if (summary->context_tokens > 0 && summary->context_tokens < wanted) {
    wanted = static_cast<std::uint32_t>(summary->context_tokens);
  }
  if (present >= wanted) { return Error{"the model was not trained for more"}; }
  if (config_.is_context_set) { return Error{"the node was started with --ctx"}; }
  file->model.tokens = std::uint64_t{config_.slots} * wanted;
  if (!split_ && !file->model.alone_in(room_.bytes())) {  // use() asks the lenders
    return Error{"the model would need " + std::to_string(file->model.whole_bytes() / 1'000'000) +
                 " MB, and has " + std::to_string(room_.bytes() / 1'000'000)};
  }
  config_.least_context = wanted;
  return Path(boost::system::in_place_value, config_.model_path);
}

bool HostedModel::is_loading() const {
  return loading_ || (split_ && split_->standing().placement && !link_.ready());
}

ModelStanding HostedModel::placement() const {
  return split_ ? split_->standing() : ModelStanding();
}

Result<split::Placement> HostedModel::preview(const std::string& name,
                                              const split::ModelShape& shape,
                                              std::uint64_t trained_tokens) {
  const WantedModel model{name, shape, tokens(trained_tokens), config_.card};
  const std::uint64_t room = room_.bytes();
  if (auto alone = split::place_alone(shape, model.tokens, device())) { return *std::move(alone); }
  if (!can_split()) { return Error{lack_of(model)}; }
  auto placed = planner_->preview(model, room);
  if (!placed) { return Error{placed.error().why}; }
  return *std::move(placed);
}

std::uint64_t HostedModel::tokens(std::uint64_t trained_tokens) const {
  const std::uint64_t wanted = std::max(config_.context_tokens, config_.least_context);
  return config_.slots * (trained_tokens > 0 ? std::min(wanted, trained_tokens) : wanted);
}

bool HostedModel::is_head() const {
  const ModelStanding standing = placement();
  return split_ != nullptr && (!standing.placement || standing.placement->is_split());
}

std::uint64_t HostedModel::estimated_bytes(std::uint64_t tokens_max) const {
  std::optional<Sized> file = sized(config_);
  if (!file) { return 0; }
  file->model.tokens = std::min(file->model.tokens, tokens_max);
  return main_bytes(file->model) + engine::memory_to_see(file->projector_bytes);
}

std::optional<HostedModel::Sized> HostedModel::sized(const NodeConfig& config) const {
  if (config.model_path.empty() || !config.rpc_workers.empty()) { return std::nullopt; }
  const auto summary = engine::check_gguf(config.model_path);
  auto shape = engine::read_shape(config.model_path, config.slots);
  if (!summary || !shape || !summary->accessory.empty()) { return std::nullopt; }  // reported later
  return Sized{{std::filesystem::path(config.model_path).stem().string(), *std::move(shape),
                tokens(summary->context_tokens), config.gpu == "off" ? std::nullopt : config.card},
               summary->has_sliding_window || !config.engine_arguments.empty(),
               summary->projector_bytes};
}

bool HostedModel::can_split() const { return planner_ && config_.engine_program.empty(); }

Sentence HostedModel::lack_of(const WantedModel& model) const {
  return too_big(model, room_.bytes(),
                 planner_ || !config_.engine_program.empty() ? say("split_not_possible")
                                                             : say("split_needs_cluster"));
}

namespace {

const std::string& source_file(const NodeConfig& config) {
  return config.model_path.empty() ? config.script_path : config.model_path;
}

}  // namespace

std::string model_source(const NodeConfig& config) {
  if (!config.engine_url.empty()) { return config.engine_url; }
  if (config.has_no_model) { return std::string(kNoModel); }
  return std::filesystem::absolute(source_file(config)).string();
}

std::string hash_of_model_source(const NodeConfig& config) {
  if (!config.engine_url.empty() || config.has_no_model) { return ""; }
  const auto hash = model_hash(source_file(config));
  return hash ? *hash : std::string();
}

}  // namespace murmur::daemon
