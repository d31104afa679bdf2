#pragma once

#include <cstdint>
#include <string_view>

#include "api/chat/api_error.h"
#include "base/result.h"
#include "batches/jobs/stored_batches.h"

namespace murmur::http {

/// Reads the body of POST /v1/batches at the Unix time `now`. Leaves the record's id, owner and
/// filename empty. Ignores unknown fields, as OpenAI does, except in `murmur`.
[[nodiscard]] Result<jobs::BatchRecord, openai::ApiError> read_batch_order(std::string_view body,
                                                                           std::int64_t now);

}  // namespace murmur::http
