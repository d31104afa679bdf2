#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <string>

#include "answers/prompt/prompt_template.h"
#include "base/result.h"
#include "base/time.h"
#include "engine/engine.h"
#include "engine/remote_server.h"
#include "net/endpoint.h"

namespace murmur::engine {

/// A server with an OpenAI API that is not run by the node.
struct RemoteConfig {
  net::ServerUrl url;
  RemoteOptions options;
  std::string key;  ///< sent in the Authorization header only; empty: none
  prompt::PromptTemplates templates;
  /// Within an answer (see EngineJobs). The health checks find a dead server much sooner.
  Duration silence_max = std::chrono::minutes(5);
  /// A server that was started together with the node may not listen yet, or its name or network
  /// may be missing.
  Duration starting_max = std::chrono::minutes(2);
  Duration loading_max = std::chrono::minutes(15);
  Duration look_every = std::chrono::seconds(5);  ///< interval of the health checks
};

/// An engine on a server that is not run by the node: llama-server, Ollama, vLLM, LM Studio,
/// DeepSpeed-MII or another one; discover() identifies it by its answers. This class never starts
/// or ends the server. When the server is lost, calls on_engine_lost() and fails its jobs. Then
/// tries to reach it, with growing pauses, and identifies it again when it is back.
class RemoteEngine final : public Engine {
 public:
  /// `on_line` gets messages for the log: what the server lacks and its state.
  RemoteEngine(boost::asio::any_io_executor executor, RemoteConfig config, EngineSink& sink,
               std::function<void(const std::string& line)> on_line);
  ~RemoteEngine() override;  ///< Requires that stop() has ended, or that the executor runs no more.

  /// Waits for a server that starts or loads; on_engine_ready() is called before this ends. An
  /// error is final: one line for the person who started the node.
  [[nodiscard]] boost::asio::awaitable<Result<EngineInfo>> launch();
  /// Returns whether launch() has failed because the server was absent or loading for too long.
  [[nodiscard]] bool lacks_server() const;
  /// Ends all remaining jobs, and sends the server nothing more.
  [[nodiscard]] boost::asio::awaitable<void> stop();

  void start(JobId job, std::shared_ptr<const prompt::Generation> generation) override;
  void cancel(JobId job) override;
  void query(Query query, OnReply on_reply) override;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace murmur::engine
