#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "engine/engine.h"
#include "engine/engine_job.h"
#include "engine/launch.h"

namespace murmur::engine {

/// The engine that runs a model: a supervised llama.cpp server, used through its HTTP API on a Unix
/// socket, with one connection per running job. Always requests streams with progress, which makes
/// jobs cancellable: a job is cancelled by closing its connection, and has ended once the server
/// lists its slot as idle (a decoding one within 0.05 s, a prefilling one at the next batch). When
/// the server dies or cannot answer, on_engine_lost() is called, its jobs fail, and it is
/// restarted.
class LlamaEngine final : public Engine {
 public:
  /// `on_line` gets the server's output and the supervisor's messages, for the log.
  LlamaEngine(boost::asio::any_io_executor executor, EngineConfig config, EngineSink& sink,
              std::function<void(const std::string& line)> on_line = {});
  ~LlamaEngine() override;  ///< Requires that stop() has ended, or that the executor runs no more.

  /// Checks the model and starts the server; on_engine_ready() is called before this ends. An error
  /// is final: one line for the person who started the node. The thread that runs this must live as
  /// long as the engine should, because the server is killed when that thread ends.
  [[nodiscard]] boost::asio::awaitable<Result<EngineInfo>> launch();
  /// Returns lines for the log on what a stock program lacks. Requires that launch() has succeeded.
  [[nodiscard]] std::vector<std::string> lacks() const;
  /// Ends all remaining jobs, and then the server for good.
  [[nodiscard]] boost::asio::awaitable<void> stop();
  /// Does the same at once, for a server that cannot go on. The jobs fail with `reason`.
  [[nodiscard]] boost::asio::awaitable<void> abandon(Sentence reason);

  void start(JobId job, std::shared_ptr<const prompt::Generation> generation) override;
  void cancel(JobId job) override;
  void query(Query query, OnReply on_reply) override;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Detects that an engine is stuck although its process lives. Detects a stopped process within
/// seconds. Otherwise compares the silence with the engine's own slowest step, with a large margin:
/// the machine may swap, or be busy with other programs.
class StallWatch {
 public:
  /// One observation of the engine, made about every second.
  struct Look {
    std::uint64_t events = 0;  ///< how many the engine has sent, without mere signs of life
    Awaited awaited = Awaited::Nothing;
    bool is_stopped = false;  ///< the process is stopped by a signal such as SIGSTOP
  };
  [[nodiscard]] bool is_stuck(Instant now, const Look& look);

  /// Returns how long the running jobs have had no event.
  [[nodiscard]] Duration silence() const { return silence_; }
  /// Starts over for another process, whose speed is unknown.
  void restart() { *this = StallWatch(); }

 private:
  [[nodiscard]] Duration silence_max() const;

  std::uint64_t events_ = 0;
  Awaited awaited_ = Awaited::Nothing;
  Instant looked_at_;
  Duration silence_{0};
  Duration stopped_{0};              // the part of it during which the process was stopped
  std::optional<Duration> slowest_;  // the longest silence before an event
};

}  // namespace murmur::engine
