#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "base/ids.h"
#include "cluster/membership/config.h"
#include "cluster/membership/events.h"
#include "lab/sim/hosts.h"
#include "node/events.h"

namespace murmur::sim {

/// Gossip between the hosts, as bytes, and whom each of them has found by it.
class GossipLinks {
 public:
  /// `hosts` must outlive it.
  explicit GossipLinks(Hosts& hosts) : hosts_(hosts), ends_(hosts.size()) {}

  /// Lets a host's node enter the cluster. It knows the first host; the first one knows the second,
  /// but only after a restart.
  void enter(std::size_t host, const membership::Config& config);
  /// Forgets all about a host whose process ended.
  void clear(std::size_t host);

  // The orders of a node.
  void perform(std::size_t host, const membership::SendDatagram& order);
  void perform(std::size_t host, const membership::Call& order);
  void perform(std::size_t host, const membership::DropCall& order);
  void perform(std::size_t host, const membership::ReplyToVisit& order);

  /// Takes note of a visit. The next ReplyToVisit is for it.
  void note(const event::Visit& visit) { visitor_ = {visit.from, visit.life, visit.stream, {}}; }
  /// Ends a stream at the host that opened it. Returns false if it has ended there already.
  [[nodiscard]] bool close(std::size_t host, membership::StreamId stream) {
    return ends_[host].streams.erase(stream) > 0;
  }

  void attach(std::size_t host, const node::AttachPeer& found);
  void detach(std::size_t host, NodeId peer) { ends_[host].found.take(peer); }
  /// Returns the host of a peer. Peers that were not found by gossip have their hosts' numbers.
  [[nodiscard]] std::size_t host_of(std::size_t host, NodeId peer);

 private:
  struct Ends {
    IdTable<NodeId, std::size_t> found;
    std::set<membership::StreamId> streams;  // that have no answer yet
  };

  Hosts& hosts_;
  std::vector<Ends> ends_;
  event::Visit visitor_{};  // the visit that is being handled
};

}  // namespace murmur::sim
