#pragma once

#include <algorithm>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/result.h"
#include "daemon/core/engine_links.h"
#include "daemon/split/split_planner.h"
#include "engine/device_facts.h"
#include "engine/llama_engine.h"
#include "net/task_group.h"
#include "platform/files.h"
#include "platform/machine.h"

namespace murmur::daemon {

/// The memory that a model may take, and the part of it that the model has taken.
///
/// The system counts weights that are mapped from a file as free, and the model's other memory as
/// used. This class tells them apart by the engine's present size, and by how far the free memory
/// has fallen during the load, which also shows what a driver or a further process has taken.
class MemoryRoom {
 public:
  using Free = std::function<std::optional<std::uint64_t>()>;

  /// `limit` is the owner's --memory. `engine_bytes` measures the engine once it is loaded.
  MemoryRoom(std::optional<std::uint64_t> limit, std::function<std::uint64_t()> engine_bytes,
             Free free = platform::free_memory_bytes)
      : limit_(limit),
        engine_bytes_(std::move(engine_bytes)),
        free_(std::move(free)) {}

  /// Returns the most that a model may take, in place of the present one.
  [[nodiscard]] std::uint64_t bytes() const;
  /// Returns the memory that the present model needs although the system counts it as free.
  [[nodiscard]] std::uint64_t reserved_bytes() const {
    return needed_ - std::min(needed_, taken_bytes());
  }
  /// Returns the memory that would be free without the present model, and is not.
  [[nodiscard]] std::uint64_t taken_bytes() const;
  [[nodiscard]] std::uint64_t needed_bytes() const { return needed_; }

  void begin_loading(std::uint64_t needed_bytes);
  void raise_need(std::uint64_t needed_bytes) { needed_ = std::max(needed_, needed_bytes); }
  void end_loading() { taken_ = taken_bytes(); }
  void unload() { needed_ = 0; }

 private:
  [[nodiscard]] std::uint64_t free_now() const;

  std::optional<std::uint64_t> limit_;
  std::function<std::uint64_t()> engine_bytes_;
  Free free_;
  std::uint64_t needed_ = 0;
  std::uint64_t free_before_ = 0;
  std::optional<std::uint64_t> taken_;  // empty while the model loads
};

/// The place of a node's own model.
struct ModelStanding {
  std::optional<split::Placement> placement;  ///< in use, or being loaded; empty: it has no plan
  Sentence waits;                             ///< the reason why it has no plan
};

/// The engine for a model that does not fit this device. It plans, takes leases and starts
/// llama.cpp's server with them. It does all that again when a lender is lost, and when a much
/// faster placement has become possible. Meanwhile the node does without an engine. One thread.
class SplitEngine final : public engine::Engine,
                          public std::enable_shared_from_this<SplitEngine>,
                          private engine::EngineSink {
 public:
  /// The parts of the node that it uses; all must outlive it.
  struct Around {
    EngineLink& link;
    NodeLending& lending;
    SplitPlanner& planner;
    MemoryRoom& room;
    net::TaskGroup& tasks;  ///< they keep it alive for a moment after stop()
    std::string data_folder;
  };

  SplitEngine(const boost::asio::any_io_executor& executor, Around around, WantedModel model,
              std::string model_hash, engine::EngineConfig config, ScratchFolder folder);

  /// Begins to look for a placement, and goes on until stop(). Requires a shared_ptr to it.
  void launch();
  /// Waits until the model is ready, or until the first attempt has failed.
  [[nodiscard]] boost::asio::awaitable<Result<void>> first_attempt();
  /// Lets the present placement serve until stop(), and makes no further one. Lenders end their
  /// leases when they hear the node's goodbye.
  void wind_down() { is_winding_down_ = true; }
  [[nodiscard]] boost::asio::awaitable<void> stop();
  [[nodiscard]] const ModelStanding& standing() const { return standing_; }

  void start(JobId job, std::shared_ptr<const prompt::Generation> generation) override;
  void cancel(JobId job) override;
  void query(engine::Query query, OnReply on_reply) override;

 private:
  void on_engine_ready(const engine::EngineInfo& info) override;
  void on_engine_lost(const Sentence& reason) override;
  void on_generated(JobId job, prompt::Delta delta) override;
  void on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) override;

  [[nodiscard]] boost::asio::awaitable<void> run(std::shared_ptr<SplitEngine> kept_alive);
  [[nodiscard]] boost::asio::awaitable<void> wait_for_news(SplitPlanner::Market planned_with);
  [[nodiscard]] boost::asio::awaitable<void> load(split::Placement placement);
  [[nodiscard]] boost::asio::awaitable<void> take_lease(split::Share share);
  [[nodiscard]] boost::asio::awaitable<void> serve();
  [[nodiscard]] boost::asio::awaitable<bool> could_be_faster();
  [[nodiscard]] boost::asio::awaitable<void> unload();
  [[nodiscard]] boost::asio::awaitable<void> pause(Duration time);
  void wait_because(const Unplaced& unplaced);
  void lose(const Sentence& why);
  void lose_lender(const std::string& name, const Sentence& why);
  void end_first_attempt(Result<void> outcome);
  [[nodiscard]] bool is_over() const { return stopping_ || !loss_.empty(); }

  boost::asio::any_io_executor executor_;
  Around around_;
  WantedModel model_;
  std::string model_hash_;
  engine::EngineConfig config_;
  ScratchFolder folder_;  // of the engine's socket
  ModelStanding standing_;
  std::uint64_t missing_bytes_ = 0;  // as it was last reported
  std::vector<std::unique_ptr<lending::Lease>> leases_;
  std::shared_ptr<engine::LlamaEngine> engine_;
  Sentence loss_;  // the reason why the present placement has ended
  bool has_failed_ = false;
  bool lender_failed_ = false;  // and not the engine
  bool is_on_disk_ = false;     // no lender could help
  std::size_t jobs_ = 0;
  std::optional<Result<void>> first_outcome_;
  bool is_launching_ = false;
  bool is_winding_down_ = false;
  bool stopping_ = false;
  // Condition variables.
  boost::asio::steady_timer changed_;
  boost::asio::steady_timer first_attempt_ended_;
  boost::asio::steady_timer unloaded_;
};

}  // namespace murmur::daemon
