#include "daemon/cluster/gossip_link.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <utility>

#include "base/overloaded.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"
#include "cluster/gossip/decode_error.h"
#include "daemon/cluster/display_names.h"
#include "daemon/cluster/member_views.h"
#include "daemon/cluster/owner_limits.h"

namespace murmur::daemon {
namespace {

// The subjects that the owner sees begin with one of these. Any other one is a seed's address.
constexpr const char* kAboutName = "name ";
constexpr const char* kAboutRefusal = "name refused ";
constexpr const char* kAboutDatagrams = "datagrams ";
constexpr const char* kAboutPort = "port ";
constexpr const char* kAboutKey = "key";

Sentence advice_on(const membership::NameConflict& conflict, const std::string& own_name) {
  const std::string name = printable(conflict.known->name);
  const std::string first = to_string(conflict.known->endpoint);
  const std::string second = to_string(conflict.claimed);
  if (conflict.is_copy) { return say("identity_copied", name, first, second); }
  if (conflict.known->name == own_name) { return say("own_name_taken", name, second); }
  return say("name_twice", name, first, second);
}

}  // namespace

void ClusterTroubles::note(const membership::NameConflict& conflict, Instant now) {
  warn_once(kAboutName + printable(conflict.known->name), advice_on(conflict, node_), now);
}

void ClusterTroubles::note(const membership::NameRefused& refused, Instant now) {
  const std::string name = printable(refused.claimed->name);
  warn_once(kAboutRefusal + name, say("name_refused", to_string(refused.claimed->endpoint), name),
            now);
}

void ClusterTroubles::note(const membership::OwnNameRefused& refused, Instant now) {
  // Most members refuse it alike, and one message is enough.
  const auto told = troubles_.find(kAboutRefusal);
  const bool is_shown = told != troubles_.end() && now - told->second.at < kShownFor;
  warn_once(kAboutRefusal,
            is_shown ? told->second.text : say("own_name_refused", printable(refused.by), node_),
            now);
}

void ClusterTroubles::note_member(const std::string& name) {
  troubles_.erase(kAboutRefusal + printable(name));
}

void ClusterTroubles::note(const membership::ProbeAnswered& answered, Instant now) {
  constexpr unsigned kProbesMin = 3;  // a single lost datagram means nothing
  const std::string& name = answered.record->name;
  if (!answered.by_stream) {
    if (without_datagrams_.erase(name) > 0) { troubles_.erase(kAboutDatagrams + name); }
    return;
  }
  if (without_datagrams_.size() >= kSubjectsMax) { without_datagrams_.clear(); }
  if (++without_datagrams_[name] < kProbesMin) { return; }
  const gossip::Endpoint& there = answered.record->endpoint;
  warn_once(kAboutDatagrams + name,
            say("udp_blocked", printable(name), to_string(there), there.port()), now);
}

void ClusterTroubles::note(const membership::JoinFailed& failed, bool was_member, Instant now) {
  const std::string seed = to_string(failed.through);
  const bool has_other_key = failed.reason == to_string(gossip::DecodeError::CannotDecrypt);
  if (has_other_key && was_member) { return warn_once(kAboutKey, say("key_changed", seed), now); }
  const std::string why =
      has_other_key ? "it has another key; get a new token from that node with murmur keys token"
                    : printable(failed.reason);
  warn_once(seed, "cannot join through " + seed + ": " + why + "; trying again", now);
}

void ClusterTroubles::note(const membership::Joined& joined) {
  troubles_.erase(to_string(joined.through));
}

void ClusterTroubles::note_port(const std::string& name, std::uint16_t port, bool is_blocked,
                                Instant now) {
  if (!is_blocked) { return void(troubles_.erase(kAboutPort + name)); }
  warn_once(kAboutPort + name, say("tcp_blocked", printable(name), port), now);
}

void ClusterTroubles::note_company() { troubles_.erase(kAboutKey); }

std::vector<Sentence> ClusterTroubles::shown(Instant now) const {
  std::vector<Sentence> texts;
  for (const auto& [subject, trouble] : troubles_) {
    const bool is_for_owner = subject.starts_with(kAboutName) || subject.starts_with(kAboutPort) ||
                              subject.starts_with(kAboutDatagrams) || subject == kAboutKey;
    if (is_for_owner && now - trouble.at < kShownFor) { texts.push_back(trouble.text); }
  }
  return texts;
}

bool ClusterTroubles::missed_key_change(Instant now) const {
  const auto trouble = troubles_.find(kAboutKey);
  return trouble != troubles_.end() && now - trouble->second.at < kShownFor;
}

void ClusterTroubles::warn_once(const std::string& subject, Sentence text, Instant now) {
  if (troubles_.size() >= kSubjectsMax) { troubles_.clear(); }
  Trouble& trouble = troubles_[subject];
  trouble.at = now;
  if (trouble.text == text) { return; }
  spdlog::warn("{}", text.text());
  trouble.text = std::move(text);
}

namespace {

/// The known members are saved this often, and when a new one joins.
constexpr Duration kSaveEvery = std::chrono::seconds(5);

const char* in_words(membership::MemberChanged::What what) {
  using What = membership::MemberChanged::What;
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

void log_handover(const membership::NameHandedOver& handed) {
  if (handed.by == handed.name) {
    return spdlog::info("{} has given up its name", printable(handed.name));
  }
  spdlog::warn("the name {} now belongs to a new device, which was admitted on {}",
               printable(handed.name), printable(handed.by));
}

}  // namespace

GossipLink::GossipLink(CoreLoop& loop, Cluster& cluster)
    : loop_(loop),
      cluster_(cluster),
      troubles_(loop.name()),
      save_timer_(loop.executor()) {}

void GossipLink::enter(std::uint16_t peer_port) {
  loop_.tell(cluster_.entered(loop_.name(), peer_port));
  cluster_.transport().start(*this);
  save_regularly();
}

void GossipLink::say_goodbye(std::function<void()> done, bool gives_up_name) {
  if (!has_entered() || gone_) { return boost::asio::post(loop_.executor(), std::move(done)); }
  on_gone_.push_back(std::move(done));
  loop_.tell(node::GossipHeard{membership::LeaveWanted{gives_up_name}});
}

bool GossipLink::trusts(std::string_view fingerprint) const {
  if (!has_entered()) { return false; }
  const auto is_it = [&](const membership::Member& member) {
    // Includes failed members: the failure may be an error, and a member may send requests while it
    // refutes it.
    if (member.state == membership::NodeState::Left) { return false; }
    const auto left_out = distrusted_.find(member.record->name);
    if (left_out != distrusted_.end() && left_out->second == member.changed_at) { return false; }
    const node::PeerInfo* known = loop_.core().cluster()->peer_info(member.record->name);
    return known != nullptr && crypto::fingerprint(known->meta->public_key) == fingerprint;
  };
  const auto& members = membership().members();
  return std::any_of(members.begin(), members.end(), is_it);
}

void GossipLink::distrust_failed() {
  distrusted_.clear();
  for (const membership::Member& member : membership().members()) {
    if (member.gone()) { distrusted_[member.record->name] = member.changed_at; }
  }
}

void GossipLink::join(std::vector<gossip::Endpoint> through) {
  loop_.tell(node::GossipHeard{membership::JoinWanted{std::move(through)}});
}

void GossipLink::moved(std::uint16_t peer_port) {
  cluster_.transport().start(*this);
  loop_.tell(node::ClusterMoved{cluster_.endpoint(), cluster_.peer_url(peer_port)});
}

void GossipLink::member_has_left(const std::string& name,
                                 const std::vector<gossip::Endpoint>& endpoints) {
  const auto is_outdated = [&](const membership::Member& member) {
    return member.record->name == name && !member.gone() &&
           std::ranges::count(endpoints, member.record->endpoint) > 0;
  };
  const auto& members = membership().members();
  if (std::any_of(members.begin(), members.end(), is_outdated)) {
    loop_.tell(node::GossipHeard{membership::AddressLeft{name}});
  }
}

bool GossipLink::is_alone() const {
  if (gone_) { return false; }
  const auto& members = membership().members();
  return std::all_of(members.begin(), members.end(), [&](const membership::Member& member) {
    return member.record->name == loop_.name() || member.gone();
  });
}

std::map<std::string, gossip::Endpoint> GossipLink::connected_members() const {
  std::map<std::string, gossip::Endpoint> others;
  for (const membership::Member& member : membership().members()) {
    const membership::Record& record = *member.record;
    if (record.name == loop_.name() || member.gone()) { continue; }
    others.emplace(record.name, record.endpoint);
  }
  return others;
}

const membership::Membership& GossipLink::membership() const {
  return loop_.core().cluster()->membership();
}

void GossipLink::advise(http::ClusterView& view) const {
  show_help(loop_, view);
  if (adviser_) { adviser_(view); }
}

/// Tells the owner what this device adds, once that is known, and again when the advice changes.
void GossipLink::log_help() {
  if (gone_) { return; }
  http::ClusterView view;
  list_members(loop_, cluster_.signatures(), {}, view);
  settle_display_names(view);
  advise(view);
  const auto self = std::ranges::find(view.members, true, &http::PeerView::is_self);
  if (self == view.members.end() || self->adds.empty() || self->exam == "open") { return; }
  const std::string situation = self->model + " " + self->copy_from;
  if (std::exchange(told_help_, situation) == situation) { return; }
  std::string text = self->adds;
  if (!self->could_add.empty()) { text += " " + self->could_add; }
  if (!self->copy_from.empty()) { text += " Type: murmur copy"; }
  spdlog::info("this device: {}", printable(text));
}

void GossipLink::save_regularly() {
  if (gone_) { return; }
  cluster_.remember(membership());
  save_names();
  cluster_.remember(loop_.core().reliability());
  cluster_.remember_answers(loop_.now());
  save_timer_.expires_after(kSaveEvery);
  save_timer_.async_wait([this](const boost::system::error_code& ec) {
    if (ec) { return; }
    log_audience_troubles();  // not at the start, when it has met nobody yet
    log_help();
    save_regularly();
  });
}

void GossipLink::save_names() {
  name_changes_ = membership().names().changes();
  cluster_.remember_names(membership().names(), loop_.core().sharing().keys());
}

void GossipLink::log_audience_troubles() {
  std::vector<Sentence> troubles = audience_troubles(loop_);
  for (const Sentence& trouble : troubles) {
    if (std::ranges::count(audience_troubles_, trouble) == 0) {
      spdlog::warn("{}", trouble.text());
    }
  }
  audience_troubles_ = std::move(troubles);
}

// --- Facts from the network ---------------------------------------------------------------------

void GossipLink::hear(const membership::Input& fact) {
  MURMUR_ASSERT(!loop_.stepping());  // the messages of a delayed fact would be gone
  loop_.tell(node::GossipHeard{fact});
}

void GossipLink::on_datagram(const gossip::Endpoint& from,
                             std::span<const gossip::Message> messages) {
  hear(membership::DatagramHeard{from, messages});
}

void GossipLink::on_visit(membership::VisitId visit, const gossip::StreamMessage& message) {
  hear(membership::VisitHeard{visit, message});
}

void GossipLink::on_answer(membership::StreamId call, const gossip::StreamMessage& message) {
  hear(membership::CallAnswered{call, message});
}

void GossipLink::on_call_failed(const membership::CallFailed& failure) {
  loop_.tell(node::GossipHeard{failure});
}

// --- Orders and news of the core ----------------------------------------------------------------

void GossipLink::perform(const membership::Action& order) {
  std::visit([&](const auto& sent) { cluster_.transport().perform(sent); }, order);
}

void GossipLink::observe(const membership::Notice& news) {
  std::visit(
      Overloaded{
          [&](const membership::MemberChanged& changed) { note(changed); },
          [&](const membership::NameConflict& conflict) { troubles_.note(conflict, loop_.now()); },
          [&](const membership::NameRefused& refused) { troubles_.note(refused, loop_.now()); },
          [&](const membership::OwnNameRefused& refused) { troubles_.note(refused, loop_.now()); },
          [](const membership::NameHandedOver& handed) { log_handover(handed); },
          [](const membership::SelfRefuted& /*refuted*/) {
            spdlog::debug("this node refuted a report that it is suspect or dead");
          },
          [&](const membership::ProbeAnswered& answered) { troubles_.note(answered, loop_.now()); },
          [](const membership::ProbeLate& late) {
            spdlog::debug("probed {:.0f} ms late", to_milliseconds(late.by));
          },
          [&](const membership::Joined& joined) {
            troubles_.note(joined);
            spdlog::info("joined through {}", to_string(joined.through));
          },
          [&](const membership::JoinFailed& failed) { note(failed); },
          [&](const membership::Gone& /*gone*/) { note_gone(); },
      },
      news);
}

void GossipLink::step_ended() {
  // The power may fail before the next regular time.
  if (std::exchange(members_came_, false)) { cluster_.remember(membership()); }
  if (has_entered() && membership().names().changes() != name_changes_) { save_names(); }
}

void GossipLink::note(const membership::MemberChanged& changed) {
  using What = membership::MemberChanged::What;
  spdlog::log(changed.what == What::Updated ? spdlog::level::debug : spdlog::level::info, "{} {}",
              printable(changed.record->name), in_words(changed.what));
  if (changed.what == What::Joined) {
    members_came_ = true;
    troubles_.note_member(changed.record->name);
  }
  if (!is_alone()) { troubles_.note_company(); }
}

void GossipLink::note(const membership::JoinFailed& failed) {
  troubles_.note(failed, cluster_.remembers(failed.through) && is_alone(), loop_.now());
}

void GossipLink::note_gone() {
  gone_ = true;
  save_timer_.cancel();
  // Members ignore a quick restart unless its incarnation is above that of the goodbye.
  cluster_.remember(membership());
  cluster_.remember(loop_.core().reliability(), 1);
  cluster_.remember_answers(loop_.now(), Duration::zero());
  for (auto& done : std::exchange(on_gone_, {})) {
    boost::asio::post(loop_.executor(), std::move(done));
  }
}

}  // namespace murmur::daemon
