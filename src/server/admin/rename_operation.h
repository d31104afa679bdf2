#pragma once

#include <memory>

#include "server/admin/cluster_service.h"
#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/send.h"

namespace murmur::http {

/// Starts the owner's change of a member's name for people. Its response goes into the outbox as
/// for start_operation().
void start_renaming(const Request& request, ClusterService& cluster,
                    const std::shared_ptr<Outbox>& out);

/// Returns whether a member orders this one to take another name for people, which only the server
/// for peers accepts (docs/dev/peer_protocol.md).
[[nodiscard]] bool is_new_name(const Request& request);
[[nodiscard]] Response take_new_name(const Request& request, ClusterService& cluster);

}  // namespace murmur::http
