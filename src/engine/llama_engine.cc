#include "engine/llama_engine.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cmath>
#include <functional>
#include <string>
#include <utility>

#include "base/say.h"
#include "engine/engine_jobs.h"
#include "engine/engine_supervisor.h"
#include "net/asio.h"
#include "net/http_client.h"
#include "net/task_group.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

constexpr Duration kLookEvery = std::chrono::seconds(1);
/// A job hears nothing while the engine reads the prompts before its own. So StallWatch, which
/// watches all jobs together, decides whether the engine works.
constexpr Duration kJobSilenceMax = std::chrono::hours(24);

}  // namespace

class LlamaEngine::Impl {
 public:
  using OnLine = std::function<void(const std::string& line)>;

  Impl(const asio::any_io_executor& executor, EngineConfig config, EngineSink& sink,
       const OnLine& on_line)
      : executor_(executor),
        stall_timer_(executor),
        jobs_(executor, config.templates, kJobSilenceMax, sink, callbacks(on_line)),
        supervisor_(executor, std::move(config),
                    {.on_ready = [this](const EngineInfo& info) { become_ready(info); },
                     .on_lost = std::bind_front(&EngineJobs::died, &jobs_),
                     .on_line = on_line}),
        tasks_(executor, [on_line](const char* what) {
          if (on_line) { on_line(std::string("engine: ") + what); }
        }) {}

  asio::awaitable<Result<EngineInfo>> launch() {
    auto info = co_await supervisor_.start();
    if (info) { tasks_.spawn(watch_for_silence()); }
    co_return info;
  }

  asio::awaitable<void> stop() {
    stopping_ = true;
    stall_timer_.cancel();
    jobs_.stop(say("engine_stopping"));
    co_await supervisor_.stop();
    co_await jobs_.drained();
    co_await tasks_.drained();
  }

  asio::awaitable<void> abandon(Sentence reason) {
    jobs_.stop(reason);
    supervisor_.kill(std::move(reason));
    co_await stop();
  }

  [[nodiscard]] EngineJobs& jobs() { return jobs_; }
  [[nodiscard]] const EngineSupervisor& supervisor() const { return supervisor_; }

 private:
  [[nodiscard]] EngineJobs::Callbacks callbacks(const OnLine& on_line) {
    EngineJobs::Callbacks around;
    around.connect = [this](Duration silence_max) {
      net::Endpoint endpoint{.socket_path = supervisor_.socket_path()};
      return net::HttpClient(executor_, std::move(endpoint), {.silence = silence_max});
    };
    around.on_unable = [this](const Sentence& reason) { supervisor_.kill(reason); };
    if (on_line) { around.on_line = on_line; }
    return around;
  }

  void become_ready(const EngineInfo& info) {
    stall_watch_.restart();
    jobs_.became_ready(info, supervisor_.traits());
  }

  asio::awaitable<void> watch_for_silence() {
    const auto begin = std::chrono::steady_clock::now();
    while (!stopping_) {
      const Instant now(std::chrono::steady_clock::now() - begin);
      if (stall_watch_.is_stuck(now, {jobs_.events(), jobs_.awaited(), supervisor_.is_stopped()})) {
        supervisor_.kill(say("engine_stuck", std::lround(to_seconds(stall_watch_.silence()))));
      }
      co_await net::sleep_for(stall_timer_, kLookEvery);
    }
  }

  asio::any_io_executor executor_;
  asio::steady_timer stall_timer_;
  StallWatch stall_watch_;
  bool stopping_ = false;
  EngineJobs jobs_;
  EngineSupervisor supervisor_;
  net::TaskGroup tasks_;
};

LlamaEngine::LlamaEngine(asio::any_io_executor executor, EngineConfig config, EngineSink& sink,
                         std::function<void(const std::string& line)> on_line)
    : impl_(std::make_unique<Impl>(executor, std::move(config), sink, std::move(on_line))) {}
LlamaEngine::~LlamaEngine() = default;

asio::awaitable<Result<EngineInfo>> LlamaEngine::launch() { return impl_->launch(); }
std::vector<std::string> LlamaEngine::lacks() const { return impl_->supervisor().lacks(); }
asio::awaitable<void> LlamaEngine::stop() { return impl_->stop(); }
asio::awaitable<void> LlamaEngine::abandon(Sentence reason) {
  return impl_->abandon(std::move(reason));
}
void LlamaEngine::start(JobId job, std::shared_ptr<const prompt::Generation> generation) {
  impl_->jobs().start(job, std::move(generation));
}
void LlamaEngine::cancel(JobId job) { impl_->jobs().cancel(job); }
void LlamaEngine::query(Query query, OnReply on_reply) {
  impl_->jobs().query(std::move(query), std::move(on_reply));
}

namespace {

/// After a longer pause the node itself was stopped, and probably its engine too.
constexpr Duration kBetweenLooksMax = 3s;
/// Allows for a process that is stopped only for a moment.
constexpr Duration kStoppedMax = 4s;
/// A full batch of a prompt has 256 tokens, and the slowest step so far may have had only ten.
constexpr int kTimesSlower = 100;
constexpr Duration kSilenceMin = 60s;
/// A large model on a slow disk takes minutes for its first prompt.
constexpr Duration kSilenceMax = 15min;
/// An engine is silent while it works on an answer in one piece.
constexpr Duration kWholeMax = 20min;

}  // namespace

bool StallWatch::is_stuck(Instant now, const Look& look) {
  const Duration passed = std::min(now - std::exchange(looked_at_, now), kBetweenLooksMax);
  const bool has_come = std::exchange(events_, look.events) != look.events;
  const Awaited awaited = std::exchange(awaited_, look.awaited);
  if (has_come || awaited == Awaited::Nothing || look.awaited == Awaited::Nothing) {
    if (has_come && awaited == Awaited::Event) {
      slowest_ = std::max(silence_, slowest_.value_or(Duration::zero()));
    }
    silence_ = stopped_ = Duration::zero();
    return false;
  }
  silence_ += passed;
  if (look.is_stopped) { stopped_ += passed; }
  return stopped_ >= kStoppedMax || silence_ >= silence_max();
}

Duration StallWatch::silence_max() const {
  if (awaited_ == Awaited::Whole) { return kWholeMax; }
  return slowest_ ? std::clamp(*slowest_ * kTimesSlower, kSilenceMin, kSilenceMax) : kSilenceMax;
}

}  // namespace murmur::engine
