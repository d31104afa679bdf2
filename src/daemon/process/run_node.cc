#include "daemon/process/run_node.h"

#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/encoding.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"
#include "cluster/gossip/join_token.h"
#include "daemon/cluster/cluster.h"
#include "daemon/cluster/cluster_start.h"
#include "daemon/cluster/network_watch.h"
#include "daemon/device/arranger.h"
#include "daemon/device/device_control.h"
#include "daemon/device/erasures.h"
#include "daemon/device/hosted_model.h"
#include "daemon/device/model_list.h"
#include "daemon/device/page_start.h"
#include "daemon/device/writer_context.h"
#include "daemon/driver/node_driver.h"
#include "daemon/indexing/document_store.h"
#include "daemon/jobs/node_jobs.h"
#include "daemon/lending/node_lending.h"
#include "daemon/lending/reading_partners.h"
#include "daemon/named/named_models.h"
#include "daemon/process/give_up.h"
#include "daemon/process/log_format.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/start.h"
#include "models/supply.h"
#include "net/asio.h"
#include "net/crypto/aes_gcm.h"
#include "net/endpoint.h"
#include "net/own_address.h"
#include "net/task_group.h"
#include "platform/power.h"
#include "platform/process.h"
#include "platform/terminal.h"
#include "server/http/server.h"

namespace murmur::daemon {
namespace {

/// Sends the log of this process to standard error, with the node's name in each line.
void set_up_log(const std::string& name, const std::string& level) {
  spdlog::drop(name);  // of an earlier node of this process
  auto log = spdlog::stderr_color_st(name);
  log->set_formatter(log_format());
  log->set_level(spdlog::level::from_str(level));
  spdlog::set_default_logger(std::move(log));
}

namespace asio = boost::asio;

/// A murmur node sends signs of life while it works. A foreign server does not, so only the layer's
/// deadline limits its silence.
net::PeerConfig peer_config(const PeerOption& peer, const moa::Plan& plan) {
  net::PeerConfig config{.endpoint = peer.endpoint, .model = peer.model};
  if (!peer.model.empty()) { config.silence_max = plan.layer_deadline; }
  return config;
}

constexpr int kStopped = 0;
constexpr int kMayStartLater = 1;
constexpr int kCannotStart = 2;

int exit_code_for(const Error& error) {
  return error.kind == Error::Kind::Busy ? kMayStartLater : kCannotStart;
}

int cannot_start(const Error& error) {
  std::fprintf(stderr, "murmur: %s\n", error.message.text().c_str());
  return kCannotStart;
}

void log_escape(const char* what) { spdlog::critical("an exception escaped: {}", what); }

/// Fills in `place`, and returns the node's own folder there.
Result<ScratchFolder> open_states(const NodeConfig& config, engine::StatePlace& place) {
  const std::string& chosen = config.cluster.data_folder;
  const Result<std::string> usual = default_data_folder();
  if (chosen.empty() && !usual) { return usual.error(); }
  const std::string folder = (chosen.empty() ? *usual : chosen) + engine::kStatesFolder;
  Result<void> made = make_private_folders(folder);
  if (made && config.keeps_chats) { made = engine::keep_chats(folder, *config.keeps_chats); }
  Result<ScratchFolder> own = made ? ScratchFolder::make(folder) : made.error();
  if (!own) { return own; }
  const std::uint64_t quota_mib = config.prompt_cache_mib == 0U ? 0 : config.prompt_disk_mib;
  place = {folder, own->path(), to_hex(crypto::random_key().bytes()), quota_mib << 20U};
  if (engine::keeps_chats(folder) && quota_mib > 0) {
    spdlog::info("chats are kept for 30 days, unless they are deleted; murmur forget erases all");
  }
  const engine::StatePlace unlimited{folder, {}, {}, UINT64_MAX};
  if (quota_mib > 0 && !make_room_for_state(unlimited, 1, INT64_MAX)) {
    spdlog::warn("the disk of {} has less than 2 GiB free, so no chat is cached there", folder);
  }
  return own;
}

/// The lifetime of one node: listen, start the engine, serve, drain, stop; in that order, on one
/// thread.
class NodeProcess {
 public:
  /// `cluster` is null for a node with configured peers.
  NodeProcess(asio::io_context& io, const NodeConfig& config, StartPlan plan, Cluster* cluster,
              MakeRoom make_room, PageStart* page)
      : io_(io),
        config_(config),
        plan_(std::move(plan)),
        cluster_(cluster),
        make_room_(std::move(make_room)),
        page_(page),
        tasks_(io_.get_executor(), log_escape),
        driver_(io_.get_executor(), setup(), config_.plan, cluster),
        device_(io_.get_executor(), models_folder(config_), config_.reranker, model_,
                device_functions()),
        documents_(io_.get_executor(), {.device = device_for_chores()}),
        signals_(io_, SIGINT, SIGTERM) {}

  int run(FirstPull first_pull) {
    const auto ready = prepare();
    if (!ready) { return cannot_start(ready.error()); }
    for (const auto& warning : warnings(config_, plan_.access)) { spdlog::warn("{}", warning); }
    const auto file = cluster_ == nullptr ? phone_file_at(config_.port) : cluster_->phone_file();
    device_.phone().resume(file, server_->port());
    if (page_ != nullptr) { page_->port = server_->port(); }
    wait_for_signal();
    tasks_.spawn(watch_power());
    tasks_.spawn(tend_states());
    write_itself_down();
    tasks_.spawn(watch_model());
    if (config_.offers_arrangement) {
      tasks_.spawn(offer_and_start(std::move(first_pull)));
    } else {
      first_pull.get ? pull_and_start(std::move(first_pull)) : tasks_.spawn(start());
    }
    io_.run();
    return device_.pulls().finish().value_or(exit_code_);
  }

 private:
  [[nodiscard]] node::Setup setup() const {
    node::Setup setup = core_setup(config_, plan_, config_.name);
    if (cluster_ != nullptr) { setup.reliability = cluster_->reliability(); }
    setup.reliability.rank_with(models::rank_of);
    if (cluster_ == nullptr) { return setup; }
    setup.records = &cluster_->records();
    setup.signatures = &cluster_->signatures();
    return setup;
  }

  [[nodiscard]] bool is_for_page() const { return page_ != nullptr && page_->on_listening; }

  /// Returns whether the node goes on if its model does not load, since the page can mend that.
  [[nodiscard]] bool may_lose_model() const { return is_for_page() && !config_.model_path.empty(); }

  /// Does everything that can fail immediately. Listens before the engine's long start, so that a
  /// port in use is reported at once.
  Result<void> prepare() {
    if (const auto prepared = model_.prepare(); !prepared && !may_lose_model()) { return prepared; }
    driver_.peers().keep_chats_as(plan_.states.folder);
    driver_.reranker().attach(named_.table().reranker(),
                              [this] { return device_.reranker_path(); });
    for (std::size_t i = 0; i < plan_.peers.size(); ++i) {
      const PeerOption& peer = plan_.peers[i];
      driver_.peers().attach(peer_id(i), std::make_unique<net::PeerClient>(
                                             io_.get_executor(), peer_config(peer, config_.plan),
                                             templates_from(plan_.templates), driver_.peers()));
    }
    if (cluster_ != nullptr) {
      prepare_lending();
      driver_.admin().when_left([this] {
        has_left_ = true;
        begin_stop();
      });
      const auto peers = listen_to_peers(peer_server_, cluster_->address());
      if (!peers) {
        return Error{peers.error().message + "; choose another port for peers with --peer-port N"};
      }
    }
    return listen_to_users();
  }

  [[nodiscard]] Chores::Device device_for_chores() {
    return {.name = config_.name,
            .threads = config_.threads,
            .embedder = &named_.table().embedder(),
            .embedder_path = [this] { return device_.embedder_path(); },
            .parameters = [this] { return driver_.engine().info().parameters; },
            .is_generating = [this] { return driver_.clients().status().queue_running > 0; }};
  }

  void prepare_lending() {
    const auto own_use = [this] {
      return NodeLending::OwnUse{named_.table().reserved_bytes(), model_.is_head()};
    };
    lending_.emplace(driver_.loop(), *cluster_, config_,
                     NodeLending::Process{.own_use = own_use,
                                          .speeds = [this] { return model_.speeds().measured(); }});
    model_.borrow_from(*lending_, cluster_->fingerprint(), cluster_->data_folder());
    device_.lend_through(*lending_);
    partners_.emplace(driver_, *lending_, *cluster_, config_);
    documents_.chores().join(*lending_, config_.work_for != kWorkForSelf);
  }

  /// Call it last, because it may end another node: that one must survive if this one cannot start.
  Result<void> listen_to_users() {
    const http::ServerConfig server = user_server(config_, plan_.access);
    auto listening = listen(server_, server);
    const bool is_taken =
        !listening && listening.error().message == http::port_in_use(config_.port).message;
    if (is_taken && make_room_ && make_room_(config_.port)) { listening = listen(server_, server); }
    if (!listening) { return Error{listening.error().message + way_around(config_.port)}; }
    return listening;
  }

  Result<http::Server> open_server(http::ServerConfig server) {
    server.limits.body_bytes = config_.body_bytes_max;
    // An owner who lowers the limit wants it for files, too.
    if (config_.body_bytes_max < http::Limits().body_bytes) { server.limits.file_body_bytes = 0; }
    server.limits.held_bytes_in_all =
        std::max(server.limits.held_bytes_in_all, 2 * config_.body_bytes_max);
    server.on_escape = log_escape;
    server.on_failed = [](const std::string& line) { spdlog::info("{}", printable(line)); };
    server.device = &device_;
    if (!server.proposals_only) { server.documents = &documents_; }
    if (!server.proposals_only) { jobs_.serve_at(server); }
    server.families.push_back(&device_.phone());
    return http::Server::listen(io_.get_executor(), std::move(server), driver_.clients(),
                                driver_.cluster_service());
  }

  Result<void> listen(std::optional<http::Server>& into, http::ServerConfig server) {
    auto listening = open_server(std::move(server));
    if (!listening) { return listening.error(); }
    into.emplace(*std::move(listening));
    return {};
  }

  [[nodiscard]] DeviceControl::Process device_functions() {
    return {.use_model =
                [this](std::string path, std::function<void(Result<void>)> done) {
                  tasks_.spawn(use_model(std::move(path), std::move(done)));
                },
            .phone = phone_functions(),
            .set_up = std::bind_front(&PageSetup::take, &setup_),
            .erase = std::bind_front(&Erasures::erase, &erasures_),
            .widen_writer = [this](std::uint32_t tokens, const http::OnArranged& done) {
              const NodeLending* const lending = lending_ ? &*lending_ : nullptr;
              tasks_.spawn(widen_writer(driver_, cluster_, lending, tokens, done));
            }};
  }

  [[nodiscard]] PhoneLink::Process phone_functions() {
    return {.addresses = [this] { return addresses_for_phones(); },
            .usual_server = [this] { return user_server(config_, plan_.access); },
            .listen = std::bind_front(&NodeProcess::open_server, this),
            .retire = [this](http::Server server) { tasks_.spawn(retire(std::move(server))); },
            .is_locked_out = [this] { return driver_.missed_key_change(); },
            .has_company = [this] { return driver_.has_company(); }};
  }

  /// Returns this device's addresses, first the one at which its members reach it.
  [[nodiscard]] std::vector<net::OwnAddress> addresses_for_phones() const {
    std::vector<net::OwnAddress> own = net::own_addresses();
    const std::string usual = cluster_ == nullptr ? "" : cluster_->address();
    std::ranges::stable_sort(own, {}, [&](const auto& it) { return it.address != usual; });
    return own;
  }

  asio::awaitable<void> use_model(std::string path, std::function<void(Result<void>)> done) {
    Result<void> changed = co_await named_.table().use_as_own(std::move(path));
    named_.refresh(false, [] {});
    if (changed) {
      config_.missing_model.clear();
      write_itself_down();
      note_start(LastStart::of(config_));
    }
    done(std::move(changed));
  }

  /// Records the cluster and the model for the next start. A failure changes nothing now.
  void note_start(LastStart start) {
    if (cluster_ == nullptr) { return; }
    const auto kept = cluster_->keep(std::move(start));
    if (!kept) { spdlog::warn("{}", kept.error().message); }
  }

  /// Uses any free port if the usual one is in use and none was configured.
  Result<void> listen_to_peers(std::optional<http::Server>& into, const std::string& address) {
    http::ServerConfig server =
        cluster_->peer_server([this](auto print) { return driver_.gossip().trusts(print); });
    server.address = address;
    lending_->serve_at(server);
    auto listening = listen(into, server);
    if (listening || config_.cluster.peer_port) { return listening; }
    server.port = 0;
    return listen(into, std::move(server));
  }

  /// Lists the node for `murmur ps`, `stop` and `run`; a failure does not stop it.
  void write_itself_down() {
    entry_.reset();  // it locks its file
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    const auto folder = running_nodes_folder();
    if (!folder) { return; }
    const std::string data = cluster_ == nullptr ? "" : cluster_->data_folder();
    auto entry =
        RunningNodeEntry::write(*folder, {platform::own_process_id(), url(), model_source(config_),
                                          now / std::chrono::seconds(1), data,
                                          config_.idle_max.has_value(), config_.context_tokens});
    if (!entry) {
      return spdlog::debug("murmur ps will not show this node: {}", entry.error().message);
    }
    entry_.emplace(*std::move(entry));
  }

  [[nodiscard]] std::string url() const {
    return (plan_.access.certificate ? "https://" : "http://") +
           net::authority({.host = config_.listen_address, .port = server_->port()});
  }

  asio::awaitable<void> stop_when_idle(Duration idle_max) {
    asio::steady_timer timer(io_);
    const auto idle_for = [&] {
      return std::min({driver_.clients().idle_for(), jobs_.idle_for(), named_.idle_for()});
    };
    const Result<std::string> folder = running_nodes_folder();
    while (!stopping_) {
      if (idle_for() >= idle_max) {
        // The key to the states of an open chat would end with the node.
        if (!folder || !is_held(*folder, platform::own_process_id())) { break; }
        named_.table().rest();
      }
      co_await net::sleep_for(timer, idle_for() < idle_max ? idle_max - idle_for() : 1s);
    }
    if (stopping_) { co_return; }
    spdlog::info("stopping: there were no requests for a while");
    begin_stop();
  }

  /// Keeps the device awake while it works, and tells the core whether it runs on a battery.
  asio::awaitable<void> watch_power() {
    // A device whose idle time is up would fall asleep in any gap of its work.
    constexpr std::int64_t kSecondsAfterJob = 5;
    constexpr std::int64_t kSecondsAfterStep = 60;  // a lender waits while the others compute
    CoreLoop& loop = driver_.loop();
    asio::steady_timer timer(io_);
    std::shared_ptr<void> awake;
    bool on_battery = false;
    for (std::int64_t second = 0, seconds_left = 0;; ++second, --seconds_left) {
      if (second % 5 == 0) { on_battery = platform::runs_on_battery(); }  // firmware may be slow
      if (on_battery != loop.core().on_battery()) { loop.tell(node::PowerChanged{on_battery}); }
      const bool has_job = loop.core().has_work() || named_.idle_for() == 0s;
      seconds_left = std::max({seconds_left, has_job ? kSecondsAfterJob : 0,
                               platform::has_worked.exchange(false) ? kSecondsAfterStep : 0});
      if (seconds_left == 0) { awake.reset(); }
      if (seconds_left > 0 && !awake) { awake = platform::stay_awake(); }
      co_await net::sleep_for(timer, 1s);
    }
  }

  asio::awaitable<void> tend_states() {
    asio::steady_timer timer(io_);
    while (!stopping_ && !plan_.states.folder.empty()) {
      engine::delete_old_states(plan_.states.folder);
      engine::make_own_folder(plan_.states);
      co_await net::sleep_for(timer, std::chrono::minutes(1));
    }
  }

  /// `usual` gets the model for an owner who does not take the recommendation.
  asio::awaitable<void> offer_and_start(FirstPull usual) {
    const Result<void> measured = co_await model_.find_card();
    if (!measured || stopping_) { co_return; }  // it cannot fail without a model
    enter_cluster();
    LastStart undecided = LastStart::of(config_);
    undecided.model.clear();
    if (config_.cluster.token) { note_start(undecided); }  // an admission must outlast Ctrl-C
    const bool agrees = co_await arranger_->ask_owner(io_);
    const std::string meanwhile = platform::status_of(usual.name) ? usual.name : "";
    if (!stopping_) { agrees ? start_with(meanwhile) : pull_and_start(std::move(usual)); }
  }

  void pull_and_start(FirstPull first_pull) {
    driver_.engine().expect(printable(first_pull.name));
    driver_.engine().do_without(say("still_pulling", printable(first_pull.name)));
    if (!arranger_) { enter_cluster(); }
    LastStart resumed = LastStart::of(config_);
    resumed.model = first_pull.name;
    device_.pulls().start(first_pull,
                          // An admission must outlast a long download that is interrupted.
                          {.on_first_bytes = [this, resumed] { note_start(resumed); },
                           .on_done = [this](const std::string& path) { start_with(path); },
                           .on_stopped = [this] { start_with(""); },
                           .on_failed = [this, first_pull] { pull_another(first_pull); }});
  }

  /// Takes the smallest model that can be had, if the hub has refused one that nobody has named.
  void pull_another(FirstPull failed) {
    const models::Store store(models_folder(config_));
    const std::vector<models::KnownModel> others = models::obtainable_models(store);
    if (stopping_ || !failed.is_default || !models::is_refused(store, failed.name) ||
        others.empty() || others.front().file_bytes > model_.room_bytes()) {
      return is_for_page() ? start_with("") : begin_stop();
    }
    device_.pulls().forgive();
    failed.name = others.front().name;
    spdlog::info("trying {} instead", failed.name);
    pull_and_start(std::move(failed));
  }

  /// Keeps the reason for having no model up to date.
  void explain_absence() {
    if (!config_.has_no_model || stopping_) { return; }
    Sentence why = device_.pulls().progress();
    if (why.empty()) { why = model_.fault(); }
    if (why.empty() && !config_.missing_model.empty()) {
      why = missing_model_text(config_.missing_model);
    }
    if (why.empty()) { why = arranger_ ? arranger_->why_no_model() : say("no_model"); }
    const Sentence* const told = driver_.loop().core().why_no_model();
    if (told == nullptr || *told != why) { driver_.engine().do_without(why); }
  }

  /// A running engine needs no file, but one that has died does.
  asio::awaitable<void> replace_missing_model() {
    const std::string lost = LastStart::of(config_).model;
    const auto fits = [&](const models::StoredModel& it) {
      return it.bytes <= model_.room_bytes();
    };
    const std::string other = stand_in(models_folder(config_), config_.withheld, fits);
    spdlog::warn("{}", missing_model_text(lost));
    Result<void> used = co_await named_.table().use_as_own(other);
    if (!used) { used = co_await named_.table().use_as_own(""); }
    named_.refresh(false, [] {});
    if (used) { config_.missing_model = lost; }
    write_itself_down();
  }

  asio::awaitable<void> watch_model() {
    asio::steady_timer timer(io_);
    while (!stopping_) {
      co_await net::sleep_for(timer, 1s);
      if (arranger_ || !model_.is_loading()) { explain_absence(); }
      const bool is_down = arranger_ && !driver_.engine().ready() && !model_.is_loading();
      if (is_down && !stopping_ && !config_.model_path.empty() &&
          !platform::status_of(config_.model_path)) {
        co_await replace_missing_model();
      }
      const auto file = platform::status_of(config_.missing_model);
      if (!file) { tried_.clear(); }
      if (!file || model_.is_loading() || jobs() > 0) { continue; }
      if (std::exchange(tried_, file->changed) == file->changed) { continue; }
      spdlog::info("{} is back", config_.missing_model);
      tasks_.spawn(use_model(config_.missing_model, [](const Result<void>& used) {
        if (!used) { spdlog::error("{}", used.error().message.text()); }
      }));
    }
  }

  /// Goes on after the first pull; without a model if its owner has stopped that on the page.
  void start_with(const std::string& path) {
    if (stopping_) { return; }
    device_.pulls().forgive();
    config_.has_no_model = path.empty();
    config_.model_path = path;
    if (const auto prepared = model_.prepare(); !prepared) { return give_up(prepared.error()); }
    write_itself_down();
    tasks_.spawn(start());
  }

  asio::awaitable<void> start() {
    if (!config_.model_path.empty()) {
      const std::string model = std::filesystem::path(config_.model_path).stem().string();
      std::printf("loading %s\n", printable(model).c_str());
      std::fflush(stdout);
    }
    Result<void> started = co_await model_.start();
    if (!started && !stopping_ && may_lose_model()) {
      spdlog::error("{}", started.error().message.text());
      if (const auto file = platform::status_of(config_.model_path)) { tried_ = file->changed; }
      started = co_await model_.set_aside(started.error().message);
      write_itself_down();
    }
    if (!started && stopping_) { co_return; }
    if (!started) {
      co_return give_up(started.error(), model_.lacks_server() ? kMayStartLater : kCannotStart);
    }
    if (cluster_ != nullptr && !stopping_) {
      // Not earlier: a failed start must not leave a cluster behind.
      const auto kept = cluster_->keep(LastStart::of(config_));
      if (!kept) { co_return give_up(kept.error(), exit_code_for(kept.error())); }
      if (!driver_.gossip().has_entered()) { enter_cluster(); }
      arranger_->start();
    }
    explain_absence();
    named_.refresh(false, [] {});
    jobs_.start();
    std::printf("listening on %s\n", url().c_str());
    if (is_for_page()) {
      page_->on_listening(url());
    } else if (platform::is_terminal(platform::kOutput)) {
      std::puts("open this address in a browser to ask");
    }
    if (cluster_ != nullptr && !stopping_ && config_.cluster.start == ClusterConfig::Start::Up) {
      std::fputs(start_banner(*cluster_).c_str(), stdout);
    }
    if (cluster_ == nullptr && page_ == nullptr) {
      const std::string hint = hint_at_cluster();
      if (!hint.empty()) { std::printf("%s\n", hint.c_str()); }
    }
    std::fflush(stdout);
    if (config_.idle_max) { tasks_.spawn(stop_when_idle(*config_.idle_max)); }
  }

  void enter_cluster() {
    GossipLink& link = driver_.gossip();
    link.enter(peer_server_->port());
    lending_->start();
    named_.join(*cluster_, *lending_);
    erasures_.join(*cluster_, *lending_);
    sharing_.emplace(io_.get_executor(), *lending_, *cluster_, config_, models_folder(config_));
    tasks_.spawn(sharing_->run());
    const auto use = device_functions().use_model;
    const auto keep = [this] { note_start(LastStart::of(config_)); };
    const auto room = [this] { return named_.table().room_bytes(); };
    device_.arrange_through(arranger_.emplace(
        Arranger::Host{config_, driver_, *lending_, model_, device_.pulls(), use, keep, room},
        cluster_->data_folder()));
    link.advise_with([this](http::ClusterView& view) { arranger_->advise(view); });
    watch_.emplace(io_.get_executor(), config_.name, *cluster_, link, driver_.admin(),
                   [this](const std::string& address) { return move_to(address); });
    const auto seeks = [&] { return link.is_alone() && !cluster_->config().is_offline(); };
    seeker_.emplace(io_.get_executor(),
                    Seeking{.is_alone = seeks,
                            .seeds = [this] { return cluster_->seeds(); },
                            .join = [&link](auto through) { link.join(std::move(through)); }});
    tasks_.spawn(watch_->run());
    tasks_.spawn(seeker_->run());
  }

  /// Moves the node to another address of this machine. After an error it is where it was.
  Result<void> move_to(const std::string& address) {
    std::optional<http::Server> server;
    auto moved = listen_to_peers(server, address);
    if (moved) { moved = cluster_->move(address); }
    if (moved) { server.swap(peer_server_); }
    if (server) { tasks_.spawn(retire(*std::move(server))); }
    if (!moved) { return moved; }
    driver_.peers().close_idle();
    lending_->moved();
    driver_.gossip().moved(peer_server_->port());
    device_.phone().follow();
    return {};
  }

  /// Closes a server whose address is gone, or which would block the next attempt.
  static asio::awaitable<void> retire(http::Server server) {
    server.abort();
    co_await server.drained();
  }

  void give_up(const Error& error, int exit_code = kCannotStart) {
    cannot_start(error);
    exit_code_ = exit_code;
    sharing_ ? begin_stop() : io_.stop();  // members that have met it get a goodbye
  }

  void wait_for_signal() {
    signals_.async_wait([this](const boost::system::error_code& ec, int /*number*/) {
      if (!ec) { on_signal(); }
    });
  }

  void on_signal() {
    if (page_ != nullptr) { page_->goes_on = false; }
    // The second signal: running requests fail, and the engine dies with this process.
    if (stopping_) { return bound_stop(0s); }
    jobs_.stop();
    if (jobs() > 0) {
      spdlog::info(
          "stopping when all jobs have ended ({} now), or after {} s; Ctrl-C now stops at once",
          jobs(), std::chrono::ceil<std::chrono::seconds>(config_.drain_max).count());
    } else {
      spdlog::info("stopping");
    }
    wait_for_signal();
    begin_stop();
  }

  void end_for_page() {
    if (cluster_ == nullptr) { return begin_stop(); }
    driver_.admin().leave([](const Result<void>& left) {
      if (!left) { spdlog::error("{}", left.error().message); }
    });
  }

  /// Runs once; also after the owner made the node leave.
  void begin_stop() {
    if (std::exchange(stopping_, true)) { return; }
    if (entry_) { entry_->note_stop(); }
    model_.begin_stop();
    if (lending_) { lending_->stop_lending(); }
    if (seeker_) { seeker_->stop(); }
    if (watch_) { watch_->stop(); }
    device_.phone().stop();
    jobs_.stop();
    bound_stop(config_.drain_max);
    const Duration delay = jobs() > 0 && cluster_ != nullptr ? 1s : 0s;
    driver_.drain([this, delay] { tasks_.spawn(say_goodbye(delay)); });
  }

  /// Members that hear the goodbye drop this node's proposals, so it must not overtake their ends.
  asio::awaitable<void> say_goodbye(Duration delay) {
    asio::steady_timer timer(io_, delay);
    co_await timer.async_wait(net::kNoThrow);
    if (cluster_ == nullptr) { co_return tasks_.spawn(stop()); }
    driver_.gossip().say_goodbye([this] { tasks_.spawn(stop()); });
  }

  [[nodiscard]] std::size_t jobs() const {
    const auto status = driver_.clients().status();
    return status.queue_running + status.queue_waiting;
  }

  [[nodiscard]] Servers servers() { return {&server_, &peer_server_, &device_.phone().server()}; }
  /// Limits the time to stop, even if a client does not read its last bytes.
  void bound_stop(Duration after) {
    tasks_.spawn(give_up_requests(after, driver_.clients(), servers(), [this] { io_.stop(); }));
  }

  asio::awaitable<void> stop() {
    for (auto* server : servers()) {
      if (!*server) { continue; }
      (*server)->stop();
      co_await (*server)->drained();
    }
    std::error_code ignored;  // without this folder, the engines save only what may be kept
    std::filesystem::remove_all(plan_.states.scratch, ignored);
    co_await named_.table().stop();
    // Members' jobs that were waiting have run since.
    if (has_left_) {
      (void)engine::erase_states(plan_.states.folder, prompt::source_of(prompt::kOfMembers));
    }
    io_.stop();
  }

  asio::io_context& io_;
  NodeConfig config_;  // its model changes with use_model()
  StartPlan plan_;
  Cluster* cluster_;
  MakeRoom make_room_;
  PageStart* page_;  // null: no other node can follow this one
  PageSetup setup_{io_.get_executor(), page_, [this] { end_for_page(); }};
  net::TaskGroup tasks_;
  NodeDriver driver_;
  std::optional<NodeLending> lending_;   // set in a cluster; outlives the model's leases
  std::optional<ModelSharing> sharing_;  // set once the node has entered its cluster
  std::optional<ReadingPartners> partners_;
  HostedModel model_{io_.get_executor(), config_, plan_, driver_.engine()};
  NamedModels named_{{config_, plan_, driver_, model_}};
  Erasures erasures_{driver_, config_, plan_};
  DeviceControl device_;
  std::optional<Arranger> arranger_;  // set once the node has entered its cluster
  DocumentStore documents_;
  NodeJobs jobs_{io_.get_executor(), config_, driver_, documents_};
  std::optional<http::Server> server_;
  std::optional<http::Server> peer_server_;  // set in a cluster
  std::optional<ClusterSeeker> seeker_;
  std::optional<NetworkWatch> watch_;
  std::optional<RunningNodeEntry> entry_;
  asio::signal_set signals_;
  std::string tried_;  // the state of the missing model's file, when it did not load
  bool stopping_ = false;
  bool has_left_ = false;
  int exit_code_ = kStopped;
};

}  // namespace

int run_node(const NodeConfig& config, MakeRoom make_room, FirstPull first_pull, PageStart* page) {
  // Each client is a connection, which takes three under TLS, and the usual limit is 1024.
  platform::allow_descriptors(65536);
  platform::return_freed_memory();
  NodeConfig named = config;
  asio::io_context io{1};
  std::unique_ptr<Cluster> cluster;
  if (config.cluster.enabled) {
    auto opened = Cluster::open(io.get_executor(), config.cluster, log_escape);
    if (!opened) { return cannot_start(opened.error()); }
    cluster = *std::move(opened);
  }
  if (named.name.empty()) { named.name = cluster ? cluster->usual_name() : default_name(named); }
  set_up_log(named.name, named.log_level);
  auto plan = plan_start(named);
  if (!plan) { return cannot_start(plan.error()); }
  const Result<ScratchFolder> states = open_states(named, plan->states);
  if (!states && named.keeps_chats) { return cannot_start(states.error()); }
  if (!states) { spdlog::info("prompts are cached only in memory: {}", states.error().message); }
  NodeProcess process(io, named, *std::move(plan), cluster.get(), std::move(make_room), page);
  return process.run(std::move(first_pull));
}

namespace {

bool is_loopback(const gossip::Endpoint& endpoint) {
  constexpr char kLoopbackNet = 127;
  const std::string_view address = endpoint.address();
  return endpoint.is_v4() ? address.front() == kLoopbackNet
                          : address == std::string(15, '\0') + '\1';  // ::1
}

std::string token_text(const gossip::Keyring& ring, std::span<const gossip::Endpoint> members) {
  const auto named = members.first(std::min(members.size(), gossip::JoinToken::kSeedsMax));
  return to_text(gossip::JoinToken{ring.primary(), {named.begin(), named.end()}});
}

constexpr const char* kModel =
    " --model MODEL\n\nMODEL is a GGUF file, or a name such as qwen2.5-0.5b-instruct (murmur pull "
    "lists more), which is downloaded.\n";

/// A second node on one machine needs its own port and folder.
constexpr const char* kOwnPlace = " --port 0 --data FOLDER";

std::string without_key(const gossip::Endpoint& here) {
  const std::string host = here.is_v4() ? "127.0.0.1" : "[::1]";
  return "For each other node on this machine:\n\n  murmur serve --no-key --join-at " +
         to_string(here) + " --gossip " + host + kOwnPlace + kModel +
         "\nWithout a key, every program on this machine can join, read and ask.\n";
}

}  // namespace

std::string up_banner(const gossip::Keyring& ring, std::span<const gossip::Endpoint> members) {
  MURMUR_ASSERT(!members.empty());
  const gossip::Endpoint& here = members.front();
  const std::string text = "gossiping at " + to_string(here) + "\n\n";
  if (ring.empty()) { return text + without_key(here); }
  const bool is_local = is_loopback(here);
  const std::string join = std::string("\n\n  murmur join") + (is_local ? kOwnPlace : "");
  return text +
         (is_local ? "For each other node on this machine:"
                   : "On each other device on this network:") +
         join + (is_local ? kModel : "\n\n") +
         "It shows six digits, and so does this node: let it in here with murmur admit.\n\n" +
         (is_local ? "With a token this is not necessary:"
                   : "From another network, a device needs a token:") +
         join + " " + token_text(ring, members) +
         " --model MODEL\n\nThe token contains the cluster's key: anyone who has it can join, read "
         "and ask.\nIf you lose the token, run murmur keys rotate: then nobody who finds it can "
         "use "
         "it.\n";
}

std::string up_line(const gossip::Endpoint& here) {
  return "gossiping at " + to_string(here) +
         "; other devices on this network join with murmur join\n";
}

std::string offline_line() {
  return "once this device has its address, others on its network join with murmur join (for nodes "
         "on this machine only, use --gossip 127.0.0.1)\n";
}

std::string start_banner(const Cluster& cluster) {
  const std::array here{cluster.endpoint()};
  const bool is_seen = platform::is_terminal(platform::kOutput) && !cluster.remembers_others();
  const bool tells_all = is_seen || cluster.has_new_key() || !cluster.keyed();
  const std::string news = cluster.has_new_key() ? "made a new cluster\n" : "";
  if (cluster.config().is_offline()) { return news + offline_line(); }
  return news + (tells_all ? up_banner(cluster.keys(), here) : up_line(here.front()));
}

}  // namespace murmur::daemon
