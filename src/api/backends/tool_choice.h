#pragma once

#include <vector>

#include "api/json/json_reader.h"

namespace murmur::openai {

/// Returns the tools from which the model must call one, by the chat request's `tool_choice`: all
/// tools for "required", the named one, or those of "allowed_tools". Returns none if it demands no
/// call. Reports a problem if the request has no such tool.
[[nodiscard]] std::vector<Field> demanded_tools(const Field& request);

}  // namespace murmur::openai
