#include "daemon/named/shelf.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include "api/chat/member_job.h"
#include "api/json/json_members.h"
#include "api/ollama/ollama.h"
#include "base/text.h"
#include "daemon/device/engine_host.h"
#include "daemon/device/model_list.h"
#include "daemon/settings/withheld.h"
#include "engine/child_process.h"
#include "engine/gguf_shape.h"
#include "engine/preset.h"
#include "engine/quants.h"
#include "models/names.h"
#include "models/store.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

/// Reads some megabytes of the file, so it runs on a thread of its own.
asio::awaitable<Result<wire::ModelOffer>> read_offer(models::StoredModel model,
                                                     engine::EngineConfig sizes) {
  const auto summary = engine::check_gguf(model.path);
  if (!summary) { co_return summary.error(); }
  if (!summary->accessory.empty()) { co_return wire::ModelOffer(); }
  const auto shape = engine::read_shape(model.path, sizes.slots);
  const auto digest = model_hash(model.path);
  if (!shape || !digest) { co_return shape ? digest.error() : shape.error(); }
  wire::ModelOffer offer{.name = model.name, .digest = *digest, .family = summary->architecture};
  if (summary->pooling != engine::Pooling::None) { offer.kind = "embedding"; }
  if (summary->is_reranker) { offer.kind = "reranking"; }
  offer.quant = model.manifest ? model.manifest->quant : models::quant_of(model.name);
  for (const engine::Quant& it : engine::kQuants) {
    if (offer.quant.empty() && std::cmp_equal(it.file_type, summary->file_type)) {
      offer.quant = it.name;
    }
  }
  offer.bytes = model.bytes;
  offer.width = summary->width;
  offer.parameters = summary->parameters * summary->files;
  offer.context_tokens = static_cast<std::uint32_t>(engine::slot_tokens(sizes, *summary));
  offer.memory_bytes =
      split::whole_bytes(*shape, std::uint64_t{offer.context_tokens} * sizes.slots) +
      engine::memory_to_see(summary->projector_bytes);
  offer.sees = !summary->projector.empty() && sizes.stock_program.empty();
  std::error_code gone;
  const auto age = std::filesystem::file_time_type::clock::now() -
                   std::filesystem::last_write_time(model.path, gone);
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  offer.modified_s = static_cast<std::uint64_t>(std::max<std::int64_t>((now - age) / 1s, 0));
  co_return offer;
}

/// Only llama.cpp can render a chat template, so a child process tells what that allows.
asio::awaitable<void> learn_abilities(std::string path, wire::ModelOffer& offer) {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer ended(executor, 20s);
  const auto on_line = [&](const std::string& line) {
    offer.takes_tools = offer.takes_tools || line == "tools";
    offer.thinks = offer.thinks || line == "thinking";
    offer.fills_gaps = offer.fills_gaps || line == "insert";
  };
  const auto child = engine::ChildProcess::start(
      executor,
      {.program = platform::program_to_restart(), .arguments = {"engine", "--abilities", path}},
      {on_line, [&](const engine::ChildExit& /*exit*/) { ended.cancel(); }});
  if (child) { co_await ended.async_wait(net::kNoThrow); }
}

/// Returns an empty text if the server does not answer.
asio::awaitable<std::string> ask_ollama(net::HttpClient& client, const char* path,
                                        std::string_view model = {}) {
  net::HttpRequest request{.target = path};
  if (!model.empty()) {
    request.method = "POST";
    request.body = openai::JsonWriter().begin_object().member("model", model).end_object().take();
  }
  auto response = co_await client.fetch(std::move(request));
  co_return response && response->status == 200 ? std::move(response->body) : std::string();
}

constexpr openai::JsonReader::Limits kOllamaLimits{.values = 500'000};

wire::ModelOffer offer_of_ollama(const openai::Field& listed, const std::string& shown) {
  openai::JsonReader reader(shown, kOllamaLimits);
  const std::string abilities = reader.root()["capabilities"].json();
  const auto has = [&](const char* it) { return abilities.find(it) != abilities.npos; };
  wire::ModelOffer offer{.name = {},
                         .kind = has("embedding") && !has("completion") ? "embedding" : "chat",
                         .takes_tools = has("tools"),
                         .thinks = has("thinking"),
                         .sees = has("vision"),
                         .is_at_ollama = true};
  using openai::MemberReader;
  MemberReader{listed}("name", offer.name);
  MemberReader{listed}("digest", offer.digest);
  MemberReader{listed}("size", offer.bytes);
  MemberReader{listed["details"]}("family", offer.family);
  MemberReader{listed["details"]}("quantization_level", offer.quant);
  MemberReader{reader.root()["model_info"]}("general.parameter_count", offer.parameters);
  MemberReader{reader.root()["model_info"]}(offer.family + ".embedding_length", offer.width);
  return offer;
}

}  // namespace

asio::awaitable<void> Shelf::scan(std::string ollama_model) {
  std::vector<ShelvedModel> found;
  if (!ollama_model.empty()) { co_await scan_ollama(found, ollama_model); }
  co_await scan_folder(found);
  models_ = std::move(found);
  if (std::exchange(has_scanned_, true)) { co_return; }
  for (const std::string& name : config_.withheld) {
    const auto is_meant = [&](const ShelvedModel& it) { return is_meant_by(name, it.offer); };
    if (name == "none" || name == kWithholdAll || std::ranges::any_of(models_, is_meant)) {
      continue;
    }
    spdlog::warn("--withhold {}: this device has no such model; murmur models lists them",
                 printable(name));
  }
}

bool Shelf::is_only_linked(const std::string& name) const {
  return std::ranges::any_of(models_, [&](const ShelvedModel& it) {
    return it.offer.name == name && !it.offer.is_own && engine::is_linked(it.path);
  });
}

bool Shelf::withholds(const wire::ModelOffer& offer) const {
  return std::ranges::any_of(config_.withheld,
                             [&](const std::string& name) { return is_meant_by(name, offer); });
}

void Shelf::recall() {
  std::ifstream file(models::Store(models_folder(config_)).path_of("offers"));
  Seen seen;
  for (std::string path, json;
       file >> std::quoted(path) >> std::quoted(seen.version) >> seen.knows_abilities &&
       std::getline(file, json);) {
    for (wire::ModelOffer& offer : openai::read_offers(json)) {
      seen.offer = std::move(offer);
      seen_[path] = seen;
    }
  }
}

void Shelf::remember(const std::vector<ShelvedModel>& models) const {
  std::ostringstream text;
  for (const ShelvedModel& it : models) {
    if (it.path.empty()) { continue; }
    const Seen& seen = seen_.at(it.path);
    text << std::quoted(it.path) << ' ' << std::quoted(seen.version) << ' ' << seen.knows_abilities
         << ' ' << openai::offers_json({seen.offer}) << '\n';
  }
  (void)write_private_file(models::Store(models_folder(config_)).path_of("offers"), text.str());
}

asio::awaitable<void> Shelf::scan_folder(std::vector<ShelvedModel>& found) {
  if (!has_scanned_) { recall(); }
  // An offer also depends on the program and its settings.
  static const std::string kProgram =
      platform::status_of(platform::program_to_restart()).value_or(platform::FileStatus()).changed;
  const std::string settings = kProgram + ' ' + std::to_string(config_.slots) + ' ' +
                               std::to_string(config_.context_tokens) + ' ' +
                               config_.engine_program;
  bool has_learned = false;
  std::vector<models::StoredModel> stored = models::Store(models_folder(config_)).models();
  const std::string own = config_.model_path;
  const auto is_own = [&](const models::StoredModel& it) { return is_same_file(it.path, own); };
  std::error_code gone;
  if (!own.empty() && std::ranges::none_of(stored, is_own)) {
    stored.push_back({models::stem_of(std::filesystem::path(own).filename().string()), own,
                      std::filesystem::file_size(own, gone), std::nullopt});
  }
  for (const models::StoredModel& model : stored) {
    const std::string changed =
        platform::status_of(model.path).value_or(platform::FileStatus()).changed;
    const std::string version = std::to_string(model.bytes) + ' ' + changed + ' ' + settings;
    Seen& seen = seen_[model.path];
    if (seen.version != version) {
      asio::thread_pool worker(1);
      auto reading = read_offer(model, {.slots = config_.slots,
                                        .context_tokens = config_.context_tokens,
                                        .stock_program = config_.engine_program});
      const auto read = co_await asio::co_spawn(worker, std::move(reading), asio::use_awaitable);
      if (!read) { spdlog::info("a model is not offered: {}", printable(read.error().message)); }
      seen = {version, read ? *read : wire::ModelOffer()};
      has_learned = has_learned || read;
    }
    if (seen.offer.name.empty()) { continue; }
    seen.offer.is_own = is_own(model);
    seen.offer.aliases = aliases_of(model);
    if (!seen.offer.is_own && seen.offer.kind == "chat" && !withholds(seen.offer) &&
        !std::exchange(seen.knows_abilities, true)) {
      co_await learn_abilities(model.path, seen.offer);
      has_learned = true;
    }
    found.push_back({seen.offer, model.path});
  }
  if (has_learned) { remember(found); }
}

asio::awaitable<void> Shelf::scan_ollama(std::vector<ShelvedModel>& found, std::string own) {
  const auto server = remote_config(config_);
  if (!server) { co_return; }
  const auto executor = co_await asio::this_coro::executor;
  net::HttpClient client(executor, server->url.endpoint, {.silence = 5s},
                         net::security_of(server->url));
  if (!server->key.empty()) { client.authorize("Bearer " + server->key); }
  const std::string tags = co_await ask_ollama(client, "/api/tags");
  const std::string running = co_await ask_ollama(client, "/api/ps");
  openai::JsonReader all(tags, kOllamaLimits);
  openai::JsonReader loaded(running, kOllamaLimits);
  for (const openai::Field& listed : all.root()["models"].items(kOllamaLimits.values)) {
    const std::string name(listed["name"].text().value_or(""));
    if (listed["remote_host"].size() > 0) { continue; }  // its prompts would leave the house
    Seen& seen = seen_[name];
    if (seen.version != listed.json()) {
      const std::string shown = co_await ask_ollama(client, "/api/show", name);
      seen = {shown.empty() ? "" : listed.json(), offer_of_ollama(listed, shown)};
    }
    wire::ModelOffer offer = seen.offer;
    offer.is_own = name == own;
    offer.context_tokens = config_.context_tokens;
    for (const openai::Field& it : loaded.root()["models"].items(kOllamaLimits.values)) {
      if (it["name"].text() != name) { continue; }
      offer.is_loaded = true;
      openai::MemberReader{it}("size_vram", offer.gpu_bytes);
      offer.on_gpu = offer.gpu_bytes > 0;
      openai::MemberReader{it}("size", offer.memory_bytes);
    }
    if (!name.empty()) { found.push_back({std::move(offer)}); }
  }
}

}  // namespace murmur::daemon
