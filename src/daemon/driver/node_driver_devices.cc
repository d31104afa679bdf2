// The part of NodeDriver that admits devices to the cluster and removes them.
#include <spdlog/spdlog.h>

#include <utility>

#include "base/base64.h"
#include "base/printable.h"
#include "crypto/random_key.h"
#include "daemon/driver/node_driver.h"

namespace murmur::daemon {
namespace {

using membership::Member;

Error open_to_all() { return Error{"this cluster has no key, so every device can join it"}; }

}  // namespace

Result<std::string> NodeDriver::admit(std::string_view digits) {
  if (auto none = no_cluster()) { return *std::move(none); }
  if (!join_requests_) { return open_to_all(); }
  const Result<pairing::JoinRequest> admitted = join_requests_->admit(digits);
  if (!admitted) { return admitted.error(); }
  return Result<std::string>(boost::system::in_place_value, admitted->name);
}

void NodeDriver::remove_member(std::string name, std::function<void(Result<http::Removal>)> done) {
  if (auto none = no_cluster()) { return done(*std::move(none)); }
  if (!cluster_->keyed()) { return done(open_to_all()); }
  if (removal_ && removal_->running()) { return done(Error{"another member is being removed"}); }
  if (name == name_) { return done(Error{"this is the device itself: murmur leave takes it out"}); }
  const node::ClusterState& cluster = *core_.cluster();
  // One that has left may still have the key on its disk.
  if (cluster.membership().find(name) == nullptr && !cluster.away().contains(name)) {
    return done(
        Error{"the cluster has no member " + printable(name) + "; murmur peers lists the names"});
  }
  std::vector<MemberRemoval::Recipient> recipients;
  for (const Member& member : cluster.membership().members()) {
    const std::string& other = member.record->name;
    if (other == name || other == name_ || member.gone()) { continue; }
    const node::PeerInfo* known = cluster.peer_info(other);
    if (known == nullptr || !known->genuine) {
      return done(Error{printable(other) +
                        " is not a Murmur node, so it cannot get the new key secretly; stop it "
                        "first"});
    }
    recipients.push_back({other, cluster_->client_for(executor_, *known->meta)});
  }
  std::vector<std::string> away = cluster.names_away();
  std::erase(away, name);
  http::NewKey order{std::move(name), to_base64(crypto::random_key().bytes())};
  auto change_own = [this, order] { return change_key(order); };
  auto finish = [away = std::move(away), done = std::move(done)](Result<http::Removal> removal) {
    if (removal) { removal->away = away; }
    done(std::move(removal));
  };
  removal_.emplace(executor_, std::move(order), std::move(recipients), std::move(change_own),
                   std::move(finish));
}

Result<void> NodeDriver::take_new_key(const http::NewKey& order) {
  if (auto none = no_cluster()) { return *std::move(none); }
  if (!cluster_->keyed()) { return open_to_all(); }
  if (order.removed == name_) { return Error{"this is the member to remove"}; }
  // Two new keys at once would split the cluster.
  if (removal_ && removal_->running()) { return Error{"it is removing another member"}; }
  return order.key.empty() ? Result<void>() : change_key(order);
}

Result<void> NodeDriver::change_key(const http::NewKey& order) {
  const auto bytes = from_base64(order.key);
  if (!bytes) { return Error{"the key is not in base64"}; }
  const auto key = gossip::Key::from_bytes(*bytes);
  if (!key) { return key.error(); }
  if (auto replaced = cluster_->replace_keys(*key); !replaced) { return replaced; }
  spdlog::info("{} was removed from the cluster, which has a new key now",
               printable(order.removed));
  removed_.insert(order.removed);
  tell(node::GossipHeard{membership::MemberRemoved{order.removed}});
  return {};
}

}  // namespace murmur::daemon
