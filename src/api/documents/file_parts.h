#pragma once

#include <optional>

#include "api/chat/api_error.h"
#include "api/chat/plain_request.h"
#include "api/documents/attached_file.h"
#include "api/json/json_reader.h"
#include "base/result.h"

// Each API's own form of a file in a message: `file` in chat completions, `input_file` in OpenAI's
// responses, and `document` in Anthropic's messages.
namespace murmur::openai {

/// Returns the type that such a part has in this API; empty if the API has none.
[[nodiscard]] std::string_view file_part_type(ApiFormat api_format);

/// Returns the text of one of Anthropic's documents that consists of text only.
[[nodiscard]] std::optional<std::string> text_of_document(const Field& part);

/// Reads a part of that type, whose path is `param`. Refuses a URL, and an id that no node gave.
[[nodiscard]] Result<AttachedFile, ApiError> read_file_part(ApiFormat api_format, const Field& part,
                                                            const std::string& param);

/// Returns the error for an id under which the node has no document.
[[nodiscard]] ApiError document_not_found(const AttachedFile& file);

}  // namespace murmur::openai
