#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/failure.h"
#include "base/say.h"

namespace murmur::openai {

/// An error in the form of OpenAI's API: {"error":{"message","type","param","code"}} and a status.
/// A message with a code adds "message_coded".
struct ApiError {
  unsigned status = 400;
  Sentence message;
  std::string type = "invalid_request_error";
  std::string param;  ///< path of the invalid field, such as "messages[2].role"; empty: null
  std::string code;   ///< empty: null
};

/// An engine's own answer, as it sent it, which may be an error.
struct EngineReply {
  unsigned status = 200;
  std::string body;  ///< JSON
};

/// Returns the HTTP form of an expected failure. `code` is the name of its kind, from which
/// to_failure() restores the kind. OpenAI's clients automatically retry only 429 and 5xx, after
/// Retry-After.
[[nodiscard]] ApiError to_api_error(const Failure& failure);
/// Does the reverse for a peer's answer with `status` and `body`: 429 and 503 are refusals with
/// their Retry-After, 4xx are BadRequest or ContextExceeded. `retry_after` is the header, or empty.
/// The message is the peer's, cut to one line; the wait is at most an hour.
[[nodiscard]] Failure to_failure(unsigned status, std::string_view body,
                                 std::string_view retry_after);
/// Converts an error within a stream (Chunk::error).
[[nodiscard]] Failure to_failure(const ApiError& error);
/// Returns the response body.
[[nodiscard]] std::string to_json(const ApiError& error);
/// Returns a body with a server's own `error` object, in which only the code is replaced by `code`.
/// Drops everything beside it. Returns nothing if it is not an object.
[[nodiscard]] std::optional<std::string> with_code(std::string_view body, std::string_view code);
/// Returns the body in the form of Anthropic's API: {"type":"error","error":{"type","message"}},
/// where the type depends on the status.
[[nodiscard]] std::string to_messages_json(const ApiError& error);

}  // namespace murmur::openai
