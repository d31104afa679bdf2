#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <future>
#include <mutex>
#include <string>

#include "base/time.h"
#include "guesser.h"
#include "guesses.h"
#include "together/channel.h"

// The two ends of a connection between a writer and a member that guesses for it.
namespace murmur::guessing {

/// The writer's end. Its own threads do all waiting.
class Call {
 public:
  Call(std::string place, std::string ticket);
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  /// Adds to the text that the helper continues.
  void tell(const Pieces& more);
  /// Returns the guesses that go on from all of the text. Only tests have patience.
  [[nodiscard]] Line line(Duration patience);
  [[nodiscard]] bool is_over();
  [[nodiscard]] bool has_answered();

 private:
  void run(const std::string& place, const std::string& ticket);
  void send_text(const together::Channel& channel);
  void receive_trees(const together::Channel& channel);
  void end();

  std::mutex mutex_;
  std::condition_variable changed_;
  Pieces text_;
  Tree tree_;
  bool is_over_ = false;
  std::future<void> running_;
};

/// The helper's end, after the greeting. Returns when the channel is closed. Calls `on_text` for
/// each message, on another thread.
void answer_call(Guesser& guesser, const together::Channel& channel,
                 const std::function<void()>& on_text);

}  // namespace murmur::guessing
