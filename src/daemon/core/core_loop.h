#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "base/time.h"
#include "node/node_core.h"

namespace murmur::daemon {

/// Steps one NodeCore in real time: gives it the inputs one by one, and wakes it at its deadlines.
/// It is the only way in which the parts of a node reach the core. One thread.
class CoreLoop {
 public:
  /// Carries out the effects of one step. It may call tell().
  using Perform = std::function<void(const node::Effects& effects)>;

  CoreLoop(const boost::asio::any_io_executor& executor, node::Setup setup, Perform perform);
  CoreLoop(const CoreLoop&) = delete;
  CoreLoop& operator=(const CoreLoop&) = delete;

  /// Steps the core with the input. During a step, the input waits until that step has been
  /// performed.
  void tell(node::Input input);
  /// Refuses new requests from now on. Posts `on_idle` once, when all running ones have ended. May
  /// be called again.
  void drain(std::function<void()> on_idle);
  /// Sets a function that is called whenever the core may have changed.
  void after_steps(std::function<void()> look) { after_steps_ = std::move(look); }

  [[nodiscard]] const node::NodeCore& core() const { return core_; }
  /// Returns the node's name.
  [[nodiscard]] const std::string& name() const { return name_; }
  /// Returns the core's time, which begins with this object.
  [[nodiscard]] Instant now() const;
  [[nodiscard]] bool stepping() const { return stepping_; }
  [[nodiscard]] bool draining() const { return draining_; }
  [[nodiscard]] const boost::asio::any_io_executor& executor() const { return executor_; }

 private:
  void arm_timer();
  void report_idle();

  boost::asio::any_io_executor executor_;
  std::chrono::steady_clock::time_point started_at_ = std::chrono::steady_clock::now();
  std::string name_;
  node::NodeCore core_;
  Perform perform_;
  std::function<void()> after_steps_ = [] {};
  boost::asio::steady_timer timer_;
  Instant armed_for_ = Instant::never();
  std::deque<node::Input> inbox_;  // inputs that arrived during a step
  bool stepping_ = false;
  bool draining_ = false;
  std::vector<std::function<void()>> on_idle_;
};

}  // namespace murmur::daemon
