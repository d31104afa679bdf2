#pragma once

#include <boost/beast/http/basic_parser.hpp>
#include <cstddef>
#include <cstdint>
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

/// Parses one HTTP/1.1 response as its bytes arrive, and passes its body on without a copy.
class ResponseParser final : public boost::beast::http::basic_parser<false> {
 public:
  /// `body` must outlive the parser.
  explicit ResponseParser(ResponseBody& body);

  [[nodiscard]] const ResponseHead& head() const { return head_; }
  /// Returns whether this is "100 Continue" or the like: the real response is still to come.
  [[nodiscard]] bool is_interim() const { return head_.status < 200; }

 private:
  using Code = boost::beast::error_code;
  using Text = boost::beast::string_view;

  void on_request_impl(boost::beast::http::verb, Text, Text, int, Code&) override {}
  void on_response_impl(int status, Text reason, int version, Code&) override;
  void on_field_impl(boost::beast::http::field name, Text, Text value, Code&) override;
  void on_header_impl(Code&) override;
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  std::size_t on_body_impl(Text bytes, Code& ec) override;
  void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
  std::size_t on_chunk_body_impl(std::uint64_t, Text bytes, Code& ec) override;
  void on_finish_impl(Code&) override {}

  ResponseBody& body_;
  ResponseHead head_;
};

}  // namespace murmur::net
