#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "server/http/route_family.h"
#include "server/kept/keyed_answers.h"

namespace murmur::http {

/// At these limits, the answer that ended first is dropped.
struct HoldLimits {
  Duration time = std::chrono::hours(1);  ///< after an answer's end
  std::size_t answers = 1024;
  std::size_t bytes = 64U << 20U;  ///< if running answers alone have more, the growing one is cut
};

/// Takes the chats that have a Murmur-Hold, and the routes below /murmur/answers. Such an answer
/// goes on without a connection, and stays in memory until its client deletes it.
class HeldAnswers final : public RouteFamily {
 public:
  explicit HeldAnswers(AnswerPlace place, HoldLimits limits = {})
      : place_(std::move(place)),
        limits_(limits) {}
  /// Cancels what is under way, although connections may still hold its answer.
  ~HeldAnswers() override;
  HeldAnswers(const HeldAnswers&) = delete;
  HeldAnswers& operator=(const HeldAnswers&) = delete;

  [[nodiscard]] bool takes(const Request& request) const override;
  [[nodiscard]] asio::awaitable<bool> answer(Request request, Connection& connection) override;
  void erase(const EraseOrder& order) override;

 private:
  struct Held {
    std::shared_ptr<KeyedAnswer> answer;
    std::string chat;
    asio::steady_timer timer;  ///< drops it; does not expire while the answer runs
    Clock::time_point begun = Clock::now();
    bool has_failed = false;
  };
  using Table = std::map<std::string, Held>;  // by owner and id

  void start(const std::string& key, Request request, std::vector<openai::AttachedFile> files);
  void on_end(const std::string& key, Answered answered);
  /// Applies the limits, after the answer with this key has begun or grown.
  void make_room(const std::string& key);
  /// Cancels and forgets an answer, and breaks its readers off. Returns the next one.
  Table::iterator drop(Table::iterator held);

  AnswerPlace place_;
  HoldLimits limits_;
  Table held_;
  std::size_t bytes_ = 0;
  /// The newest keys that were deleted. A deletion can overtake the request that it is to stop.
  std::deque<std::string> deleted_;
};

}  // namespace murmur::http
