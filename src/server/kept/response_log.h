#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/chat/api_error.h"
#include "batches/jobs/stored_responses.h"

namespace murmur::http {

/// The events of one background response, over all attempts to write it. An event's index is its
/// `sequence_number`.
///
/// An event that was handed out never changes, because a client may have read it. A later attempt
/// must repeat that output, and then continues it. If it writes anything else, the log gets an
/// `error`, at which every stream ends, and after it the whole new answer from `response.created`.
class ResponseLog {
 public:
  /// `object` is the response as it was accepted. `stored` are its events so far; empty for a new
  /// one.
  explicit ResponseLog(std::string object, std::vector<jobs::ResponseEvent> stored = {});

  /// Starts an attempt. Forgets the output of earlier ones that was never handed out.
  void begin_attempt();
  /// Adds an event of the attempt's own stream. Leaves out those of its failure.
  void add(std::string_view name, std::string_view json, std::int64_t now_s);
  // These end the response, unless it has ended.
  void fail(const openai::ApiError& error);
  void cancel();

  /// Returns the events from number `first` on. From now on, all events so far are final.
  [[nodiscard]] jobs::EventRange hand_out(std::size_t first);

  [[nodiscard]] std::size_t size() const { return events_.size(); }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] bool has_begun() const;
  [[nodiscard]] bool has_ended() const { return !final_object_.empty(); }
  [[nodiscard]] const std::string& final_object() const { return final_object_; }

 private:
  void append(std::string_view name, std::string_view json);
  void append_object(std::string_view name, std::string_view object);
  void begin_again();
  /// Returns the attempt's last event with the members of a background response, and notes them.
  [[nodiscard]] std::string conclude(std::string_view json, std::int64_t now_s);

  std::string object_;
  std::string final_object_;
  std::vector<jobs::ResponseEvent> events_;
  std::size_t bytes_ = 0;
  std::size_t handed_out_ = 0;
  std::size_t first_output_ = 0;  // of the current answer
  std::size_t next_output_ = 0;   // the attempt has repeated or written all before it
};

/// Returns a response as it is accepted, from the same without any output.
[[nodiscard]] std::string queued_object(std::string_view empty_response);
[[nodiscard]] std::string with_status(std::string_view object, std::string_view status);
/// Returns an event without a number, which OpenAI's clients raise as an exception.
[[nodiscard]] std::string error_event(const openai::ApiError& error);
inline constexpr std::string_view kErrorEvent = "error";

/// The connections that wait for news of something.
class Watchers {
 public:
  /// A connection watches for as long as it holds this.
  using Watch = std::shared_ptr<std::function<void()>>;

  /// `wake` is a Connection::waker().
  [[nodiscard]] Watch add(std::function<void()> wake) {
    std::erase_if(watches_, [](const auto& watch) { return watch.expired(); });
    Watch watch = std::make_shared<std::function<void()>>(std::move(wake));
    watches_.emplace_back(watch);
    return watch;
  }
  void wake() const {
    for (const auto& watch : watches_) {
      if (const Watch held = watch.lock()) { (*held)(); }
    }
  }
  [[nodiscard]] bool any() const {
    return std::ranges::any_of(watches_, [](const auto& watch) { return !watch.expired(); });
  }

 private:
  std::vector<std::weak_ptr<std::function<void()>>> watches_;
};

}  // namespace murmur::http
