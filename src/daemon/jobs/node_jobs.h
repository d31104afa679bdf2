#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/say.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/store.h"
#include "daemon/driver/node_driver.h"
#include "daemon/jobs/pump_loop.h"
#include "daemon/jobs/stage.h"
#include "daemon/settings/node_config.h"
#include "server/admin/cluster_service.h"
#include "server/attachments/library.h"
#include "server/http/server.h"
#include "server/jobs/job_service.h"
#include "server/kept/kept_routes.h"

namespace murmur::daemon {

/// Steps the stages of batches through the store, a few at a time. A stage whose step has failed
/// rests until resume().
class StageRunner {
 public:
  /// `on_end` gets the id of a batch whose stage is complete. The store must outlive the runner,
  /// and call nothing back afterwards.
  StageRunner(jobs::Store& store, std::function<void(const std::string&)> on_end);

  void add(const std::string& id, std::shared_ptr<Stage> stage);
  /// Abandons the batch's stage, if it has one.
  void remove(const std::string& id);
  void resume();
  /// Starts no further step.
  void stop() { is_stopped_ = true; }

  /// Returns why the batch's stage rests; empty if it does not.
  [[nodiscard]] Sentence trouble(const std::string& id) const;

 private:
  static constexpr std::size_t kActiveMax = 4;

  struct Entry {
    std::string id;
    std::shared_ptr<Stage> stage;
    bool is_stepping = false;
    bool is_resting = false;
    Sentence trouble = {};  ///< of the last step
  };

  void step_all();
  void on_step(const Stage* stage, const Result<bool, jobs::Fault>& is_complete);

  jobs::Store& store_;
  std::function<void(const std::string&)> on_end_;
  std::list<Entry> entries_;  // in the order of arrival; the first kActiveMax take steps
  bool is_stopped_ = false;
};

/// A node's durable work: owns the store, carries each batch in it through validation, its lines
/// and finalization, and deletes what expires.
///
/// The store alone says where a batch is. After every change, the batch is read again and gets the
/// work that its record calls for; so a restart needs no path of its own.
class NodeJobs final : public http::JobService {
 public:
  /// Adds its metrics to the driver's. The driver and `documents` must outlive it.
  NodeJobs(const boost::asio::any_io_executor& executor, const NodeConfig& config,
           NodeDriver& driver, http::DocumentService& documents);

  /// Gives a server for users the routes for durable work.
  void serve_at(http::ServerConfig& server);

  /// Begins to work on batches. Call it once the node's model is known; they wait until then.
  void start();
  /// Abandons all work at once; the next start goes on with it. The store stays usable.
  void stop();

  /// Returns for how long there has been no unfinished batch.
  [[nodiscard]] Duration idle_for() const;

  [[nodiscard]] jobs::Store& store() override { return store_; }
  void batch_changed(const std::string& id) override;
  [[nodiscard]] openai::BatchProgress progress(const jobs::BatchRecord& record) override;
  [[nodiscard]] bool is_stopping() override { return is_stopped_; }

 private:
  using Clock = std::chrono::steady_clock;
  enum class Phase { Validating, Running, Finalizing };
  /// A batch as the store has it. A deleted one has neither `open` nor `ended`.
  struct Found {
    std::optional<jobs::OpenBatch> open;
    std::optional<jobs::BatchRecord> ended;
    moa::Topic topic;  ///< of its first request
  };

  [[nodiscard]] jobs::StoreConfig with_callbacks(jobs::StoreConfig store);
  [[nodiscard]] std::string metrics() const;
  void on_trouble();
  void wait_for_upkeep();
  void sweep();
  void refresh_all();
  void refresh(const std::string& id);
  void follow(const std::string& id, const Found& found);
  void enter(Phase phase, const Found& found);

  http::AnswerPlace place_;
  http::ClusterService& cluster_;
  boost::asio::steady_timer timer_;
  jobs::Store store_;
  StageRunner stages_;
  PumpLoop pump_;
  http::KeptRoutes kept_{place_, *this};
  http::Libraries libraries_{*this};
  std::map<std::string, Phase> phases_;  // of the batches that have not ended
  std::map<jobs::BatchStatus, std::uint64_t> ended_;
  Clock::time_point swept_at_ = Clock::now();
  Clock::time_point busy_at_ = Clock::now();
  std::size_t reads_ = 0;  // under way; each may bring a batch
  bool is_temporary_;
  bool is_started_ = false;
  bool is_stopped_ = false;
  bool is_sweeping_ = false;
  bool is_in_doubt_ = false;  // a read has failed, so phases_ may be out of date
};

}  // namespace murmur::daemon
