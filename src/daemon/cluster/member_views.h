#pragma once

#include <set>
#include <string>

#include "cluster/membership/signatures.h"
#include "daemon/driver/core_loop.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Fills `view.members`, sorted by name, and `view.away` with all that the core knows about them.
/// `removed` names the members that the owner has removed and that have not come back. Requires
/// that the node has entered its cluster, whose signatures are `signatures`.
void list_members(const CoreLoop& loop, membership::Signatures& signatures,
                  const std::set<std::string>& removed, http::ClusterView& view);

}  // namespace murmur::daemon
