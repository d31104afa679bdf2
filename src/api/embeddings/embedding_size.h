#pragma once

#include <string>
#include <string_view>

#include "base/failure.h"
#include "base/result.h"

namespace murmur::openai {

/// Shortens the vectors in an answer of /v1/embeddings to the request's `dimensions`, which
/// llama-server ignores: keeps the first numbers and normalizes them to length 1. Returns the
/// answer unchanged if the request has no `dimensions`, and BadRequest if the model has fewer.
[[nodiscard]] Result<std::string, Failure> with_dimensions(std::string_view request,
                                                           std::string answer);

}  // namespace murmur::openai
