#pragma once

#include "server/http/server_context.h"

namespace murmur::http {

// At its limits a server closes connections, chosen by net/eviction.h, instead of refusing new
// ones. It never does this to a client that waits for the node.

/// Makes room for one more connection if necessary. Returns false if all clients wait for the node.
[[nodiscard]] bool make_room_for_connection(ServerContext& context);

/// Closes connections until the others hold no more than Limits::held_bytes_in_all. Called whenever
/// a connection begins to hold more; it may close that one.
void make_room_in_memory(ServerContext& context);

}  // namespace murmur::http
