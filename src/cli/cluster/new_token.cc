#include "cli/cluster/new_token.h"

#include <algorithm>

#include "daemon/device/data_folder.h"
#include "net/crypto/identity.h"
#include "net/host_port.h"

namespace murmur::cli {
namespace {

Error not_of_this_node(const std::string& folder) {
  return Error{folder + " is not this node's folder; name that with --data"};
}

void add_seed(const http::PeerView& peer, gossip::JoinToken& token) {
  const auto read = net::parse_host_port(peer.address);
  if (!read || !read->port || token.seeds.size() == gossip::JoinToken::kSeedsMax) { return; }
  const auto endpoint = net::gossip_endpoint(read->host, *read->port);
  if (endpoint) { token.seeds.push_back(*endpoint); }
}

/// Returns whether the node is on loopback only until its address comes. A device that found that
/// address in a token would look for the cluster on its own machine.
bool is_offline(const http::PeerView& self, const std::string& data_folder) {
  const auto read = net::parse_host_port(self.address);
  return read && net::is_loopback(read->host) &&
         !net::is_loopback(daemon::last_start_in(data_folder).gossip_address);
}

}  // namespace

Result<gossip::JoinToken> new_token(const http::ClusterView& view, const std::string& data_folder) {
  if (!view.gossips) { return Error{view.self + " is not in a cluster: there is nothing to join"}; }
  if (view.members.empty()) {
    return Error{view.self + " is still loading its model; try again later"};
  }
  if (view.missed_key_change) {
    return Error{
        "the cluster's key was changed while this device was away, so its token would be useless; "
        "run murmur keys token on another device, and murmur join TOKEN with that one here"};
  }
  const auto self = std::find_if(view.members.begin(), view.members.end(),
                                 [](const http::PeerView& peer) { return peer.is_self; });
  const auto identity = daemon::identity_in(data_folder);
  if (!identity) { return identity.error(); }
  if (self == view.members.end() ||
      self->fingerprint != crypto::fingerprint(identity->public_key())) {
    return not_of_this_node(data_folder);
  }
  const auto keyring = daemon::keyring_in(data_folder);
  if (!keyring) { return keyring.error(); }
  if (keyring->empty()) { return Error{"this cluster has no key, so there is no token for it"}; }
  gossip::JoinToken token{keyring->primary(), {}};
  if (!is_offline(*self, data_folder)) { add_seed(*self, token); }
  for (const http::PeerView& peer : view.members) {
    if (!peer.is_self && peer.is_murmur && peer.state == "alive") { add_seed(peer, token); }
  }
  return token;
}

std::string doubt_about_token(const http::ClusterView& view, const std::string& data_folder) {
  const bool has_company = std::any_of(
      view.members.begin(), view.members.end(),
      [](const http::PeerView& peer) { return !peer.is_self && peer.state == "alive"; });
  const auto known = daemon::known_members_in(data_folder);
  if (has_company || !known || known->empty()) { return ""; }
  return "no other member answers now, so this device cannot know whether the cluster's key has "
         "changed; if nobody can join with this token, run murmur keys token on another device";
}

}  // namespace murmur::cli
