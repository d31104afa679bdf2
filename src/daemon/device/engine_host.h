#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>

#include "base/result.h"
#include "daemon/settings/node_config.h"
#include "daemon/settings/start.h"
#include "engine/engine.h"
#include "engine/launch.h"
#include "engine/remote_engine.h"

namespace murmur::daemon {

/// Returns the folder of the node's models; empty if there is none.
[[nodiscard]] std::string models_folder(const NodeConfig& config);

/// Returns the settings of llama.cpp's server for the model file, without a folder for its socket.
[[nodiscard]] Result<engine::EngineConfig> engine_config_of(const NodeConfig& config,
                                                            const StartPlan& plan);

/// Starts and stops the engine of a configuration, whatever its kind.
class EngineHost {
 public:
  virtual ~EngineHost() = default;
  /// Checks the model file, or reads the script or the key. Starts nothing. `sink` must outlive the
  /// host.
  [[nodiscard]] static Result<std::unique_ptr<EngineHost>> create(
      boost::asio::any_io_executor executor, const NodeConfig& config, const StartPlan& plan,
      engine::EngineSink& sink);
  /// Starts the engine for the first time; the sink is told when it is ready. An error is final:
  /// one line that says what to fix.
  [[nodiscard]] virtual boost::asio::awaitable<Result<engine::EngineInfo>> start() = 0;
  /// Returns whether start() has failed because a server that it needs has not come in time.
  [[nodiscard]] virtual bool lacks_server() const { return false; }
  [[nodiscard]] virtual boost::asio::awaitable<void> stop() = 0;
  [[nodiscard]] virtual engine::Engine& engine() = 0;
};

/// Returns the server given by `--engine` and the related flags, without its prompt templates.
/// Reads the key's file, which only its owner may read; sends a key to another machine only over
/// TLS. The error is one line that names the flag.
[[nodiscard]] Result<engine::RemoteConfig> remote_config(const NodeConfig& config);

/// Returns 16 hex digits that are equal for equal model files: from the SHA-256 of the file's size
/// and its first and last 8 MiB. Tunings of one model may share it: see ModelIdentity.
[[nodiscard]] Result<std::string> model_hash(const std::string& path);

}  // namespace murmur::daemon
