#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "engine/engine.h"
#include "engine/launch.h"

namespace murmur::engine {

/// Keeps one llama.cpp server running as a child on a Unix socket: starts it, reads what it has
/// loaded, and restarts it when it ends. The pauses between restarts double from 0.25 s to 30 s,
/// and are reset once the server has been ready for half a minute. A server whose socket is removed
/// is restarted too. The processor takes over from a GPU that fails twice within ten minutes.
/// Single-threaded. The thread that runs start() must live as long as the engine should. This
/// object must live until stop() has ended.
class EngineSupervisor {
 public:
  /// Never called from inside a call to the supervisor, except start().
  struct Handlers {
    std::function<void(const EngineInfo& info)> on_ready;
    /// Called when the server ended or a restart failed; another restart follows. Not called for
    /// the first start or after stop(). Requests are not to blame for a lost socket, nor while the
    /// GPU may be the cause.
    std::function<void(const Sentence& reason, bool blames_requests)> on_lost;
    /// Called for each line of output; may be empty.
    std::function<void(const std::string& line)> on_line;
  };

  EngineSupervisor(boost::asio::any_io_executor executor, EngineConfig config, Handlers handlers);
  ~EngineSupervisor();

  /// Starts the server for the first time. An error is final: one line that says what to fix.
  /// Nothing runs then.
  [[nodiscard]] boost::asio::awaitable<Result<EngineInfo>> start();
  /// Kills an engine that cannot answer. on_lost() follows with `reason`, and then a restart.
  void kill(Sentence reason);
  /// Ends the engine for good, even if it is still starting.
  [[nodiscard]] boost::asio::awaitable<void> stop();

  [[nodiscard]] const std::string& socket_path() const;
  /// Returns the features of the server that is ready.
  [[nodiscard]] ServerTraits traits() const;
  /// Returns lines for the log on what a stock program lacks; none for the bundled one. Requires
  /// that start() has succeeded.
  [[nodiscard]] std::vector<std::string> lacks() const;
  /// Returns whether the server runs but is stopped by a signal such as SIGSTOP.
  [[nodiscard]] bool is_stopped() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace murmur::engine
