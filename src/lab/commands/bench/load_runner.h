#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cli/demo/local_nodes.h"
#include "lab/commands/bench/load_users.h"
#include "lab/commands/progress.h"
#include "lab/sim/load_plan.h"
#include "net/http_client.h"

namespace murmur::study {

/// Counts how the prompts of a run ended, and the work for them.
struct LoadCounts {
  std::size_t asked = 0;
  std::size_t answered = 0;
  std::size_t refused = 0;         ///< because a queue was full
  std::size_t failed = 0;          ///< for any other reason
  std::size_t unfinished = 0;      ///< broken off by this command, long after the horizon
  std::string failure;             ///< the first failure's message
  std::size_t generations = 0;     ///< completed ones, from the answers' traces
  std::size_t left_in_queues = 0;  ///< jobs in the nodes' queues after the last answer
  Duration late_max{0};            ///< the longest delay between a prompt's planned and real start
};

struct LoadRun {
  sim::LoadObservation seen;                   ///< service_mean_s is the mean over all generations
  std::vector<std::vector<double>> service_s;  ///< for each node's generations
  LoadCounts counts;
};

/// Sends the prompts as scheduled, whether or not earlier ones are answered, observes the queues
/// until the horizon, and waits for every prompt to end. Fails if a node cannot be observed, or if
/// the user cancels.
[[nodiscard]] Result<LoadRun> run_load(cli::CommandContext& command, const cli::LocalNodes& nodes,
                                       const sim::LoadPlan& plan, const sim::LoadSchedule& schedule,
                                       const LoadQuestions& questions, std::uint64_t seed,
                                       Progress& progress);

/// Parses the queue from an answer to `GET /health`; the caller sets `at` and `node`.
[[nodiscard]] Result<sim::QueueSample> read_queue(std::string_view text);

/// Observes the queues of all nodes repeatedly.
class QueueWatch {
 public:
  /// `began` is time 0. `command` and `nodes` must outlive this object.
  QueueWatch(cli::CommandContext& command, const cli::LocalNodes& nodes,
             std::chrono::steady_clock::time_point began);

  /// Observes until `end`, at exponential intervals like the simulator. This object must outlive
  /// it.
  [[nodiscard]] boost::asio::awaitable<void> watch_until(Instant end, std::uint64_t seed);
  /// Observes each node once.
  [[nodiscard]] boost::asio::awaitable<void> look();
  void break_off();

  [[nodiscard]] const std::vector<sim::QueueSample>& samples() const { return samples_; }
  /// Returns why a node could not be observed; empty if there was no problem.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  std::chrono::steady_clock::time_point began_;
  std::vector<net::HttpClient> clients_;
  boost::asio::steady_timer timer_;
  std::vector<sim::QueueSample> samples_;
  std::string failure_;
  bool broken_off_ = false;
};

}  // namespace murmur::study
