#include "daemon/named/guests.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace asio = boost::asio;
using node::Residence;
namespace {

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
  config.prompt_cache_mib.reset();
  if (model.offer.kind != "chat") { config.prompt_cache_mib = 0; }
  return config;
}

}  // namespace

struct Guests::Guest {
  Guest(const Host& host, const asio::any_io_executor& executor)
      : config(host.config),
        driver(executor,
               {.self = {NodeId{1}, host.config.name},
                .queue_limits = host.driver.loop().core().queue().limits(),
                .slots = host.config.slots},
               {}, nullptr),
        model(executor, config, host.plan, driver.engine()) {}

  ShelvedModel source;
  NodeConfig config;
  NodeDriver driver;
  OwnModel model;
};

Guests::Guests(const Host& host, const Shelf& shelf)
    : host_(host),
      shelf_(shelf),
      timer_(host.driver.loop().executor()),
      tasks_(host.driver.loop().executor(), net::stop_for_bug) {
  host_.driver.loop().after_steps([this] { note(Residence::kOwn); });
}

Guests::~Guests() {
  host_.driver.loop().after_steps([] {});
}

Guests::Host Guests::parts_of(const std::string& name) const {
  if (name == Residence::kOwn) { return host_; }
  Guest& guest = *guests_.at(name);
  return {guest.config, host_.plan, guest.driver, guest.model};
}

void Guests::describe(const std::string& name, wire::ModelOffer& offer) const {
  NodeDriver& driver = parts_of(name).driver;
  const queueing::JobQueue& queue = driver.loop().core().queue();
  offer.jobs = static_cast<std::uint32_t>(queue.waiting() + queue.running());
  offer.expires_in = residence_.expires_in(host_.driver.loop().now(), name);
  if (!offer.is_at_ollama) {
    const Residence::Phase phase = residence_.phase(name);
    offer.is_loaded = phase == Residence::Phase::Open || phase == Residence::Phase::Loading;
    offer.memory_bytes = bytes_of(name);
  }
  if (!offer.is_own && !driver.engine().ready()) { return; }
  const engine::EngineInfo& info = driver.engine().info();
  offer.context_tokens = info.context_tokens;
  if (info.parameters > 0) { offer.parameters = info.parameters; }
  offer.takes_tools = !info.lacks_tools;
  offer.thinks = info.thinks;
  offer.sees = info.sees;
  offer.on_gpu = offer.on_gpu || !info.gpu.empty();
}

std::vector<wire::ModelOffer> Guests::offers() const {
  const engine::EngineInfo& info = host_.driver.engine().info();
  wire::ModelOffer own{.name = {}, .is_at_ollama = info.cuts_messages, .is_own = true};
  std::vector<wire::ModelOffer> offers;
  for (const ShelvedModel& model : shelf_.models()) {
    if (model.offer.is_own) {
      own = model.offer;
    } else if (model.offer.name != info.model && !shelf_.withholds(model.offer)) {
      offers.push_back(model.offer);
      if (guests_.contains(model.offer.name)) { describe(model.offer.name, offers.back()); }
    }
  }
  own.name = info.model;
  describe(Residence::kOwn, own);
  if (!own.name.empty() && !is_changing_own_ &&
      host_.driver.loop().core().why_no_model() == nullptr) {
    offers.push_back(std::move(own));
  }
  const std::uint64_t room = room_bytes();
  for (wire::ModelOffer& it : offers) {
    it.slots = host_.config.slots;
    it.fits_beside = it.is_loaded || residence_.used_bytes() + it.memory_bytes <= room;
    if (!it.is_loaded) { it.on_gpu = !info.gpu.empty(); }
  }
  return offers;
}

void Guests::admit(const ShelvedModel& model) {
  const std::string& name = model.offer.name;
  std::unique_ptr<Guest>& guest = guests_[name];
  if (!guest) {
    guest = std::make_unique<Guest>(host_, host_.driver.loop().executor());
    guest->driver.engine().find_partners_as(host_.driver.engine());
    guest->driver.loop().after_steps([this, name] { note(name); });
  } else if (guest->source.offer.digest != model.offer.digest) {
    residence_.dismiss(name);  // its file was replaced
    settle();
  }
  guest->source = model;
}

std::function<void()> Guests::start(openai::NamedJob job, http::ReplySink& sink) {
  const bool is_own = job.model == host_.driver.engine().info().model;
  const std::string name = is_own ? Residence::kOwn : job.model;
  if (!is_own) {
    admit(*std::ranges::find(shelf_.models(), name,
                             [](const ShelvedModel& it) { return it.offer.name; }));
  }
  NodeDriver& driver = parts_of(name).driver;
  auto* const plain = std::get_if<prompt::PlainGeneration>(&job.work);
  const auto stay = plain != nullptr ? plain->request->keep_alive : std::nullopt;
  residence_.keep(host_.driver.loop().now(), name, stay);
  note(name);
  const bool is_ready = driver.engine().ready();
  const bool is_at_ollama =
      is_own ? driver.engine().info().cuts_messages : guests_.at(name)->source.path.empty();
  if (plain != nullptr && plain->request->path == openai::kLoadPath && !is_at_ollama) {
    if (is_ready || stay == Duration::zero()) {
      sink.on_end(prompt::GenerationEnd());
      return [] {};
    }
    *plain = openai::wrapped({R"({"content":""})", openai::ApiFormat::Whole, "/tokenize"});
  }
  if (!is_ready) { sink.on_progress({.layer = 0, .loading = true}); }
  // A core refuses the line of a batch unless its engine is ready, so that would never load one.
  if (plain != nullptr && !is_ready) { plain->is_background = false; }
  ClientLink& clients = driver.clients();
  const RequestId request = plain != nullptr
                                ? clients.submit_plain(std::move(*plain), sink)
                                : clients.submit_proposal(std::get<wire::Propose>(job.work), sink);
  std::erase_if(started_[name], [&](RequestId it) { return !clients.is_open(it); });
  started_[name].push_back(request);
  return [&clients, request] { clients.abandon(request); };
}

std::uint64_t Guests::bytes_of(const std::string& name) const {
  const Host parts = parts_of(name);
  if (const std::uint64_t needed = parts.model.room().needed_bytes(); needed > 0) {
    // Without a limit, the free memory shows how much of its caches an engine really uses.
    return needed + (host_.config.memory_bytes ? parts.driver.engine().info().extra_bytes : 0);
  }
  if (name == Residence::kOwn) {
    return residence_.phase(name) == Residence::Phase::Open ? 0 : own_bytes_;
  }
  const ShelvedModel& source = guests_.at(name)->source;
  return source.path.empty() ? 0 : source.offer.memory_bytes;
}

std::uint64_t Guests::room_bytes() const {
  std::uint64_t room = host_.model.room_bytes();
  if (host_.config.memory_bytes) { return room; }
  for (const auto& [name, guest] : guests_) { room += guest->model.room().needed_bytes(); }
  return room - reserved_bytes();
}

std::uint64_t Guests::reserved_bytes() const {
  std::uint64_t bytes = 0;
  for (const auto& [name, guest] : guests_) { bytes += guest->model.room().reserved_bytes(); }
  return bytes;
}

void Guests::note(const std::string& name) {
  const Host parts = parts_of(name);
  const queueing::JobQueue& queue = parts.driver.loop().core().queue();
  const Instant now = host_.driver.loop().now();
  // A batch gives way to a guest, but keeps the guest that it has named.
  const std::size_t running = name == Residence::kOwn
                                  ? queue.running()
                                  : parts.driver.clients().open_requests() - queue.waiting();
  residence_.note(now, name, {bytes_of(name), queue.waiting(), running, parts.model.is_split()});
  if (!guests_.empty()) { settle_at(now); }
}

void Guests::settle_at(Instant at) {
  if (at == Instant::never()) { return; }
  timer_.expires_after(at - host_.driver.loop().now());
  timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (!cancelled) { settle(); }
  });
}

void Guests::settle() {
  CoreLoop& loop = host_.driver.loop();
  if (is_stopping_) { return; }
  if (host_.model.is_loading() &&
      (host_.config.memory_bytes || host_.model.room().needed_bytes() > 0)) {
    return settle_at(loop.now() + 100ms);
  }
  while (const auto order = residence_.next(loop.now(), [this] { return room_bytes(); })) {
    const std::string& name = order->model;
    switch (order->what) {
      case Order::What::Load: tasks_.spawn(load(*order)); break;
      case Order::What::Close: parts_of(name).driver.engine().set_aside(); break;
      case Order::What::Unload: tasks_.spawn(unload(name)); break;
      case Order::What::Refuse:
        refuse(name, say("guest_too_big", name, bytes_of(name) / 1'000'000, host_.config.name,
                         order->room_bytes / 1'000'000));
        break;
    }
  }
  std::size_t jobs = 0;
  for (const auto& [name, guest] : guests_) {
    const queueing::JobQueue& queue = guest->driver.loop().core().queue();
    jobs += queue.waiting() + queue.running();
  }
  if (std::exchange(jobs_told_, jobs) != jobs) { loop.tell(node::GuestJobsChanged{jobs}); }
  settle_at(residence_.deadline());
}

void Guests::refuse(const std::string& name, const Sentence& why) {
  NodeDriver& driver = parts_of(name).driver;
  if (name == Residence::kOwn) { return driver.engine().do_without(why); }
  driver.clients().end_all({FailureKind::EngineUnavailable, why});
}

asio::awaitable<void> Guests::load(Order order) {
  const std::string& name = order.model;
  const Host parts = parts_of(name);
  if (name != Residence::kOwn) {
    Guest& guest = *guests_.at(name);
    guest.config = config_for_guest(host_.config, guest.source);
    guest.config.memory_bytes = order.room_bytes;
    // The smallest prompt cache would exceed a tight limit.
    constexpr std::uint64_t kTightBytes = 256U << 20U;
    if (order.room_bytes < bytes_of(name) + kTightBytes) { guest.config.prompt_cache_mib = 0; }
    // The own engine has already found no GPU worth using, which takes time.
    if (host_.driver.engine().info().reads_together) { guest.config.gpu = "off"; }
    spdlog::info("loading {} for a client", printable(name));
  }
  const Result<void> loaded = co_await parts.model.bring_in();
  if (loaded) {
    residence_.loaded(host_.driver.loop().now(), name);
    for (const RequestId it : started_[name]) {
      parts.driver.clients().perform(node::ReplyProgress{it, {}});
    }
  } else if (!is_stopping_) {
    spdlog::warn("{}", printable(loaded.error().message));
    residence_.failed(host_.driver.loop().now(), name);
    refuse(name, loaded.error().message);
  }
  note(name);
}

asio::awaitable<void> Guests::unload(std::string name) {
  const Host parts = parts_of(name);
  spdlog::info("unloading {}", printable(parts.driver.engine().info().model));
  if (name == Residence::kOwn) { own_bytes_ = bytes_of(name); }
  parts.driver.engine().set_aside();  // it may have been restarted since it was closed
  co_await parts.model.unload();
  residence_.unloaded(name);
  note(name);
}

asio::awaitable<Result<void>> Guests::use_as_own(std::string path) {
  if (std::exchange(is_changing_own_, true)) { co_return Error{say("model_loading")}; }
  residence_.vacate(true);
  settle();
  asio::steady_timer pause(timer_.get_executor());
  while (!residence_.is_vacant() && !is_stopping_) {
    pause.expires_after(50ms);
    co_await pause.async_wait(net::kNoThrow);
  }
  // The new model must not answer in the old one's name.
  for (const RequestId it : std::exchange(started_[Residence::kOwn], {})) {
    host_.driver.clients().end(it, {FailureKind::EngineUnavailable, say("other_model_loading")});
  }
  Result<void> changed = co_await host_.model.use(std::move(path));
  if (changed || host_.driver.engine().ready()) {
    residence_.loaded(host_.driver.loop().now(), Residence::kOwn);
  }
  residence_.vacate(is_changing_own_ = false);
  note(Residence::kOwn);
  co_return changed;
}

asio::awaitable<void> Guests::stop() {
  is_stopping_ = true;
  for (const auto& [name, guest] : guests_) { co_await guest->model.stop(); }
}

}  // namespace murmur::daemon
