#pragma once

#include <memory>
#include <string_view>

#include "server/http/routes.h"
#include "server/http/send.h"
#include "server/http/service.h"

namespace murmur::http {

inline constexpr std::string_view kVerdictPath = "/murmur/verdicts";

/// Gives the node a user's verdict on an answer, and ends `out` with the response.
void start_verdict(const Request& request, NodeService& service,
                   const std::shared_ptr<Outbox>& out);

}  // namespace murmur::http
