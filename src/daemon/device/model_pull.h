#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "base/result.h"
#include "daemon/device/first_pull.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// Pulls one model at a time into a node's models folder. Used from the executor's thread; the
/// pull has a thread of its own.
class ModelPull {
 public:
  /// Calls `on_end` after each pull, whatever its result.
  ModelPull(boost::asio::any_io_executor executor, std::string folder,
            std::function<void()> on_end);
  ~ModelPull() { (void)finish(); }
  ModelPull(const ModelPull&) = delete;
  ModelPull& operator=(const ModelPull&) = delete;

  /// Begins to pull a model that `murmur pull` knows by this name, or a stored one from its source.
  /// It leaves `reserve_bytes` of the disk free.
  [[nodiscard]] Result<void> start(const std::string& name, std::uint64_t reserve_bytes = 0);
  /// The events of the pull with which a node starts. One of the last three ends it.
  struct FirstHandlers {
    std::function<void()> on_first_bytes;
    std::function<void(const std::string& path)> on_done;
    std::function<void()> on_stopped;  ///< by stop()
    std::function<void()> on_failed;
  };
  /// Begins that pull; no other may have begun.
  void start(FirstPull first, FirstHandlers handlers);
  void stop();
  /// Makes finish() return nothing, because the node goes on after its first pull has ended.
  void forgive();
  /// Stops a pull and waits for its end, which takes up to a second. Returns the exit code of a
  /// FirstPull that has failed.
  [[nodiscard]] std::optional<int> finish();
  /// Returns the latest pull; nothing if there was none.
  [[nodiscard]] std::optional<http::PullView> view() const;
  /// Says how far the running pull has come; empty if none runs.
  [[nodiscard]] Sentence progress() const;

 private:
  struct Pull;

  /// Runs `work` on the thread. It returns why it has failed; an empty sentence if it has not.
  void launch(const std::string& name, std::function<Sentence(const models::PullWatch&)> work);

  boost::asio::any_io_executor executor_;
  std::string folder_;
  std::function<void()> on_end_;
  std::shared_ptr<Pull> pull_;  // the latest; null: none
  std::thread thread_;
  std::optional<int> exit_code_;  // belongs to the thread until that is joined
};

}  // namespace murmur::daemon
