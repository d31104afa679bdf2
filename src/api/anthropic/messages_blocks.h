#pragma once

#include <string>
#include <string_view>

#include "api/chat/api_error.h"
#include "base/result.h"

namespace murmur::openai {

/// Returns a body of Anthropic's messages whose blocks every server reads; llama-server skips those
/// that it does not know.
/// - Documents of text, search results and references to tools become text.
/// - The result of a tool that failed says so.
/// - Blocks that add or remove a tool change `tools`.
/// - A block that no engine can read, such as a PDF, is refused in the newest question. In older
///   messages and in the results of tools, a few words replace it.
/// Also refuses fields that need Anthropic's servers. Returns other bodies byte for byte.
[[nodiscard]] Result<std::string, ApiError> with_readable_blocks(std::string body);

/// Returns whether the block is a model's reasoning, or a call or result of a tool on Anthropic's
/// servers.
[[nodiscard]] bool is_of_server(std::string_view block_type);

}  // namespace murmur::openai
