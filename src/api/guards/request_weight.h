#pragma once

#include <cstddef>

#include "api/chat/plain_request.h"
#include "api/json/json_reader.h"

namespace murmur::openai {

/// Returns how many generations a request needs at once: the number of its prompts, times the
/// answers to each. Texts to embed or to rank cost less: 64 of them, or 64 KiB of the body, count
/// as one. `body_bytes` is the size of the whole request. Returns at least 1.
/// Reports a problem if a list of texts to embed or to rank is empty.
[[nodiscard]] std::size_t count_generations(const Field& body, ApiFormat api_format,
                                            std::size_t body_bytes);

}  // namespace murmur::openai
