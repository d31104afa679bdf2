#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cli/demo/local_nodes.h"
#include "lab/sim/load_figures.h"
#include "net/http_client.h"

namespace murmur::study {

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
