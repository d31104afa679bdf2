#pragma once

#include <functional>
#include <list>
#include <memory>
#include <mutex>

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp's

namespace murmur {

/// Knows when a step of the model serves only background requests whose clients have hung up.
/// llama.cpp's server notices a hang-up only between two steps, and a step that reads a prompt can
/// take many seconds. For any thread.
class GivingWay {
 public:
  using HasHungUp = std::function<bool()>;

  /// Counts a request as open while the result lives. `has_hung_up` is empty if the request is not
  /// a background one. Such a request never loses a step, nor the prompt that it left in its slot.
  [[nodiscard]] std::shared_ptr<void> enter(HasHungUp has_hung_up);
  /// Notes that a step begins. Requests that enter later have no part in it.
  void begin_step();
  /// Returns whether nobody wants the result of the step.
  [[nodiscard]] bool is_step_unwanted();

 private:
  struct Request {
    HasHungUp has_hung_up;
    bool is_in_step = false;
  };

  std::mutex mutex_;
  std::list<Request> open_;
  bool step_is_background_ = false;
};

/// Makes llama.cpp's server break such steps off, if the processor computes them.
void count_open_requests(server_routes& routes);

}  // namespace murmur
