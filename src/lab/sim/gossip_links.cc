#include "lab/sim/gossip_links.h"

#include <string>
#include <utility>

#include "lab/sim/names.h"

namespace murmur::sim {

void GossipLinks::enter(std::size_t host, const membership::Config& config) {
  node::ClusterEntered entered;
  entered.config = config;
  entered.name = node_name(host);
  entered.endpoint = gossip_address(host);
  entered.incarnation = hosts_.life(host);
  entered.peer_url = "https://" + to_string(gossip_address(host));
  entered.public_key = std::string(32, static_cast<char>(host + 1));
  hosts_.add(hosts_.now(), host, std::move(entered));
  const std::size_t other = host == 0 ? 1 : 0;
  const bool is_first = host == 0 && hosts_.life(host) == 1;
  if (!is_first && hosts_.size() > 1) {
    hosts_.add(hosts_.now(), host,
               node::GossipHeard{membership::JoinWanted{{gossip_address(other)}}});
  }
}

void GossipLinks::clear(std::size_t host) {
  ends_[host].found.clear();
  ends_[host].streams.clear();
}

void GossipLinks::perform(std::size_t host, const membership::SendDatagram& order) {
  const std::size_t to = host_at(order.to);
  for (const Duration travel : hosts_.network().datagram(host, to)) {
    if (!hosts_.reaches(host, to)) { continue; }
    hosts_.add(hosts_.now() + travel, to, event::Datagram{host, order.bytes});
  }
}

void GossipLinks::perform(std::size_t host, const membership::Call& order) {
  ends_[host].streams.insert(order.call);
  hosts_.add(hosts_.now() + order.timeout, host, event::Unanswered{order.call});
  const std::size_t to = host_at(order.to);
  if (!hosts_.reaches(host, to)) { return; }
  hosts_.add(hosts_.now() + hosts_.network().message(host, to, order.bytes.size()), to,
             event::Visit{host, hosts_.life(host), order.call, order.bytes});
}

void GossipLinks::perform(std::size_t host, const membership::DropCall& order) {
  ends_[host].streams.erase(order.call);
}

void GossipLinks::perform(std::size_t host, const membership::ReplyToVisit& order) {
  const std::size_t to = visitor_.from;
  const bool is_there = hosts_.life(to) == visitor_.life && hosts_.runs(to);
  if (!is_there || !hosts_.reaches(host, to)) { return; }
  hosts_.add(hosts_.now() + hosts_.network().message(host, to, order.bytes.size()), to,
             event::Answer{visitor_.stream, order.bytes});
}

void GossipLinks::attach(std::size_t host, const node::AttachPeer& found) {
  ends_[host].found.add(found.peer, host_named(found.name));
}

std::size_t GossipLinks::host_of(std::size_t host, NodeId peer) {
  const std::size_t* found = ends_[host].found.find(peer);
  return found == nullptr ? static_cast<std::size_t>(peer.value - 1) : *found;
}

}  // namespace murmur::sim
