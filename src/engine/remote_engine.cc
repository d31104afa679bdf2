#include "engine/remote_engine.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <utility>

#include "base/backoff.h"
#include "base/say.h"
#include "engine/engine_jobs.h"
#include "net/asio.h"
#include "net/http_client.h"
#include "net/server_probe.h"
#include "net/task_group.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration kRetryFirst = std::chrono::milliseconds(250);
constexpr Duration kRetryMax = std::chrono::seconds(10);
constexpr Duration kFirstRetryMax = std::chrono::seconds(2);  // somebody may wait for the start
/// For a server that answers, but not as it should.
constexpr Duration kSettlingMax = std::chrono::seconds(3);
/// The pause between two health checks that must both fail. Both fit into the second for which a
/// job with a broken connection waits.
constexpr Duration kSecondLook = std::chrono::milliseconds(200);
/// For a health check; a busy server may be slow.
constexpr Duration kAnswerMax = std::chrono::seconds(15);

}  // namespace

class RemoteEngine::Impl {
 public:
  Impl(const asio::any_io_executor& executor, RemoteConfig config, EngineSink& sink,
       std::function<void(const std::string& line)> on_line)
      : executor_(executor),
        config_(std::move(config)),
        on_line_(std::move(on_line)),
        changed_(executor),
        client_(new_client(kAnswerMax)),
        jobs_(executor, config_.templates, config_.silence_max, sink,
              {.connect = [this](Duration silence_max) { return new_client(silence_max); },
               .on_broken = [this] { look_now(); },
               .on_line = on_line_}),
        tasks_(executor, [this](const char* what) { on_line_(std::string("engine: ") + what); }) {}

  asio::awaitable<Result<EngineInfo>> launch() {
    auto found = co_await find_loaded();
    if (stopping_) { co_return Error{"the engine is being stopped"}; }
    if (!found) { co_return Error{about(found.error().message)}; }
    const EngineInfo info = found->info;
    take(std::move(*found));
    tasks_.spawn(watch());
    co_return info;
  }

  asio::awaitable<void> stop() {
    stopping_ = true;
    changed_.cancel();
    client_.abort();
    jobs_.stop(say("engine_stopping"));
    co_await jobs_.drained();
    co_await tasks_.drained();
  }

  [[nodiscard]] EngineJobs& jobs() { return jobs_; }
  [[nodiscard]] bool lacks_server() const { return lacks_server_; }

 private:
  using Found = Result<RemoteServer>;

  asio::awaitable<Found> find() {
    Found found = co_await discover(client_, config_.options);
    if (!found) { co_return found; }
    const bool is_home = co_await net::is_at_home(config_.url.endpoint);
    EngineInfo& info = found->info;
    info.place.is_outside = info.place.is_outside || !is_home;
    info.is_elsewhere = info.place.is_outside || !net::keeps_secrets({config_.url.endpoint});
    co_return found;
  }

  asio::awaitable<Found> find_loaded() {
    const auto began = Clock::now();
    auto awaited_until = began;
    Duration pause = kRetryFirst;
    std::string told;
    while (true) {
      auto found = co_await find();
      if (found || found.error().kind == Error::Kind::Failed || stopping_) { co_return found; }
      const bool loads = found.error().kind == Error::Kind::Busy;
      bool may_come = loads;
      if (!loads) { may_come = co_await is_absent(); }
      // A server that has only just appeared gets its time to settle, however long it was awaited.
      if (may_come) { awaited_until = Clock::now(); }
      const Duration wait_max = loads ? config_.loading_max : config_.starting_max;
      const bool is_late =
          may_come ? Clock::now() - began > wait_max : Clock::now() - awaited_until > kSettlingMax;
      if (is_late || stopping_) {
        lacks_server_ = may_come;
        co_return found;
      }
      const std::string& why = found.error().message;
      if (may_come && std::exchange(told, why) != why) {
        on_line_(about(why) + "; waiting for it");
      }
      co_await wait(pause);
      pause = next_pause(pause, {}, kFirstRetryMax);
    }
  }

  /// Returns whether the last request failed because nobody is there, and not by a bad certificate
  /// or a strange answer. A container's port accepts connections before its server does.
  asio::awaitable<bool> is_absent() {
    const ByteCount bytes = client_.bytes();
    if (bytes.sent > 0) { co_return bytes.received == 0; }
    const Result<void> listens = co_await net::probe_server(config_.url.endpoint);
    co_return !listens;
  }

  void take(RemoteServer found) {
    on_line_(shown() + " is " + found.traits.kind);
    for (const std::string& lack : found.lacks) { on_line_(lack); }
    health_path_ = std::move(found.health_path);
    jobs_.became_ready(found.info, std::move(found.traits));
  }

  asio::awaitable<void> watch() {
    while (!stopping_) {
      if (!look_now_) { co_await wait(config_.look_every); }
      look_now_ = false;
      const std::string trouble = co_await trouble_twice();
      if (stopping_) { co_return; }
      if (trouble.empty()) { continue; }
      jobs_.was_lost(trouble);
      co_await find_again();
    }
  }

  /// Returns what is wrong with the server; empty if nothing is. One failed check is not enough:
  /// the server may have been busy, or may just have closed the connection.
  asio::awaitable<std::string> trouble_twice() {
    const std::uint64_t events = jobs_.events();
    std::string trouble = co_await look();
    if (trouble.empty() || stopping_) { co_return std::string(); }
    co_await wait(kSecondLook);
    trouble = co_await look();
    co_return jobs_.events() != events ? std::string() : trouble;
  }

  asio::awaitable<std::string> look() {
    net::HttpRequest request{.target = health_path_};
    const auto response = co_await client_.fetch(std::move(request));
    if (!response) { co_return response.error().message; }
    if (response->status == 200) { co_return std::string(); }
    co_return shown() + ": answers " + health_path_ + " with status " +
        std::to_string(response->status);
  }

  /// Waits until the server is back or the engine is stopped.
  asio::awaitable<void> find_again() {
    Duration pause = kRetryFirst;
    std::string told;
    while (!stopping_) {
      co_await wait(pause);
      pause = next_pause(pause, kRetryFirst, kRetryMax);
      if (stopping_) { co_return; }
      auto found = co_await find();
      if (stopping_) { co_return; }
      if (found) {
        take(std::move(*found));
        co_return;
      }
      // The second loss tells waiting clients that this may take long.
      if (std::exchange(told, found.error().message) != found.error().message) {
        jobs_.was_lost(say("engine_still_unavailable", about(found.error().message)));
      }
    }
  }

  void look_now() {
    look_now_ = true;
    changed_.cancel();
  }

  /// Waits for a change, at most for `time`.
  asio::awaitable<void> wait(Duration time) { co_await net::sleep_for(changed_, time); }

  [[nodiscard]] net::HttpClient new_client(Duration silence_max) const {
    net::HttpClient client(executor_, config_.url.endpoint, {.silence = silence_max},
                           net::security_of(config_.url));
    if (!config_.key.empty()) { client.authorize("Bearer " + config_.key); }
    return client;
  }

  /// Adds the server's URL, unless it is already there, as in errors of the client.
  [[nodiscard]] std::string about(const std::string& message) const {
    return message.starts_with(shown()) ? message : shown() + ": " + message;
  }

  [[nodiscard]] std::string shown() const { return net::to_string(config_.url); }

  asio::any_io_executor executor_;
  RemoteConfig config_;
  std::function<void(const std::string& line)> on_line_;
  asio::steady_timer changed_;  // a condition variable: cancelled at each change
  net::HttpClient client_;      // for requests that are not jobs
  std::string health_path_;
  bool look_now_ = false;
  bool lacks_server_ = false;
  bool stopping_ = false;
  EngineJobs jobs_;
  net::TaskGroup tasks_;
};

RemoteEngine::RemoteEngine(asio::any_io_executor executor, RemoteConfig config, EngineSink& sink,
                           std::function<void(const std::string& line)> on_line)
    : impl_(std::make_unique<Impl>(executor, std::move(config), sink, std::move(on_line))) {}
RemoteEngine::~RemoteEngine() = default;

asio::awaitable<Result<EngineInfo>> RemoteEngine::launch() { return impl_->launch(); }
bool RemoteEngine::lacks_server() const { return impl_->lacks_server(); }
asio::awaitable<void> RemoteEngine::stop() { return impl_->stop(); }
void RemoteEngine::start(JobId job, std::shared_ptr<const prompt::Generation> generation) {
  impl_->jobs().start(job, std::move(generation));
}
void RemoteEngine::cancel(JobId job) { impl_->jobs().cancel(job); }
void RemoteEngine::query(Query query, OnReply on_reply) {
  impl_->jobs().query(std::move(query), std::move(on_reply));
}

}  // namespace murmur::engine
