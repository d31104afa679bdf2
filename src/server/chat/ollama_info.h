#pragma once

#include <cstdint>
#include <string>

#include "server/http/request.h"
#include "server/http/response.h"
#include "server/http/service.h"

namespace murmur::http {

/// Answers Ollama's GET /api/version, /api/tags and /api/ps, and POST /api/show and /api/pull.
/// `unknown_model` is as in chat.h: unless it is empty, every model can be shown. `started_s`: Unix
/// time.
[[nodiscard]] Response ollama_info(const Request& request, const NodeService::Status& status,
                                   const std::string& unknown_model, std::int64_t started_s);

}  // namespace murmur::http
