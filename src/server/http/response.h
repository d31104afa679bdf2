#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/custody.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "base/failure.h"
#include "base/time.h"

namespace murmur::http {

/// Says which texts must leave the prompt caches.
struct EraseOrder {
  static constexpr std::size_t kSourcesMax = 256;

  std::vector<prompt::Source> sources = {};
  bool is_everything = false;   ///< that this device's models have read, and its texts at members
  bool is_from_member = false;  ///< so it is not passed on
};

/// A whole response.
struct Response {
  unsigned status = 200;
  std::string body;
  std::string content_type = "application/json";
  std::string allow;         ///< for 405: the allowed methods
  std::string more_headers;  ///< complete header lines
  Duration retry_after{0};   ///< zero: no such header
  /// Set if it confirms a deletion. It is sent only when the prompt caches have been erased.
  std::optional<EraseOrder> erases = {};
  std::vector<Sentence> remains = {};  ///< with `erases`: where else the text stays
};

/// Writes the error in the form of this API.
[[nodiscard]] Response error_response(const openai::ApiError& error,
                                      openai::ApiFormat api_format = openai::ApiFormat::Chat);
[[nodiscard]] Response failure_response(const Failure& failure,
                                        openai::ApiFormat api_format = openai::ApiFormat::Chat);
/// Tells the client to try again in a second, if the status is 429 or 503.
[[nodiscard]] Response retry_if_busy(Response response);
/// For a request that went to the engine unchanged: returns the engine's own error, if it sent one.
[[nodiscard]] Response engine_failure_response(const Failure& failure,
                                               openai::ApiFormat api_format);

/// How a response is sent on its connection.
struct Framing {
  std::string request_id;
  bool keep_alive = true;
  bool http_1_0 = false;     ///< no chunks: the end of the connection ends the body
  bool head_only = false;    ///< answer to HEAD
  bool is_proposal = false;  ///< answers a peer
  std::string load;          ///< wire::kLoadHeader's value, or empty
  std::string cross_origin;  ///< cross_origin_lines()
};

// The bytes of HTTP/1.1 (RFC 9112). Kept short, since heads of proposals are traffic between nodes.

[[nodiscard]] std::string to_bytes(const Response& response, const Framing& framing);
inline constexpr std::string_view kEventStream = "text/event-stream";
/// Returns the head of a 200 whose body comes in pieces.
[[nodiscard]] std::string stream_head(const Framing& framing,
                                      std::string_view content_type = kEventStream,
                                      std::string_view more_headers = {});
/// Adds `data` to a stream's body. Requires that it is not empty.
void append_stream_data(std::string& out, std::string_view data, const Framing& framing);
void append_stream_end(std::string& out, const Framing& framing);
/// Ends a body so that no client takes it for a success. The connection must be closed after it.
void append_broken_end(std::string& out, const Framing& framing);

}  // namespace murmur::http
