#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "api/streams/sse.h"
#include "net/http_client.h"

namespace murmur::net {

/// Takes the body of one response: passes on the events of an event stream, stores anything else.
/// In a stream of JSON lines, as Ollama sends it, each line is an event.
class ResponseBody {
 public:
  /// Without `on_event`, an event stream is stored like any other body. `on_head` may be empty,
  /// too.
  ResponseBody(std::size_t bytes_max, HttpClient::OnNamedEvent on_event,
               HttpClient::OnHead on_head);
  ResponseBody(const ResponseBody&) = delete;
  ResponseBody& operator=(const ResponseBody&) = delete;

  /// Passes the body of a response with status 200 to `on_bytes` instead, unless that is empty.
  void pass_to(std::function<void(std::string_view)> on_bytes) { on_bytes_ = std::move(on_bytes); }

  /// Must be called before the first take().
  void begin(const ResponseHead& head);
  /// Returns false if no more is wanted or can be taken.
  [[nodiscard]] bool take(std::string_view bytes);

  /// Returns what is wrong with the body, as text for users; empty if nothing is.
  [[nodiscard]] const std::string& error() const { return error_; }
  [[nodiscard]] bool refused() const { return refused_; }  ///< the callback wants no more
  /// Returns whether the stream has sent "[DONE]".
  [[nodiscard]] bool done() const { return done_; }
  /// Returns what was stored.
  [[nodiscard]] std::string&& text() && { return std::move(text_); }

 private:
  void take_event(std::string_view data);
  /// Passes on the complete lines of the stored text, and removes them.
  void take_lines(std::size_t first_new_byte);

  std::size_t bytes_max_;
  HttpClient::OnNamedEvent on_event_;
  HttpClient::OnHead on_head_;
  std::function<void(std::string_view)> take_event_;  // created once, not for each read
  std::function<void(std::string_view)> on_bytes_;
  openai::SseParser events_;
  bool is_passed_on_ = false;
  bool is_event_stream_ = false;
  bool is_line_stream_ = false;
  bool refused_ = false;
  bool done_ = false;
  std::string text_;
  std::string error_;
};

}  // namespace murmur::net
