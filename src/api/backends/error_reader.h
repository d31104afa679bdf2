#pragma once

#include "api/chat/api_error.h"
#include "api/json/json_reader.h"

namespace murmur::openai {

/// Reads a server's error from `object`, the value of {"error": ...}: in OpenAI's form,
/// llama-server's (whose code is a status), vLLM's older one (the members are in `object` itself),
/// or a plain text. `status` is the response's, or 0 within a stream, where the code replaces it.
[[nodiscard]] ApiError read_error(const Field& object, unsigned status);

/// Returns `text` as one line for logs and users: at most `bytes_max` bytes, without control
/// characters.
[[nodiscard]] std::string one_line(std::string_view text, std::size_t bytes_max);

}  // namespace murmur::openai
