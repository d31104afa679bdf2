#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "channel.h"
#include "messages.h"
#include "plan.h"

namespace murmur::together {

/// A writer's connections to its partners, with a thread for each. It passes one partner's
/// activations on to the next, and collects the results. Destroying it dismisses them all at once.
class Pipeline {
 public:
  /// How far a partner has come.
  enum class Stage : std::uint8_t { Called, Linked, Offered, Ordered, Gone };

  /// Greets the partner of each ticket.
  Pipeline(const std::string& place, const std::vector<std::string>& tickets, std::string hello);
  ~Pipeline();
  Pipeline(const Pipeline&) = delete;
  Pipeline& operator=(const Pipeline&) = delete;

  /// Waits at most `time` until all have reached `stage` or are gone. Returns those that have
  /// reached it, as indices into the tickets.
  [[nodiscard]] std::vector<std::size_t> wait_for(Stage stage, Duration time);
  /// Requires that the partner has offered.
  [[nodiscard]] Speed speed_of(std::size_t partner) const { return partners_[partner].speed; }
  [[nodiscard]] std::uint32_t spare_mib_of(std::size_t partner) const {
    return partners_[partner].spare_mib;
  }

  /// Gives each share's partner the order with its layers, and dismisses the others.
  void start(std::vector<Plan::Share> shares, Shape shape, Order order, std::string prefix);
  /// Returns each share's result of the next step, or none if one is late or will never come.
  [[nodiscard]] std::vector<std::string> take_results(Duration patience);

 private:
  struct Partner {
    Partner(const std::string& place, const std::string& ticket) : channel(place, ticket) {}
    Channel channel;
    Stage stage = Stage::Called;
    Speed speed;
    std::uint32_t spare_mib = 0;
    std::deque<std::string> results;
    std::future<void> thread;
  };

  [[nodiscard]] bool greet(Partner& partner);
  void collect(std::size_t index);
  void advance(Partner& partner, Stage stage);
  /// Returns false if the pipeline ends first.
  [[nodiscard]] bool wait_until(const std::function<bool()>& condition);

  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_ending_ = false;
  std::string hello_;
  // These do not change after start().
  std::vector<Plan::Share> shares_;
  Shape shape_;
  Order order_;
  std::string prefix_;
  std::deque<Partner> partners_;
};

}  // namespace murmur::together
