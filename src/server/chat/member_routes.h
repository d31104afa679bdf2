#pragma once

#include "server/chat/chat.h"

namespace murmur::http {

/// Returns whether a member asks for this device's models, or for a job by one of them.
[[nodiscard]] bool asks_for_offers(const Request& request);
[[nodiscard]] bool asks_for_job(const Request& request);
/// Starts such a job. Requires that the service has models by name.
[[nodiscard]] Result<ActiveChat, Response> start_member_job(const Request& request,
                                                            const ChatPlace& place);

}  // namespace murmur::http
