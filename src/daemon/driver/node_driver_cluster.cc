// The cluster part of NodeDriver: gossip's sockets on one side, the owner's requests on the other.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <functional>
#include <utility>

#include "base/assert.h"
#include "base/overloaded.h"
#include "base/printable.h"
#include "crypto/random_key.h"
#include "daemon/cluster/cluster_start.h"
#include "daemon/driver/node_driver.h"
#include "gossip/decode_error.h"
#include "node/peer_choice.h"

namespace murmur::daemon {
namespace {

using membership::MemberChanged;
using membership::NodeState;
using What = MemberChanged::What;

/// How often to save the known members, besides when a new one joins.
constexpr Duration kKeepEvery = std::chrono::seconds(5);

/// The most subjects whose problems are tracked.
constexpr std::size_t kTroubleMax = 256;
// The owner's view of the cluster shows problems whose subjects begin with one of these, until some
// time after they last applied.
const std::string kName = "name ";
const std::string kDatagrams = "datagrams ";
const std::string kKey = "key";
constexpr Duration kTroubleShown = std::chrono::minutes(2);

Error no_key() { return Error{"this cluster has no key"}; }

const char* in_words(NodeState state) {
  switch (state) {
    case NodeState::Alive: return "alive";
    case NodeState::Suspect: return "suspect";
    case NodeState::Dead: return "dead";
    case NodeState::Left: return "left";
  }
  return "dead";
}

const char* in_words(What what) {
  switch (what) {
    case What::Joined: return "joined";
    case What::Updated: return "updated its record";
    case What::Suspected: return "does not answer";
    case What::Recovered: return "answers again";
    case What::Failed: return "is dead: no member can reach it";
    case What::Left: return "left";
    case What::Forgotten: return "is no longer listed";
  }
  return "";
}

void describe(const membership::NodeMeta& meta, http::PeerView& view) {
  view.is_murmur = true;
  view.model = meta.model;
  view.model_hash = meta.model_hash;
  view.parameters = meta.parameters;
  view.context_tokens = meta.context_tokens;
  view.slots = meta.slots;
  view.on_gpu = meta.has_feature(membership::kOnGpu);
  view.prefill_tokens_per_s = meta.prefill_tokens_per_s;
  view.decode_tokens_per_s = meta.decode_tokens_per_s;
  view.peer_url = meta.peer_url;
  view.version = meta.version;
  if (!meta.public_key.empty()) { view.fingerprint = crypto::fingerprint(meta.public_key); }
}

std::vector<http::SkillView> views_of(const moa::Skills& skills) {
  std::vector<http::SkillView> views;
  for (const moa::Wanted kind : moa::kClosedKinds) {
    const moa::Skill& skill = skills[kind];
    if (skill.checked == 0) { continue; }
    views.push_back({std::string(moa::in_words(kind)), skill.accuracy, skill.checked});
  }
  std::ranges::stable_sort(views, std::greater(), &http::SkillView::accuracy);
  return views;
}

}  // namespace

void NodeDriver::enter(std::uint16_t peer_port) {
  MURMUR_ASSERT(cluster_ != nullptr);
  key_operations_.emplace(
      [this](membership::KeyChangeWanted wanted) { tell(node::GossipHeard{std::move(wanted)}); });
  tell(cluster_->entered(name_, peer_port));
  cluster_->transport().start(*this);
  if (cluster_->keyed()) {
    join_requests_.emplace(executor_, name_, [this] { return cluster_->token(); });
  }
  keep_known();
}

void NodeDriver::moved(std::uint16_t peer_port) {
  cluster_->transport().start(*this);
  for (const auto& [id, peer] : peers_) { peer->close_idle(); }
  tell(node::ClusterMoved{cluster_->endpoint(), cluster_->peer_url(peer_port)});
}

void NodeDriver::hear_devices(const std::vector<net::OwnAddress>& networks) {
  if (join_requests_) { join_requests_->listen(networks); }
}

std::optional<Error> NodeDriver::no_cluster() const {
  if (cluster_ == nullptr) {
    return Error{
        "this node is not in a cluster and asks only its --peer nodes; to join a cluster, start it "
        "with murmur up or murmur join"};
  }
  if (core_.cluster() == nullptr) {
    return Error{
        "this node is still loading its model and joins its cluster after that; try again later"};
  }
  return std::nullopt;
}

bool NodeDriver::is_alone() const {
  if (gone_) { return false; }
  for (const membership::Member& member : core_.cluster()->membership().members()) {
    const bool is_self = member.record->name == name_;
    if (!is_self && !member.gone()) { return false; }
  }
  return true;
}

void NodeDriver::join(std::vector<gossip::Endpoint> through) {
  tell(node::GossipHeard{membership::JoinWanted{std::move(through)}});
}

std::map<std::string, gossip::Endpoint> NodeDriver::connected_members() const {
  std::map<std::string, gossip::Endpoint> others;
  for (const membership::Member& member : core_.cluster()->membership().members()) {
    const membership::Record& record = *member.record;
    if (record.name != name_ && !member.gone()) { others.emplace(record.name, record.endpoint); }
  }
  return others;
}

void NodeDriver::member_has_left(const std::string& name,
                                 const std::vector<gossip::Endpoint>& endpoints) {
  const auto is_outdated = [&](const membership::Member& member) {
    return member.record->name == name && !member.gone() &&
           std::ranges::count(endpoints, member.record->endpoint) > 0;
  };
  const auto& members = core_.cluster()->membership().members();
  if (std::any_of(members.begin(), members.end(), is_outdated)) {
    tell(node::GossipHeard{membership::MemberRemoved{name}});
  }
}

void NodeDriver::keep_known() {
  if (gone_) { return; }
  cluster_->remember(core_.cluster()->membership());
  cluster_->remember(core_.reliability());
  keep_timer_.expires_after(kKeepEvery);
  keep_timer_.async_wait([this](const boost::system::error_code& ec) {
    if (!ec) { keep_known(); }
  });
}

bool NodeDriver::trusts(std::string_view fingerprint) const {
  if (core_.cluster() == nullptr) { return false; }  // before it has entered it knows no members
  const node::ClusterState& cluster = *core_.cluster();
  const auto is_it = [&](const membership::Member& member) {
    // Includes failed members: the failure may be an error, and a member may send requests while it
    // refutes it.
    if (member.state == NodeState::Left) { return false; }
    const node::PeerInfo* known = cluster.peer_info(member.record->name);
    return known != nullptr && known->genuine &&
           crypto::fingerprint(known->meta->public_key) == fingerprint;
  };
  const auto& members = cluster.membership().members();
  return std::any_of(members.begin(), members.end(), is_it);
}

void NodeDriver::say_goodbye(std::function<void()> done) {
  if (core_.cluster() == nullptr || gone_) { return boost::asio::post(executor_, std::move(done)); }
  on_gone_.push_back(std::move(done));
  tell(node::GossipHeard{membership::LeaveWanted{}});
}

// --- Facts from the network ---------------------------------------------------------------------

void NodeDriver::hear_gossip(const membership::Input& fact) {
  MURMUR_ASSERT(!stepping_);  // the messages of a delayed fact would no longer exist
  tell(node::GossipHeard{fact});
}

void NodeDriver::on_datagram(const gossip::Endpoint& from,
                             std::span<const gossip::Message> messages) {
  hear_gossip(membership::DatagramHeard{from, messages});
}

void NodeDriver::on_visit(membership::VisitId visit, const gossip::StreamMessage& message) {
  hear_gossip(membership::VisitHeard{visit, message});
}

void NodeDriver::on_answer(membership::StreamId call, const gossip::StreamMessage& message) {
  hear_gossip(membership::CallAnswered{call, message});
}

void NodeDriver::on_call_failed(const membership::CallFailed& failure) {
  tell(node::GossipHeard{failure});
}

// --- Orders of the core -------------------------------------------------------------------------

void NodeDriver::perform(const membership::Action& order) {
  std::visit(Overloaded{
                 [&](const membership::ChangeKeys& change) {
                   tell(node::GossipHeard{cluster_->carry_out(change)});
                 },
                 [&](const auto& sent) { cluster_->transport().perform(sent); },
             },
             order);
}

void NodeDriver::attach(const node::AttachPeer& found) {
  spdlog::debug("{} takes proposals at {}", printable(found.name), found.url);
  attach_peer(found.peer, cluster_->client_for(executor_, found, *this));
}

void NodeDriver::observe(const membership::Notice& news) {
  std::visit(Overloaded{
                 [&](const MemberChanged& changed) { note(changed); },
                 [&](const membership::NameConflict& conflict) { note(conflict); },
                 [](const membership::SelfRefuted&) {
                   spdlog::debug("this node refuted a report that it is suspect or dead");
                 },
                 [&](const membership::ProbeAnswered& answered) { note(answered); },
                 [](const membership::ProbeLate& late) {
                   spdlog::debug("probed {:.0f} ms late", to_milliseconds(late.by));
                 },
                 [&](const membership::Joined& joined) {
                   trouble_.erase(to_string(joined.through));
                   spdlog::info("joined through {}", to_string(joined.through));
                 },
                 [&](const membership::JoinFailed& failed) { note(failed); },
                 [&](const membership::KeyChangeEnded& end) { key_operations_->ended(end); },
                 [&](const membership::Gone& gone) { note(gone); },
             },
             news);
}

void NodeDriver::note(const MemberChanged& changed) {
  const std::string& name = changed.record->name;
  spdlog::log(changed.what == What::Updated ? spdlog::level::debug : spdlog::level::info, "{} {}",
              printable(name), in_words(changed.what));
  // Save them right after the step: the power may fail before the next regular time.
  if (changed.what == What::Joined) {
    members_came_ = true;
    removed_.erase(name);
  }
  if (!is_alone()) { trouble_.erase(kKey); }
}

void NodeDriver::note(const membership::NameConflict& conflict) {
  const std::string name = printable(conflict.known->name);
  const std::string there = to_string(conflict.claimed);
  if (conflict.is_copy) {
    return warn_once(kName + name,
                     "two devices have the identity of " + name + ", at " +
                         to_string(conflict.known->endpoint) + " and at " + there +
                         ": one is a copy of the other's disk. On the copy, stop the node, delete "
                         "identity.pem in its data folder and start it again");
  }
  if (conflict.known->name == name_) {
    return warn_once(kName + name, "another node is called " + name + " too, at " + there +
                                       ": start one of them with another --name");
  }
  warn_once(kName + name, "two nodes are called " + name + ", at " +
                              to_string(conflict.known->endpoint) + " and at " + there +
                              ": the second one is ignored");
}

/// A single lost datagram means nothing.
void NodeDriver::note(const membership::ProbeAnswered& answered) {
  constexpr unsigned kTold = 3;
  const std::string& name = answered.record->name;
  if (!answered.by_stream) {
    if (without_datagrams_.erase(name) > 0) { trouble_.erase(kDatagrams + name); }
    return;
  }
  if (without_datagrams_.size() >= kTroubleMax) { without_datagrams_.clear(); }
  if (++without_datagrams_[name] < kTold) { return; }
  const gossip::Endpoint& there = answered.record->endpoint;
  warn_once(kDatagrams + name,
            "UDP does not get through to " + printable(name) + " at " + to_string(there) +
                ", only TCP does: cluster updates are delayed. Allow UDP port " +
                std::to_string(there.port()) + " in the firewall or router between the two nodes");
}

void NodeDriver::note(const membership::JoinFailed& failed) {
  const std::string seed = to_string(failed.through);
  const bool has_other_key = failed.reason == to_string(gossip::DecodeError::CannotDecrypt);
  if (has_other_key && cluster_->remembers(failed.through) && is_alone()) {
    return warn_once(kKey, "the device at " + seed +
                               " has another key now. Either it is in a new cluster, or this "
                               "device was removed or missed a change of the key. To be with it "
                               "again, type murmur leave and then murmur join here");
  }
  const std::string why =
      has_other_key ? "it has another key; get a new token from that node with murmur keys token"
                    : printable(failed.reason);
  warn_once(seed, "cannot join through " + seed + ": " + why + "; trying again");
}

void NodeDriver::note(const membership::Gone&) {
  gone_ = true;
  join_requests_.reset();
  keep_timer_.cancel();
  cluster_->remember(core_.reliability(), 1);
  for (auto& done : std::exchange(on_gone_, {})) { boost::asio::post(executor_, std::move(done)); }
}

void NodeDriver::warn_once(const std::string& subject, std::string text) {
  if (trouble_.size() >= kTroubleMax) { trouble_.clear(); }
  Trouble& trouble = trouble_[subject];
  trouble.at = now();
  if (trouble.text == text) { return; }
  spdlog::warn("{}", text);
  trouble.text = std::move(text);
}

// --- Operations of its owner --------------------------------------------------------------------

http::PeerView NodeDriver::view_of(const membership::Member& member) const {
  const membership::Record& record = *member.record;
  http::PeerView view;
  const auto rate = [&](const membership::NodeMeta& meta) {
    const moa::Source source{record.name == name_ ? "" : record.name,
                             node::model_key(meta.model, meta.model_hash), meta.parameters};
    view.skills = views_of(core_.reliability().of(source));
    view.outvoted = !moa::is_believed(core_.reliability().credibility_of(source));
  };
  view.name = record.name;
  view.address = to_string(record.endpoint);
  view.state = member.gone() && removed_.contains(record.name) ? "removed" : in_words(member.state);
  view.is_self = record.name == name_;
  if (view.is_self) {
    const auto& own = record.signed_meta(cluster_->signatures());
    if (own) {
      describe(own->meta, view);
      rate(own->meta);
    }
    view.trusted = true;
    view.load = core_.load(now());
    return view;
  }
  const node::PeerInfo* known = core_.cluster()->peer_info(record.name);
  if (known == nullptr) { return view; }
  if (known->meta) {
    describe(*known->meta, view);
    rate(*known->meta);
  }
  view.trusted = known->genuine;
  view.load = known->load;
  view.round_trip = known->round_trip;
  if (known->heard_at) { view.last_heard = now() - *known->heard_at; }
  return view;
}

http::ClusterView NodeDriver::cluster() const {
  http::ClusterView view{.self = name_};
  if (core_.cluster() == nullptr) {
    view.gossips = cluster_ != nullptr;
    const std::string hint = view.gossips ? "" : hint_at_cluster();
    if (!hint.empty()) { view.troubles.push_back(hint); }
    return view;
  }
  const node::ClusterState& cluster = *core_.cluster();
  const net::GossipTraffic& traffic = cluster_->transport().traffic();
  view.gossips = true;
  view.encrypted = cluster_->keyed();
  view.awareness = cluster.membership().awareness();
  view.probe_late_max = cluster.probe_late_max();
  view.bytes_sent = traffic.bytes_sent;
  view.bytes_received = traffic.bytes_received;
  view.datagrams_dropped = traffic.dropped.total();
  for (const membership::Member& member : cluster.membership().members()) {
    view.members.push_back(view_of(member));
  }
  for (const auto& [name, record] : cluster.away()) {
    const bool is_listed = std::ranges::count(view.members, name, &http::PeerView::name) > 0;
    if (is_listed || removed_.contains(name)) { continue; }
    view.away.push_back({.name = name});
    const auto& last = record->signed_meta(cluster_->signatures());
    if (last) { describe(last->meta, view.away.back()); }
  }
  for (const auto& [subject, trouble] : trouble_) {
    const bool is_shown =
        subject.starts_with(kName) || subject.starts_with(kDatagrams) || subject == kKey;
    if (!is_shown || now() - trouble.at >= kTroubleShown) { continue; }
    view.troubles.push_back(trouble.text);
    view.missed_key_change = view.missed_key_change || subject == kKey;
  }
  if (cluster_->config().is_offline()) {
    view.troubles.emplace_back("this device waits for its network address, and answers alone");
  }
  if (view.members.size() == 1 && view.troubles.empty() && cluster_->remembers_others()) {
    view.troubles.emplace_back(
        "no other device of this cluster can be reached; they appear here when they are back");
  }
  if (join_requests_) {
    for (const pairing::JoinRequest& device : join_requests_->waiting()) {
      view.join_requests.push_back({device.name, device.digits});
    }
  }
  std::sort(view.members.begin(), view.members.end(),
            [](const auto& left, const auto& right) { return left.name < right.name; });
  return view;
}

void NodeDriver::leave(std::function<void(Result<void>)> done) {
  if (cluster_ == nullptr) { return done(*no_cluster()); }
  if (on_forgotten_ || gone_) { return done(Error{"this node is already leaving"}); }
  on_forgotten_ = std::move(done);
  spdlog::info("asked to leave the cluster (murmur leave): deleting its key and stopping");
  // Say goodbye after the work: members that hear it drop the proposals that this node still
  // writes.
  drain([this] { say_goodbye([this] { finish_leaving(); }); });
}

void NodeDriver::finish_leaving() {
  std::exchange(on_forgotten_, nullptr)(cluster_->forget());
  // Even if the key could not be deleted: the other members know that this node has left.
  if (on_left_) { on_left_(); }
}

void NodeDriver::list_keys(std::function<void(Result<http::KeyListing>)> done) {
  if (auto none = no_cluster()) { return done(*std::move(none)); }
  if (!cluster_->keyed()) { return done(no_key()); }
  key_operations_->list(cluster_->keys().primary(), std::move(done));
}

void NodeDriver::rotate_key(std::function<void(Result<http::KeyRotation>)> done) {
  if (auto none = no_cluster()) { return done(*std::move(none)); }
  if (!cluster_->keyed()) { return done(no_key()); }
  key_operations_->rotate(crypto::random_key(), cluster_->keys().primary(),
                          [this, done = std::move(done)](Result<http::KeyRotation> rotation) {
                            if (rotation) { rotation->away = core_.cluster()->names_away(); }
                            done(std::move(rotation));
                          });
}

}  // namespace murmur::daemon
