#pragma once

#include <cstddef>

#include "net/eviction.h"
#include "server/http/asio.h"
#include "server/http/server_context.h"

namespace murmur::http {

// At its limits a server closes connections, chosen by net/eviction.h, instead of refusing new
// ones. It never does this to a client that waits for the node.

/// Makes room for one more connection if necessary. Returns false if all clients wait for the node.
[[nodiscard]] bool make_room_for_connection(ServerContext& context);

/// Closes connections until the others hold no more than Limits::held_bytes_in_all. Called whenever
/// a connection begins to hold more; it may close that one.
void make_room_in_memory(ServerContext& context);

/// The state of the exchange with a client: what the client does.
enum class Phase {
  Sends,  ///< sends its request, or is about to send its first one
  Waits,  ///< has sent its request and read everything so far; waits for an engine or other nodes
  Reads,  ///< reads its answer, which the node already has
  Idle,   ///< has read its answer and sent no new request
  Gone,   ///< the connection is closed
};

/// Tracks one connection: how much it uses of the limits that all connections share, and how active
/// its client is.
class ConnectionUsage {
 public:
  /// `held_in_all` is the sum over all connections; it must outlive this object.
  ConnectionUsage(net::ClientNetwork client, std::size_t& held_in_all);
  ~ConnectionUsage();
  ConnectionUsage(const ConnectionUsage&) = delete;
  ConnectionUsage& operator=(const ConnectionUsage&) = delete;

  /// Begins a phase with nothing held. Phase::Gone is final.
  void enter(Phase phase);
  [[nodiscard]] Phase phase() const { return phase_; }
  /// Reports that the client has sent or read `bytes` more. Only every 16 KiB count as progress, so
  /// that a trickle does not.
  void moved(std::size_t bytes);
  /// Sets how many bytes the node holds because the client has not yet sent or read the rest.
  void hold(std::size_t bytes);
  [[nodiscard]] std::size_t held() const { return held_; }

  /// Returns the connection as a candidate for closing. For a memory limit, set the amount to
  /// held().
  [[nodiscard]] net::EvictionCandidate claim() const;

 private:
  net::ClientNetwork client_;
  std::size_t& held_in_all_;
  Phase phase_ = Phase::Sends;
  Clock::time_point moved_at_ = Clock::now();
  std::size_t moved_since_ = 0;  // bytes
  std::size_t held_ = 0;
};

}  // namespace murmur::http
