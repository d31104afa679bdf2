#include "daemon/cluster/cluster_admin.h"

#include <spdlog/spdlog.h>

#include "base/encoding.h"
#include "base/overloaded.h"
#include "base/say.h"
#include "base/text.h"
#include "daemon/cluster/display_names.h"
#include "daemon/cluster/member_views.h"
#include "daemon/cluster/owner_limits.h"
#include "daemon/settings/start.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/identity.h"
#include "net/endpoint.h"
#include "net/pairing/messages.h"

namespace murmur::daemon {
namespace {

Error still_loading() { return Error{say("cluster_not_entered")}; }

Error no_key() { return Error{"this cluster has no key"}; }

Error open_to_all() { return Error{say("cluster_open")}; }

}  // namespace

ClusterAdmin::ClusterAdmin(CoreLoop& loop, Cluster& cluster, GossipLink& gossip)
    : loop_(loop),
      cluster_(cluster),
      gossip_(gossip) {
  if (cluster_.keyed()) {
    const auto name = [this] {
      return name_for_people(loop_.name(), cluster_.fingerprint(), cluster_.display_name());
    };
    join_requests_.emplace(loop_.executor(), name, [this] { return cluster_.token(); });
  }
}

void ClusterAdmin::hear_devices(const std::vector<net::OwnAddress>& networks) {
  if (join_requests_) { join_requests_->listen(networks); }
}

void ClusterAdmin::observe(const membership::Notice& news) {
  std::visit(Overloaded{
                 [&](const membership::MemberChanged& changed) {
                   if (changed.what != membership::MemberChanged::What::Joined) { return; }
                   removed_.erase(changed.record->name);
                   locked_out_.erase(changed.record->name);
                 },
                 [&](const membership::Gone& /*gone*/) { join_requests_.reset(); },
                 [](const auto& /*other*/) {},
             },
             news);
}

// --- The view -----------------------------------------------------------------------------------

http::ClusterView ClusterAdmin::view() const {
  http::ClusterView view{.self = loop_.name(), .gossips = true};
  if (!gossip_.has_entered()) {
    show_limits(loop_, view);
    return view;
  }
  const net::GossipTraffic& traffic = cluster_.transport().traffic();
  view.encrypted = cluster_.keyed();
  view.awareness = state().membership().awareness();
  view.probe_late_max = state().probe_late_max();
  view.bytes_sent = traffic.bytes_sent;
  view.bytes_received = traffic.bytes_received;
  view.datagrams_dropped = traffic.dropped.total();
  list_members(loop_, cluster_.signatures(), removed_, view);
  settle_display_names(view);
  list_absent(view);
  show_limits(loop_, view);
  gossip_.advise(view);
  cluster_.answers().fill(view);
  view.missed_key_change = gossip_.troubles().missed_key_change(loop_.now());
  view.troubles = troubles(view.members.size());
  if (join_requests_) {
    for (const pairing::JoinRequest& device : join_requests_->waiting()) {
      view.join_requests.push_back({device.name, device.digits});
    }
  }
  return view;
}

std::vector<std::string> ClusterAdmin::absent_names() const {
  std::vector<std::string> names;
  for (const auto& [name, holder] : state().membership().names().holders()) {
    const membership::Member* const member = state().membership().find(name);
    if (member == nullptr || member->gone()) { names.push_back(name); }
  }
  return names;
}

void ClusterAdmin::list_absent(http::ClusterView& view) const {
  for (const std::string& name : absent_names()) {
    const std::string& key = state().membership().names().find(name)->key;
    const std::string plain = name_for_people(name, crypto::fingerprint(key));
    const bool is_taken = holder_of(view, plain, name) != nullptr;
    view.absent.push_back({name, is_taken ? name : plain, locked_out_.contains(name)});
  }
}

std::vector<Sentence> ClusterAdmin::troubles(std::size_t members) const {
  std::vector<Sentence> texts = gossip_.troubles().shown(loop_.now());
  if (cluster_.config().is_offline()) { texts.emplace_back(say("waits_for_network")); }
  if (members == 1 && texts.empty() && cluster_.remembers_others()) {
    texts.emplace_back(say("others_unreachable"));
    for (const std::string& seed : cluster_.config().seeds) {
      const auto named = net::parse_host_port(seed);
      if (!named || net::is_loopback(named->host)) { continue; }
      texts.push_back(say("seed_unreachable", printable(seed), printable(named->host)));
    }
  }
  for (Sentence& text : audience_troubles(loop_)) { texts.push_back(std::move(text)); }
  return texts;
}

// --- Leaving ------------------------------------------------------------------------------------

void ClusterAdmin::leave(std::function<void(Result<void>)> done) {
  if (on_forgotten_ || gossip_.is_gone()) { return done(Error{"this node is already leaving"}); }
  on_forgotten_ = std::move(done);
  spdlog::info("asked to leave the cluster (murmur leave): deleting its key and stopping");
  // Say goodbye after the work: members that hear it drop the proposals that this node still
  // writes.
  loop_.drain(
      [this] { gossip_.say_goodbye([this] { finish_leaving(); }, /*gives_up_name=*/true); });
}

void ClusterAdmin::finish_leaving() {
  std::exchange(on_forgotten_, nullptr)(cluster_.forget());
  // Even if the key could not be deleted: the other members know that this node has left.
  if (on_left_) { on_left_(); }
}

// --- Keys ---------------------------------------------------------------------------------------

void ClusterAdmin::list_keys(std::function<void(Result<http::KeyListing>)> done) {
  if (!gossip_.has_entered()) { return done(still_loading()); }
  if (!cluster_.keyed()) { return done(no_key()); }
  http::KeyListing listing;
  for (const gossip::Key& key : cluster_.keys().keys()) {
    listing.keys.push_back({crypto::fingerprint(key.bytes()), listing.keys.empty()});
  }
  done(std::move(listing));
}

void ClusterAdmin::rotate_key(std::function<void(Result<http::KeyRotation>)> done) {
  if (!gossip_.has_entered()) { return done(still_loading()); }
  if (!cluster_.keyed()) { return done(no_key()); }
  replace_key("", std::move(done));
}

void ClusterAdmin::replace_key(const std::string& removed, KeyDelivery::Done done) {
  if (is_changing_key()) { return done(Error{say("removal_under_way")}); }
  std::vector<std::string> away = absent_names();
  std::erase(away, removed);
  http::NewKey order{removed, to_base64(crypto::random_key().bytes())};
  auto change_own = [this, order] { return change_key(order); };
  auto finish = [this, away, done = std::move(done)](Result<http::KeyRotation> change) {
    if (change) { change->away = away; }
    if (change && change->steps.size() > 1) {
      for (const std::string& failure : change->steps.back().failures) {
        locked_out_.insert(failure.substr(0, failure.find(':')));
      }
    }
    done(std::move(change));
  };
  delivery_.emplace(loop_.executor(), std::move(order), members_without(removed),
                    std::move(change_own), std::move(finish));
}

// --- Admitting and removing devices -------------------------------------------------------------

Result<std::string> ClusterAdmin::admit(std::string_view digits) {
  if (!gossip_.has_entered()) { return still_loading(); }
  if (!join_requests_) { return open_to_all(); }
  const Result<pairing::Reveal> admitted =
      join_requests_->admit(digits, state().membership().names());
  if (!admitted) { return admitted.error(); }
  loop_.tell(node::GossipHeard{
      membership::DeviceAdmitted{admitted->name, unix_time_s(), pairing::clear_name,
                                 std::bind_front(pairing::may_sign_with, *admitted)}});
  return Result<std::string>(boost::system::in_place_value, admitted->name);
}

void ClusterAdmin::remove_member(std::string name,
                                 std::function<void(Result<http::Removal>)> done) {
  const Result<std::string> meant = member_to_remove(name);
  if (!meant) { return done(meant.error()); }
  replace_key(*meant, [name = *meant, done = std::move(done)](Result<http::KeyRotation> change) {
    if (!change) { return done(change.error()); }
    const http::KeyRotation::Step& last = change->steps.back();
    if (change->steps.size() == 1) {
      return done(Error{say("key_not_delivered", last.failures.front())});
    }
    done(http::Removal{name, last.done, last.failures, change->away});
  });
}

Result<std::string> ClusterAdmin::member_to_remove(const std::string& text) const {
  if (!gossip_.has_entered()) { return still_loading(); }
  if (!cluster_.keyed()) { return open_to_all(); }
  // One that has left may still have the key on its disk. One that was removed is not in the view.
  // One that was gone before this node started has only its name here.
  if (state().away().contains(text) || state().membership().names().find(text) != nullptr) {
    return Result<std::string>(boost::system::in_place_value, text);
  }
  const Result<http::PeerView> member = find_member(view(), text);
  if (!member) { return member.error(); }
  if (member->is_self) { return Error{say("removal_of_self")}; }
  return Result<std::string>(boost::system::in_place_value, member->name);
}

std::vector<KeyDelivery::Recipient> ClusterAdmin::members_without(const std::string& name) const {
  std::vector<KeyDelivery::Recipient> recipients;
  for (const membership::Member& member : state().membership().members()) {
    const std::string& other = member.record->name;
    if (other == name || other == loop_.name() || member.gone()) { continue; }
    const node::PeerInfo* known = state().peer_info(other);
    MURMUR_ASSERT(known != nullptr);
    recipients.push_back({other, cluster_.client_for(loop_.executor(), *known->meta)});
  }
  return recipients;
}

Result<void> ClusterAdmin::take_new_key(const http::NewKey& order) {
  if (!gossip_.has_entered()) { return still_loading(); }
  if (!cluster_.keyed()) { return open_to_all(); }
  if (order.removed == loop_.name()) { return Error{"this is the member to remove"}; }
  // Two new keys at once would split the cluster.
  if (is_changing_key()) { return Error{"it is changing the key itself"}; }
  // A member that could not save the new key would be left behind.
  return order.key.empty() ? cluster_.save_keys() : change_key(order);
}

Result<void> ClusterAdmin::change_key(const http::NewKey& order) {
  const auto bytes = from_base64(order.key);
  if (!bytes) { return Error{"the key is not in base64"}; }
  const auto key = gossip::Key::from_bytes(*bytes);
  if (!key) { return key.error(); }
  if (auto replaced = cluster_.replace_keys(*key); !replaced) { return replaced; }
  gossip_.distrust_failed();
  for (const std::string& name : absent_names()) { locked_out_.insert(name); }
  if (order.removed.empty()) {
    spdlog::info("the cluster has a new key now");
    cluster_.remember(state().membership());  // the change has cleared their addresses
    return {};
  }
  spdlog::info("{} was removed from the cluster, which has a new key now",
               printable(order.removed));
  removed_.insert(order.removed);
  cluster_.answers().forget(order.removed);
  loop_.tell(node::GossipHeard{membership::MemberRemoved{order.removed}});
  return {};
}

// --- Names for people ---------------------------------------------------------------------------

std::optional<Error> ClusterAdmin::obstacle_to_renaming() const {
  if (!gossip_.has_entered()) { return still_loading(); }
  if (loop_.draining()) { return Error{say("node_stopping")}; }
  return std::nullopt;
}

void ClusterAdmin::rename(const http::Renaming& wish, MemberRenaming::Done done) {
  if (const auto obstacle = obstacle_to_renaming()) {
    return done(http::RenameRefusal{.message = obstacle->message});
  }
  renaming_.start(view(), wish, std::move(done));
}

Result<void> ClusterAdmin::take_new_name(const http::Renaming& order) {
  if (auto obstacle = obstacle_to_renaming()) { return *std::move(obstacle); }
  return renaming_.obey(order);
}

}  // namespace murmur::daemon
