#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>

namespace murmur::daemon {

/// Threads for calculations that would hold up the node's other users. They start at the first use.
class Workers {
 public:
  explicit Workers(boost::asio::any_io_executor executor);
  /// Waits for the work that has begun, and calls no more `done`.
  ~Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  /// Calls `work` on one of the threads, and then `done` on the executor.
  void run(std::function<void()> work, std::function<void()> done);

 private:
  struct Pool;
  boost::asio::any_io_executor executor_;
  std::shared_ptr<Pool> pool_;
};

}  // namespace murmur::daemon
