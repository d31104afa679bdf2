#include "daemon/named/model_table.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/range/adaptor/reversed.hpp>
#include <filesystem>
#include <list>
#include <utility>

#include "base/hash.h"
#include "base/text.h"
#include "daemon/device/model_list.h"
#include "engine/llama_api.h"
#include "models/names.h"
#include "net/asio.h"
#include "platform/file.h"

namespace murmur::daemon {
namespace asio = boost::asio;
using node::Residence;
namespace {

enum class JobSource : std::uint8_t { User, Batch, Search, Indexing };

/// Returns the node's settings without those that concern its own model or its cluster.
NodeConfig config_for_guest(NodeConfig config, const ShelvedModel& model) {
  config.model_path = model.path;
  config.engine_model = model.offer.name;
  if (!model.path.empty()) { config.engine_url.clear(); }
  config.script_path.clear();
  config.has_no_model = false;
  config.rpc_workers.clear();
  config.engine_arguments.clear();
  config.cluster.enabled = false;
  if (config.guesser != kGuesserOff) { config.guesser = kGuesserAuto; }
  if (config.prompt_cache_mib != 0U) { config.prompt_cache_mib.reset(); }
  config.least_context = 0;
  if (model.offer.kind == "chat") { return config; }
  config.prompt_cache_mib = 0;
  config.context_tokens = std::max(config.context_tokens, engine::kPairTokensMax);
  // Only the bundled engine cuts long pairs, and marks the second text for a converted reranker.
  if (model.offer.kind == "reranking") { config.engine_program.clear(); }
  return config;
}

/// Returns the absolute path of a guest's file, or Ollama's name for it.
std::string guest_key(const ShelvedModel& model) {
  std::error_code ignored;
  if (model.path.empty()) { return model.offer.name; }
  return std::filesystem::absolute(model.path, ignored).lexically_normal().string();
}

std::uint32_t percent_of_card(const NodeConfig& config, std::uint64_t bytes) {
  if (!config.card || bytes == 0) { return 0; }
  return 1 + static_cast<std::uint32_t>(99 * bytes / std::max(bytes, config.card->bytes));
}

/// See Residence::Use::version.
std::uint64_t version_of_file(const std::string& path) {
  if (path.empty()) { return 1; }
  std::error_code gone;
  const auto written = std::filesystem::last_write_time(path, gone).time_since_epoch();
  const auto status = platform::status_of(path);
  if (!status) { return 0; }
  TraceHash hash;
  hash.add(status->identity + ' ' + std::to_string(static_cast<std::int64_t>(written.count())));
  return hash.value() | 1U;
}

}  // namespace

/// The parts that the node has once more for each model but its own.
struct ModelTable::Guest {
  Guest(const Host& host, ShelvedModel file)
      : source(std::move(file)),
        config(config_for_guest(host.config, source)),
        driver(host.driver.loop().executor(),
               {.self = {NodeId{1}, host.config.name},
                .queue_limits = host.driver.loop().core().queue().limits(),
                .slots = host.config.slots},
               {}, nullptr),
        model(driver.loop().executor(), config, host.plan, driver.engine()) {
    driver.engine().find_partners_as(host.driver.engine());
    driver.engine().set_aside();
    driver.metrics().count_in(host.driver.metrics());
  }

  ShelvedModel source;
  NodeConfig config;
  NodeDriver driver;
  HostedModel model;
};

struct ModelTable::Entry : Host {
  [[nodiscard]] std::string name() const {
    return guest ? guest->source.offer.name : driver.engine().info().model;
  }
  [[nodiscard]] bool chats() const { return !guest || guest->source.offer.kind == "chat"; }
  [[nodiscard]] std::size_t count(JobSource source) const {
    return static_cast<std::size_t>(std::ranges::count_if(started, [&](const auto& it) {
      return it.second == source && driver.clients().is_open(it.first);
    }));
  }
  [[nodiscard]] std::size_t searches() const {
    return count(JobSource::Search) + count(JobSource::Indexing);
  }
  /// Leaves out searches, because a batch's own lines may need them.
  [[nodiscard]] std::size_t users_jobs() const {
    return use.users.all() - std::min(use.users.all(), searches());
  }
  void remember(RequestId request, JobSource source) {
    std::erase_if(started, [&](const auto& it) { return !driver.clients().is_open(it.first); });
    started.emplace(request, source);
  }
  void end_started(const Sentence& why) {
    // The newest first, so that none starts in the place of an older one.
    const auto all = std::exchange(started, {});
    for (const auto& [request, source] : boost::adaptors::reverse(all)) {
      // A batch would wait for ever for an engine that is only unavailable.
      const bool fails = source == JobSource::Batch && guest;
      driver.clients().end(
          request, {fails ? FailureKind::EngineFailed : FailureKind::EngineUnavailable, why});
    }
  }

  std::string key;
  std::unique_ptr<Guest> guest = nullptr;  // null: the own model
  Residence::Use use = {.version = 0};
  std::uint64_t bytes_to_load = 0;
  std::uint64_t card_bytes = 0;
  std::map<RequestId, JobSource> started = {};  // by name; some may have ended
  std::size_t jobs_beside = 0;                  // as its core was told
  std::uint64_t loads = 0;
  Sentence failure = {};  // of its last load
};

class ModelTable::Search final : public engine::Reranker {
 public:
  Search(ModelTable& table, bool embeds) : table_(table), embeds_(embeds) {}

  void rank(engine::Ranking ranking, OnScores on_scores) override {
    // The table may stop an engine, which it must not do inside a step of that engine's core.
    asio::post(table_.timer_.get_executor(),
               std::bind_front(&Search::start, this, std::move(ranking), std::move(on_scores)));
  }

 private:
  struct Call final : http::ReplySink {
    void on_piece(const prompt::Delta& piece) override { body += piece.event ? *piece.event : ""; }
    void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                const moa::RunTrace* /*trace*/) override {
      const auto* const failure = std::get_if<Failure>(&end);
      done(failure != nullptr ? Error{failure->message} : read(body, texts));
      done = nullptr;
    }

    decltype(&engine::parse_scores) read = nullptr;
    std::size_t texts = 0;
    OnScores done;  // null once it has ended
    std::string body;
  };

  void start(const engine::Ranking& ranking, const OnScores& on_scores) {
    calls_.remove_if([](const Call& it) { return !it.done; });
    Call& call = calls_.emplace_back();
    call.read = embeds_ ? engine::parse_vectors : engine::parse_scores;
    call.texts = ranking.texts.size();
    call.done = on_scores;
    const std::string& path = ranking.model_path;
    const wire::ModelOffer offer{.name = models::stem_of(models::base_name(path)),
                                 .kind = embeds_ ? "embedding" : "reranking"};
    const bool is_own = is_same_file(path, table_.host_.config.model_path);
    Entry& entry = is_own ? table_.own() : table_.entry_for({offer, path});
    table_.residence_.keep(table_.host_.driver.loop().now(), entry.key, std::nullopt);
    auto job = openai::wrapped(embeds_ ? engine::embedding_request(ranking.texts)
                                       : engine::reranking_request(ranking.query, ranking.texts));
    const bool is_indexing = embeds_ && call.texts > 1;  // a question is one text
    entry.remember(entry.driver.clients().submit_plain(std::move(job), call),
                   is_indexing ? JobSource::Indexing : JobSource::Search);
    table_.note(entry);
  }

  ModelTable& table_;
  bool embeds_;
  std::list<Call> calls_;
};

ModelTable::ModelTable(const Host& host, const Shelf& shelf)
    : host_(host),
      shelf_(shelf),
      reranker_(std::make_unique<Search>(*this, false)),
      embedder_(std::make_unique<Search>(*this, true)),
      timer_(host.driver.loop().executor()),
      tasks_(host.driver.loop().executor(), net::stop_for_bug) {
  entries_[Residence::kOwn] = std::make_unique<Entry>(Entry{host, Residence::kOwn});
  host_.driver.loop().after_steps([this] { note(own()); });
  host_.driver.clients().add_metrics([this] { return metrics(); });
  tasks_.spawn(watch());
}

ModelTable::~ModelTable() {
  host_.driver.loop().after_steps([] {});
}

void ModelTable::describe(const Entry& entry, wire::ModelOffer& offer) const {
  offer.jobs = static_cast<std::uint32_t>(entry.use.users.all());
  offer.expires_in = residence_.expires_in(host_.driver.loop().now(), entry.key);
  if (!offer.is_at_ollama) {
    const Residence::Phase phase = residence_.phase(entry.key);
    offer.is_loaded = phase == Residence::Phase::Open || phase == Residence::Phase::Loading;
    offer.memory_bytes = std::max(entry.use.bytes, planned_bytes(entry));
    const std::optional<split::Card>& card = entry.config.card;
    if (card && !card->shares_memory) { offer.memory_bytes += entry.card_bytes; }
  }
  if (!offer.is_own && !entry.driver.engine().ready()) { return; }
  const engine::EngineInfo& info = entry.driver.engine().info();
  offer.context_tokens = info.context_tokens;
  if (info.parameters > 0) { offer.parameters = info.parameters; }
  offer.takes_tools = !info.lacks_tools;
  offer.thinks = info.thinks;
  offer.sees = info.sees;
  offer.fills_gaps = info.props.find(R"("fills_gaps":true)") != std::string::npos;
  if (info.gpu.empty()) { return; }
  offer.on_gpu = true;
  offer.gpu_bytes =
      static_cast<std::uint64_t>(static_cast<double>(offer.memory_bytes) * info.gpu_share);
}

std::vector<wire::ModelOffer> ModelTable::offers() const {
  const engine::EngineInfo& info = host_.driver.engine().info();
  wire::ModelOffer of_own{.name = {}, .is_at_ollama = info.cuts_messages, .is_own = true};
  std::vector<wire::ModelOffer> offers;
  for (const ShelvedModel& model : shelf_.models()) {
    if (model.offer.is_own) {
      of_own = model.offer;
    } else if (model.offer.name != info.model && !shelf_.withholds(model.offer)) {
      offers.push_back(model.offer);
      const auto entry = entries_.find(guest_key(model));
      if (entry != entries_.end()) { describe(*entry->second, offers.back()); }
    }
  }
  of_own.name = info.model;
  describe(own(), of_own);
  if (!of_own.name.empty() && !is_changing_own_ &&
      host_.driver.loop().core().why_no_model() == nullptr) {
    offers.push_back(std::move(of_own));
  }
  const std::uint64_t room = room_bytes();
  for (wire::ModelOffer& it : offers) {
    it.slots = host_.config.slots;
    const Residence::Use use{.bytes = it.memory_bytes,
                             .gpu_percent = percent_of_card(host_.config, it.memory_bytes)};
    it.fits_beside = it.is_loaded || residence_.fits(use, room);
    if (!it.is_loaded) { it.on_gpu = !info.gpu.empty(); }
  }
  return offers;
}

std::string ModelTable::metrics() const {
  PrometheusText out;
  const auto add = [&](const char* name, const char* type, const char* help, const auto& value_of) {
    out.family(name, type, help);
    for (const auto& [key, it] : entries_) {
      if (it->name().empty() || (it->guest && it->name() == own().name())) { continue; }
      out.sample({{"model", it->name()}}, static_cast<double>(value_of(*it)));
    }
  };
  add("murmur_model_loaded", "gauge", "1 while the model's engine accepts jobs.",
      [](const Entry& it) { return it.driver.engine().ready(); });
  add("murmur_model_memory_bytes", "gauge", "Memory that the model takes, or would take.",
      [](const Entry& it) { return it.use.bytes; });
  add("murmur_model_jobs", "gauge", "The model's jobs that wait or run, with those of batches.",
      [](const Entry& it) { return it.use.users.all() + it.use.background.all(); });
  add("murmur_model_loads_total", "counter", "Loads of the model on demand.",
      [](const Entry& it) { return it.loads; });
  return out.take();
}

ModelTable::Entry& ModelTable::entry_for(const ShelvedModel& model) {
  const std::string key = guest_key(model);
  std::unique_ptr<Entry>& entry = entries_[key];
  if (!entry) {
    auto guest = std::make_unique<Guest>(host_, model);
    const Host parts{guest->config, host_.plan, guest->driver, guest->model};
    entry = std::make_unique<Entry>(Entry{parts, key, std::move(guest)});
    entry->driver.loop().after_steps([this, it = entry.get()] { note(*it); });
  }
  entry->guest->source = model;
  // The job must not start with a file that has been replaced.
  for (const auto& [any_key, it] : entries_) { measure(*it); }
  settle();
  return *entry;
}

std::function<void()> ModelTable::start(openai::NamedJob job, http::ReplySink& sink) {
  const auto shelved = std::ranges::find(shelf_.models(), job.model,
                                         [](const ShelvedModel& it) { return it.offer.name; });
  Entry& entry = job.model == own().name() ? own() : entry_for(*shelved);
  auto* const plain = std::get_if<prompt::PlainGeneration>(&job.work);
  const auto stay = plain != nullptr ? plain->request->keep_alive : std::nullopt;
  residence_.keep(host_.driver.loop().now(), entry.key, stay);
  note(entry);
  const bool is_ready = entry.driver.engine().ready();
  if (plain != nullptr && plain->request->path == openai::kLoadPath) {
    const bool is_at_ollama =
        entry.guest ? shelved->path.empty() : entry.driver.engine().info().cuts_messages;
    if (!is_at_ollama && (is_ready || stay == Duration::zero())) {
      sink.on_end(prompt::GenerationEnd());
      return [] {};
    }
    if (!is_at_ollama) {
      *plain = openai::wrapped({R"({"content":""})", openai::ApiFormat::Whole, "/tokenize"});
    } else if (shelved != shelf_.models().end() && shelved->offer.kind != "chat") {
      *plain = openai::wrapped({"{}", openai::ApiFormat::Whole, "/api/embed", false, stay});
    }
  }
  if (!is_ready) { sink.on_progress({.layer = 0, .loading = true}); }
  if (auto* const propose = std::get_if<wire::Propose>(&job.work)) {
    propose->sampling.decides_calls = false;  // only plans help
  }
  ClientLink& clients = entry.driver.clients();
  const bool is_batch = std::visit([](const auto& it) { return it.is_background; }, job.work);
  const RequestId request = plain != nullptr
                                ? clients.submit_plain(std::move(*plain), sink)
                                : clients.submit_proposal(std::get<wire::Propose>(job.work), sink);
  entry.remember(request, is_batch ? JobSource::Batch : JobSource::User);
  return [&clients, request] { clients.abandon(request); };
}

std::uint64_t ModelTable::planned_bytes(const Entry& entry) const {
  if (!entry.chats()) { return entry.bytes_to_load; }
  const std::uint64_t needed = entry.model.room().needed_bytes();
  if (needed == 0) { return entry.driver.engine().ready() ? 0 : entry.bytes_to_load; }
  // An owner's limit must hold when the caches are full, too.
  return needed + (host_.config.memory_bytes ? entry.driver.engine().info().extra_bytes : 0);
}

std::uint64_t ModelTable::room_bytes() const {
  std::uint64_t room = host_.model.room_bytes();
  if (host_.config.memory_bytes) { return room; }
  for (const auto& [key, it] : entries_) { room += it->guest ? it->model.room().taken_bytes() : 0; }
  return room;
}

std::uint64_t ModelTable::reserved_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [key, it] : entries_) { bytes += it->model.room().reserved_bytes(); }
  return bytes;
}

void ModelTable::measure(Entry& entry) {
  const std::uint64_t version = version_of_file(entry.config.model_path);
  const bool has_changed = std::exchange(entry.use.version, version) != version;
  if (has_changed && (entry.guest || residence_.phase(entry.key) != Residence::Phase::Open)) {
    // A search model's context takes memory only if a client sends long texts.
    entry.bytes_to_load =
        entry.model.estimated_bytes(entry.chats() ? UINT64_MAX : engine::kPairTokensMax);
  }
  if (entry.chats() &&
      (has_changed || (entry.driver.engine().ready() && !entry.model.is_split()))) {
    entry.card_bytes = entry.model.card_bytes();
    entry.use.gpu_percent = percent_of_card(entry.config, entry.card_bytes);
  }
  entry.use.bytes = std::max(planned_bytes(entry), entry.model.room().taken_bytes());
  note(entry);
  // After a refusal, the own model takes jobs again, so that they can ask for its memory.
  EngineLink& link = entry.driver.engine();
  if (!link.is_set_aside() && !is_changing_own_ &&
      residence_.may_load(host_.driver.loop().now(), entry.key)) {
    link.set_aside();
  }
}

void ModelTable::note(Entry& entry) {
  const node::NodeCore& core = entry.driver.loop().core();
  Residence::Use& use = entry.use;
  use.users = {core.queue().waiting(), core.queue().running()};
  use.background = {core.background_waiting(), core.background_running()};
  if (!entry.chats() && residence_.phase(entry.key) == Residence::Phase::Absent) {
    use.is_search =
        use.bytes <= Residence::kSearchBytes || entry.users_jobs() + use.background.all() == 0;
  }
  if (use.users.all() == entry.count(JobSource::Indexing) && use.background.all() == 0) {
    std::swap(use.users, use.background);
  }
  if (!entry.guest) {
    use.is_fixed = entry.model.is_split() || use.version == 0;  // it could not come back
    use.is_changing = entry.model.is_loading() &&
                      (host_.config.memory_bytes || entry.model.room().needed_bytes() > 0);
  }
  const Instant now = host_.driver.loop().now();
  residence_.note(now, entry.key, use);
  if (entries_.size() > 1 || residence_.phase(Residence::kOwn) != Residence::Phase::Open) {
    settle_at(now);
  }
}

/// Follows what no step of a core reports: files, memory, and the end of the own model's start.
asio::awaitable<void> ModelTable::watch() {
  asio::steady_timer pause(timer_.get_executor());
  while (!is_stopping_) {
    for (const auto& [key, entry] : entries_) { measure(*entry); }
    co_await net::sleep_for(pause,
                            own().model.is_loading() && entries_.size() > 1 ? 100ms : 1000ms);
  }
}

void ModelTable::settle_at(Instant at) {
  if (at == Instant::never()) { return; }
  timer_.expires_after(at - host_.driver.loop().now());
  timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) { settle(); }
  });
}

void ModelTable::settle() {
  if (is_stopping_) { return; }
  std::size_t jobs = 0;
  for (const auto& [key, it] : entries_) { jobs += it->users_jobs(); }
  for (const auto& [key, it] : entries_) {
    // An owner who changes the model is a user, too.
    const std::size_t beside = jobs - it->users_jobs() + (is_changing_own_ && it->guest ? 1 : 0);
    if (std::exchange(it->jobs_beside, beside) != beside) {
      it->driver.loop().tell(node::JobsBesideChanged{beside});
    }
  }
  const CoreLoop& loop = host_.driver.loop();
  while (const auto order = residence_.next(loop.now(), [this] { return room_bytes(); })) {
    obey(*order);
  }
  settle_at(residence_.deadline());
}

void ModelTable::obey(const Order& order) {
  using enum Order::What;
  Entry& entry = *entries_.at(order.model);
  if (order.what == Close || order.what == Abort) {
    spdlog::info("unloading {}: {}", printable(entry.name()), printable(reason_to_leave(order)));
  }
  switch (order.what) {
    case Load: return tasks_.spawn(load(entry, order));
    case Abort: return tasks_.spawn(entry.model.unload());  // load() does the rest
    case Close: return entry.driver.engine().set_aside();
    case Unload: return tasks_.spawn(unload(entry));
    case Refuse: break;
  }
  if (order.why == Order::Why::Failed) { return refuse(entry, entry.failure); }
  if (order.why == Order::Why::Removed) {
    return refuse(entry, say("model_not_here", entry.name()));
  }
  refuse(entry, say("guest_too_big", entry.name(), entry.use.bytes / 1'000'000, host_.config.name,
                    order.room_bytes / 1'000'000));
}

std::string ModelTable::reason_to_leave(const Order& order) const {
  using enum Order::Why;
  switch (order.why) {
    case User: return "a request for " + entries_.at(order.wanted)->name() + " goes first";
    case Background: return "a batch needs the memory for " + entries_.at(order.wanted)->name();
    case Tight: return "it is idle, and memory is short";
    case Vacating: return "the device's own model is being changed";
    case Replaced: return "its file was replaced";
    case Removed: return "its file was removed";
    default: return "it has been idle for its keep_alive time";
  }
}

void ModelTable::refuse(Entry& entry, const Sentence& why) {
  entry.guest ? entry.end_started(why) : entry.driver.engine().do_without(why);
}

asio::awaitable<void> ModelTable::load(Entry& entry, Order order) {
  const char* purpose = order.why == Order::Why::Background ? "for a batch" : "for a client";
  if (entry.searches() > 0) { purpose = "for a search"; }
  spdlog::info("loading {} {}", printable(entry.name()), entry.guest ? purpose : "again");
  if (Guest* const guest = entry.guest.get()) {
    guest->config = config_for_guest(host_.config, guest->source);
    guest->config.memory_bytes = order.room_bytes;
    // The smallest prompt cache would exceed a tight limit.
    constexpr std::uint64_t kTightBytes = 256U << 20U;
    if (order.room_bytes < entry.use.bytes + kTightBytes) { guest->config.prompt_cache_mib = 0; }
    if (entry.searches() > 0) { guest->config.gpu = "off"; }  // a search is small
    if (auto& card = guest->config.card) {
      const std::uint64_t taken = own().use.is_fixed ? own().card_bytes : 0;
      card->bytes -= std::min(card->bytes, taken);
      if (auto& limit = guest->config.gpu_memory_bytes) { *limit -= std::min(*limit, taken); }
      // A game may have ended since the card's free memory was measured.
      guest->config.is_gpu_measured = guest->source.offer.memory_bytes <= card->bytes;
    }
  }
  const auto is_aborted = [&] { return residence_.phase(entry.key) != Residence::Phase::Loading; };
  Result<void> loaded;
  if (!is_aborted()) { loaded = co_await entry.model.bring_in(); }
  if (is_aborted()) { co_return co_await unload(entry); }
  if (loaded) {
    ++entry.loads;
    residence_.loaded(host_.driver.loop().now(), entry.key);
    for (const auto& [request, source] : entry.started) {
      entry.driver.clients().perform(node::ReplyProgress{request, {}});
    }
  } else if (!is_stopping_) {
    entry.failure = loaded.error().message;
    spdlog::warn("{}", printable(entry.failure));
    residence_.failed(host_.driver.loop().now(), entry.key);
    refuse(entry, entry.failure);
  }
  measure(entry);
}

asio::awaitable<void> ModelTable::unload(Entry& entry) {
  // A guest's caches are sized for the room that it gets, but the own model's stay as they are.
  if (!entry.guest) {
    entry.bytes_to_load = std::max(planned_bytes(entry), entry.model.estimated_bytes());
  }
  entry.driver.engine().set_aside();  // it may have been restarted since it was closed
  co_await entry.model.unload();
  residence_.unloaded(entry.key);
  measure(entry);
}

asio::awaitable<Result<void>> ModelTable::use_as_own(std::string path) {
  if (std::exchange(is_changing_own_, true)) { co_return Error{say("model_loading")}; }
  residence_.vacate(true);
  settle();
  asio::steady_timer pause(timer_.get_executor());
  while (!residence_.is_vacant() && !is_stopping_) { co_await net::sleep_for(pause, 50ms); }
  own().end_started(say("other_model_loading"));  // the new model must not answer in its name
  Result<void> changed = co_await host_.model.use(std::move(path));
  if (changed || host_.driver.engine().ready()) {
    own().bytes_to_load = 0;
    residence_.loaded(host_.driver.loop().now(), Residence::kOwn);
  }
  residence_.vacate(is_changing_own_ = false);
  measure(own());
  co_return changed;
}

void ModelTable::rest() {
  residence_.rest();
  settle();
}

asio::awaitable<void> ModelTable::stop() {
  is_stopping_ = true;
  for (const auto& [key, it] : entries_) { co_await it->model.stop(); }
}

}  // namespace murmur::daemon
