#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>

#include "base/time.h"
#include "cli/terminal/output.h"
#include "platform/file.h"

namespace murmur::cli {

/// Catches SIGINT, SIGTERM and SIGHUP, so that a command can end its child processes before it
/// exits. Used on the context's thread.
class Interrupt {
 public:
  explicit Interrupt(boost::asio::io_context& context);
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  /// Returns the first signal that arrived; 0: none.
  [[nodiscard]] int signal() const;
  [[nodiscard]] bool raised() const { return signal() != 0; }
  /// Resets the state, after the work that the signal was to end has ended.
  void forget();
  /// Calls `handler` for each further signal, with the number of signals so far; replaces the
  /// previous one.
  void on_signal(std::function<void(int count)> handler);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// Where a question runs, and what can end it.
struct AskPlace {
  boost::asio::io_context& context;
  const Interrupt& interrupt;  ///< a signal ends the question
  const Output& output;        ///< the question also ends when its reader is gone
};

/// Holds the event loop, the signals and the outputs of a command that waits for something.
struct CommandContext {
  boost::asio::io_context context;
  Interrupt interrupt{context};
  Output output{platform::kOutput};
  Output errors{platform::kErrors};

  [[nodiscard]] AskPlace place() { return {context, interrupt, output}; }
  [[nodiscard]] bool broken_off() const { return interrupt.raised() || output.closed(); }
};

/// Calls a function immediately and then periodically, until it is destroyed.
class Ticker {
 public:
  Ticker(boost::asio::io_context& context, Duration period, std::function<void()> on_tick);
  ~Ticker();
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// How often a waiting screen is redrawn.
inline constexpr Duration kTickPeriod = std::chrono::milliseconds(100);

}  // namespace murmur::cli
