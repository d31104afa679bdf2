#pragma once

#include <optional>
#include <string_view>

#include "answers/prompt/generation.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"
#include "base/result.h"

namespace murmur::openai {

/// One event of a llama-server stream in any API format: the parts that a node must understand to
/// pass it on.
struct EngineEvent {
  bool has_text = false;          ///< usually one token was generated
  bool prefill_progress = false;  ///< still reading the prompt
  /// Set if one of the answers has ended.
  std::optional<prompt::FinishReason> finish;
  std::optional<std::uint32_t> prompt_tokens;
  std::optional<std::uint32_t> completion_tokens;  ///< for the whole answer
  /// The engine's time from the first token to the last.
  std::optional<Duration> decode_time;
  std::optional<ApiError> error;
};

/// Returns how an answer has ended, by the reason that a server gives. Only a reason that is known
/// to mean so makes it whole. Empty: the server has broken it off, or gives no reason.
[[nodiscard]] std::optional<prompt::FinishReason> finish_named(std::string_view reason);

/// Parses one event; `name` is its name, usually empty. Requires ApiFormat::Text, Native or
/// Messages; parse_chunk() reads those of chats. The error says what is wrong.
[[nodiscard]] Result<EngineEvent> parse_engine_event(ApiFormat api_format, std::string_view name,
                                                     std::string_view json);

/// Reads a server's error from `object`, the value of {"error": ...}: in OpenAI's form,
/// llama-server's (whose code is a status), vLLM's older one (the members are in `object` itself),
/// or a plain text. `status` is the response's, or 0 within a stream, where the code replaces it.
[[nodiscard]] ApiError read_error(const Field& object, unsigned status);

/// Returns `text` as one line for logs and users: at most `bytes_max` bytes, without control
/// characters.
[[nodiscard]] std::string one_line(std::string_view text, std::size_t bytes_max);

}  // namespace murmur::openai
