#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <functional>
#include <memory>

#include "base/result.h"

namespace murmur::net {

/// Owns coroutines: counts them, reports exceptions that escape from them, and can wait for all of
/// them. Every coroutine belongs to a group.
class TaskGroup {
 public:
  /// `on_escape` is called when an exception escapes from a task: a bug of ours, to be logged.
  TaskGroup(boost::asio::any_io_executor executor, std::function<void(const char* what)> on_escape);
  ~TaskGroup();  ///< Requires that all tasks have ended or that the executor no longer runs.

  void spawn(boost::asio::awaitable<void> task);
  [[nodiscard]] std::size_t size() const;
  /// Ends when the last task has ended.
  [[nodiscard]] boost::asio::awaitable<void> drained();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// For `on_escape`, if the tasks handle their own errors: whatever escapes is a bug.
[[noreturn]] inline void stop_for_bug(const char* what) {
  assertion_failed(what, __FILE__, __LINE__);
}

}  // namespace murmur::net
