#include "daemon/device/engine_host.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <string>
#include <string_view>
#include <utility>

#include "base/encoding.h"
#include "base/text.h"
#include "daemon/settings/data_folder.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "engine/llama_engine.h"
#include "engine/remote_engine.h"
#include "engine/script.h"
#include "engine/scripted_engine.h"
#include "models/advice.h"
#include "models/names.h"
#include "models/store.h"
#include "net/asio.h"
#include "net/crypto/sha256.h"
#include "net/endpoint.h"
#include "net/server_probe.h"
#include "platform/files.h"
#include "platform/text_files.h"

namespace murmur::daemon {
namespace {

namespace asio = boost::asio;

class LlamaHost final : public EngineHost {
 public:
  LlamaHost(asio::any_io_executor executor, ScratchFolder folder, engine::EngineConfig config,
            engine::EngineSink& sink)
      : folder_(std::move(folder)),
        workers_(config.rpc_workers),
        pause_(executor),
        engine_(std::move(executor), std::move(config), sink,
                [](const std::string& line) { spdlog::debug("engine: {}", line); }) {}

  asio::awaitable<Result<engine::EngineInfo>> start() override {
    for (const std::string& worker : workers_) {
      const Result<void> listens = co_await wait_for(worker);
      lacks_server_ = !listens;
      if (!listens) { co_return listens.error(); }
    }
    auto info = co_await engine_.launch();
    if (!info) { co_return info; }
    for (const std::string& line : engine_.lacks()) { spdlog::info("engine: {}", line); }
    co_return info;
  }
  [[nodiscard]] bool lacks_server() const override { return lacks_server_; }
  asio::awaitable<void> stop() override {
    stopping_ = true;
    pause_.cancel();
    return engine_.stop();
  }
  engine::Engine& engine() override { return engine_; }

 private:
  /// Waits for a worker of --rpc, whose device may boot later than this one.
  asio::awaitable<Result<void>> wait_for(std::string worker) {
    const auto named = net::parse_host_port(worker);
    if (!named || !named->port) { co_return Result<void>(); }  // the engine reports that
    const net::Endpoint endpoint{.host = named->host, .port = *named->port};
    const Instant end = net::steady_time() + std::chrono::minutes(2);
    for (bool is_first = true;; is_first = false) {
      const Result<void> listens = co_await net::probe_server(endpoint);
      if (listens && !stopping_) { co_return listens; }
      const std::string why = "--rpc " + worker + ": cannot connect: " +
                              (listens ? "the node is stopping" : listens.error().message);
      if (stopping_ || net::steady_time() > end) { co_return Error{why}; }
      if (is_first) { spdlog::info("engine: {}; waiting for it", why); }
      co_await net::sleep_for(pause_, std::chrono::seconds(1));
    }
  }

  ScratchFolder folder_;  // of the engine's socket
  std::vector<std::string> workers_;
  asio::steady_timer pause_;
  bool stopping_ = false;
  bool lacks_server_ = false;
  engine::LlamaEngine engine_;
};

class RemoteHost final : public EngineHost {
 public:
  RemoteHost(asio::any_io_executor executor, engine::RemoteConfig config, engine::EngineSink& sink)
      : engine_(std::move(executor), std::move(config), sink,
                [](const std::string& line) { spdlog::info("engine: {}", line); }) {}

  asio::awaitable<Result<engine::EngineInfo>> start() override { return engine_.launch(); }
  [[nodiscard]] bool lacks_server() const override { return engine_.lacks_server(); }
  asio::awaitable<void> stop() override { return engine_.stop(); }
  engine::Engine& engine() override { return engine_; }

 private:
  engine::RemoteEngine engine_;
};

class ScriptedHost final : public EngineHost {
 public:
  ScriptedHost(asio::any_io_executor executor, engine::Script script,
               prompt::PromptTemplates templates, engine::EngineSink& sink)
      : engine_(std::move(executor), std::move(script), sink, std::move(templates)) {}

  asio::awaitable<Result<engine::EngineInfo>> start() override {
    engine_.launch();
    co_return engine_.info();
  }
  asio::awaitable<void> stop() override { co_return; }
  engine::Engine& engine() override { return engine_; }

 private:
  engine::ScriptedEngine engine_;
};

Result<std::unique_ptr<EngineHost>> host_model(asio::any_io_executor executor,
                                               const NodeConfig& config, const StartPlan& plan,
                                               engine::EngineSink& sink) {
  auto engine = engine_config_of(config, plan);
  if (!engine) { return engine.error(); }
  auto folder = ScratchFolder::make();
  if (!folder) { return folder.error(); }
  engine->socket_directory = folder->path();
  return std::unique_ptr<EngineHost>(std::make_unique<LlamaHost>(
      std::move(executor), *std::move(folder), *std::move(engine), sink));
}

Result<std::unique_ptr<EngineHost>> host_remote(asio::any_io_executor executor,
                                                const NodeConfig& config, const StartPlan& plan,
                                                engine::EngineSink& sink) {
  auto remote = remote_config(config);
  if (!remote) { return remote.error(); }
  remote->templates = templates_from(plan.templates);
  if (!net::keeps_secrets(remote->url)) {
    spdlog::warn("prompts are sent to {} unencrypted", net::to_string(remote->url));
  }
  return std::unique_ptr<EngineHost>(
      std::make_unique<RemoteHost>(std::move(executor), *std::move(remote), sink));
}

Result<std::unique_ptr<EngineHost>> host_script(asio::any_io_executor executor,
                                                const NodeConfig& config, const StartPlan& plan,
                                                engine::EngineSink& sink) {
  auto script = engine::load_script(config.script_path);
  if (!script) { return script.error(); }
  return std::unique_ptr<EngineHost>(std::make_unique<ScriptedHost>(
      std::move(executor), *std::move(script), templates_from(plan.templates), sink));
}

/// Sets the paths of the small model and of the MTP head. The files' contents say what they are.
void find_guessers(const NodeConfig& config, const engine::GgufSummary& model,
                   engine::EngineConfig& engine) {
  const bool has_mtp =
      engine::architecture_of(model.architecture, model.architecture.ends_with("moe")).has_mtp;
  const auto is_head = [&](const std::string& path) {
    const auto file = engine::check_gguf(path);
    return file && file->architecture == model.architecture + "-assistant" &&
           std::ranges::any_of(file->tensors, [&](const engine::GgufTensor& it) {
             return it.name.starts_with("nextn.") && it.rows == model.width;
           });
  };
  for (const engine::GgufTensor& it : model.tensors) {
    if (has_mtp && it.name.ends_with(".nextn.eh_proj.weight")) {
      engine.mtp_path = config.model_path;
    }
  }
  if (engine.is_guesser_chosen) {
    (is_head(config.guesser) ? engine.mtp_path : engine.guesser_path) = config.guesser;
    return;
  }
  const auto figures = models::figures_of(config.model_path);
  const std::string relative = figures ? models::judged(*figures).guesser : "";
  const models::Store store(models_folder(config));
  if (const auto stored = store.find(relative)) { engine.guesser_path = stored->path; }
  for (const models::StoredModel& it : store.models()) {
    if (has_mtp && it.name.starts_with("mtp-") && is_head(it.path)) { engine.mtp_path = it.path; }
  }
}

}  // namespace

std::string models_folder(const NodeConfig& config) {
  if (!config.cluster.data_folder.empty()) { return config.cluster.data_folder + "/models"; }
  const Result<std::string> folder = default_data_folder();
  return folder ? *folder + "/models" : "";
}

Result<engine::EngineConfig> engine_config_of(const NodeConfig& config, const StartPlan& plan) {
  const auto summary = engine::check_gguf(config.model_path);
  if (!summary) { return summary.error(); }
  auto templates = templates_from(plan.templates, *summary);
  if (!templates) { return Error{config.model_path + ": " + templates.error().message}; }
  engine::EngineConfig engine;
  engine.model_path = config.model_path;
  engine.slots = config.slots;
  engine.context_tokens = std::max(config.context_tokens, config.least_context);
  engine.context_may_grow = !config.is_context_set;
  engine.threads = config.threads;
  engine.gpu = config.gpu == "auto" ? engine::GpuUse::Auto
               : config.gpu == "on" ? engine::GpuUse::On
                                    : engine::GpuUse::Off;
  if (config.gpu != "off") { engine.card = config.card; }
  engine.prompt_cache_mib = config.prompt_cache_mib;
  engine.stock_program = config.engine_program;
  if (config.engine_program.empty()) { engine.states = plan.states; }
  engine.rpc_workers = config.rpc_workers;
  engine.memory_bytes = config.memory_bytes;
  engine.extra_arguments = config.engine_arguments;
  engine.guesses = config.guesser != kGuesserOff && config.engine_program.empty();
  engine.is_guesser_chosen = engine.guesses && config.guesser != kGuesserAuto;
  if (engine.guesses) { find_guessers(config, *summary, engine); }
  engine.templates = *std::move(templates);
  return engine;
}

Result<std::unique_ptr<EngineHost>> EngineHost::create(asio::any_io_executor executor,
                                                       const NodeConfig& config,
                                                       const StartPlan& plan,
                                                       engine::EngineSink& sink) {
  if (!config.engine_url.empty()) { return host_remote(std::move(executor), config, plan, sink); }
  return config.script_path.empty() ? host_model(std::move(executor), config, plan, sink)
                                    : host_script(std::move(executor), config, plan, sink);
}

namespace {

constexpr std::size_t kKeyBytesMax = 4096;

/// Returns the key without the line feed that editors append. The error does not repeat it.
Result<std::string> read_key(const std::string& path) {
  auto text = read_private_text_file(path, kKeyBytesMax);
  if (!text) { return text.error(); }
  std::string key(trimmed(*text));
  if (key.empty()) { return Error{path + " is empty"}; }
  const bool is_one_word =
      std::all_of(key.begin(), key.end(), [](char c) { return c > ' ' && c < '\x7f'; });
  if (!is_one_word) { return Error{path + " must contain one key on one line"}; }
  return Result<std::string>(boost::system::in_place_value, std::move(key));
}

}  // namespace

Result<engine::RemoteConfig> remote_config(const NodeConfig& config) {
  auto url = net::parse_server_url(config.engine_url);
  if (!url) { return Error{"--engine: " + url.error().message}; }
  engine::RemoteConfig remote;
  remote.url = *std::move(url);
  remote.options = {.model = config.engine_model,
                    .slots = config.slots,
                    .context_tokens = config.context_tokens,
                    .has_key = !config.engine_key_path.empty()};
  if (config.engine_key_path.empty()) { return remote; }
  if (!net::keeps_secrets(remote.url)) {
    return Error{"--engine-key-file: the key would be sent to " + net::to_string(remote.url) +
                 " unencrypted; use https://, or a tunnel that ends on this machine"};
  }
  auto key = read_key(config.engine_key_path);
  if (!key) { return Error{"--engine-key-file: " + key.error().message}; }
  remote.key = *std::move(key);
  return remote;
}

namespace {

constexpr std::uint64_t kPartBytes = 8U << 20U;
constexpr std::size_t kHashBytes = 8;

bool add_part(std::ifstream& file, std::uint64_t from, std::uint64_t size, crypto::Sha256& hash) {
  std::string piece(64U << 10U, '\0');  // the allocator would keep a whole part for good
  file.seekg(static_cast<std::streamoff>(from));
  for (; size > 0; size -= piece.size()) {
    piece.resize(std::min<std::uint64_t>(size, piece.size()));
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    hash.add(piece);
  }
  return file.good();
}

}  // namespace

Result<std::string> model_hash(const std::string& path) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  if (!file) { return Error{"cannot read " + path + ": " + std::strerror(errno)}; }
  const auto size = static_cast<std::uint64_t>(file.tellg());
  crypto::Sha256 hash;
  hash.add(std::to_string(size));
  const std::uint64_t part = std::min(size, kPartBytes);
  if (!add_part(file, 0, part, hash) || !add_part(file, size - part, part, hash)) {
    return Error{"cannot read " + path + ": " +
                 (file.eof() ? "it became shorter while it was read" : std::strerror(errno))};
  }
  return {boost::system::in_place_value, to_hex(hash.finish().substr(0, kHashBytes))};
}

}  // namespace murmur::daemon
