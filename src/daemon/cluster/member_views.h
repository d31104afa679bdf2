#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/membership/device_facts.h"
#include "cluster/membership/node_meta.h"
#include "daemon/core/core_loop.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Fills `view.members`, sorted by name, and `view.away` with all that the core knows about them.
/// `removed` names the members that the owner has removed and that have not come back. Requires
/// that the node has entered its cluster, whose signatures are `signatures`.
void list_members(const CoreLoop& loop, membership::Signatures& signatures,
                  const std::set<std::string>& removed, http::ClusterView& view);

/// Puts what a member announces of its memory into its view. The view is incomplete until
/// connect_leases() has seen it.
void describe_memory(const membership::MemoryFacts& facts, http::PeerView& view);

/// Names the head of each lease, and lists with each head the members that hold its layers. Only
/// members that are alive or suspect, and whose record is signed, lend anything.
void connect_leases(std::vector<http::PeerView>& members);

/// Says what each member adds to its cluster (member_roles.h). Requires their display names.
void show_help(const CoreLoop& loop, http::ClusterView& view);

}  // namespace murmur::daemon
