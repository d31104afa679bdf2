#pragma once

#include <vector>

#include "cluster/membership/lending_facts.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Puts what a member announces of its memory into its view. The view is incomplete until
/// connect_leases() has seen it.
void describe_memory(const membership::MemoryFacts& facts, http::PeerView& view);

/// Names the head of each lease, and lists with each head the members that hold its layers. Only
/// members that are alive or suspect, and whose record is signed, lend anything.
void connect_leases(std::vector<http::PeerView>& members);

}  // namespace murmur::daemon
