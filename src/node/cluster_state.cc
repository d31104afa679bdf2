#include "node/cluster_state.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/say.h"
#include "node/wire/abilities.h"

namespace murmur::node {
namespace {

using membership::MemberChanged;
using membership::NodeMeta;
using What = MemberChanged::What;

std::uint32_t rounded(double tokens_per_s) {
  return static_cast<std::uint32_t>(std::lround(std::min(tokens_per_s, 1e9)));
}

std::uint32_t percent(double share) {
  return static_cast<std::uint32_t>(std::lround(100 * std::clamp(share, 0.0, 1.0)));
}

std::string own_features(bool own_work_only, bool accepts_bulk) {
  return "load," + wire::to_feature(wire::kOwnAbilities) +
         (own_work_only ? "," + std::string(membership::kOwnWorkOnly) : "") +
         (accepts_bulk ? "," + std::string(membership::kAcceptsBulk) : "");
}

NodeMeta first_meta(const ClusterEntered& entered, std::uint32_t slots,
                    const std::string& features) {
  NodeMeta meta;
  meta.version = entered.version;
  meta.peer_url = entered.peer_url;
  meta.public_key = entered.public_key;
  meta.features = features;
  meta.slots = slots;
  meta.device = entered.device;
  return meta;
}

membership::Setup with_meta(const ClusterEntered& entered, std::uint64_t seed, std::string meta,
                            membership::Signatures& signatures) {
  return {.config = entered.config,
          .name = entered.name,
          .endpoint = entered.endpoint,
          .meta = std::move(meta),
          .incarnation = entered.incarnation,
          .seed = seed,
          .keyed = entered.keyed,
          .signatures = &signatures,
          .names = entered.names};
}

/// Returns whether this member can be asked for proposals.
bool takes_proposals(const PeerInfo& member) {
  return member.meta && member.genuine && !member.meta->peer_url.empty() &&
         !member.meta->model.empty();
}

}  // namespace

ClusterState::ClusterState(Instant now, const ClusterEntered& entered, std::uint64_t seed,
                           std::uint32_t slots, bool own_work_only, membership::RecordPool& records,
                           membership::Signatures& signatures)
    : entered_at_(now),
      name_(entered.name),
      features_(own_features(own_work_only, entered.accepts_bulk)),
      signatures_(signatures),
      own_(first_meta(entered, slots, features_)),
      wanted_(own_),
      announcer_(own_),
      own_bytes_(membership::encode_node_meta(name_, own_, signatures_)),
      membership_(with_meta(entered, seed, own_bytes_, signatures), records),
      config_(entered.config) {}

std::vector<PeerChange> ClusterState::wake(Instant now, Effects& out) {
  announce_due(now, out);
  std::vector<PeerChange> changes;
  while (membership_.next_deadline() <= since_entered(now)) {
    for (PeerChange& change : hear(now, membership::DeadlineReached{}, out)) {
      changes.push_back(std::move(change));
    }
  }
  return changes;
}

std::vector<PeerChange> ClusterState::hear(Instant now, const membership::Input& fact,
                                           Effects& out) {
  membership::Effects effects;
  membership_.step(since_entered(now), fact, effects);
  for (membership::Action& action : effects.actions) {
    out.actions.push_back(GossipOrder{std::move(action)});
  }
  std::vector<PeerChange> changes;
  for (membership::Notice& notice : effects.notices) {
    std::visit([&](const auto& news) { note(now, news, changes); }, notice);
    out.notices.push_back(GossipNews{std::move(notice)});
  }
  return changes;
}

Instant ClusterState::next_deadline() const {
  const Instant gossip = entered_at_ + membership_.next_deadline().since_start();
  return std::min(gossip, announcer_.due_at());
}

const PeerInfo* ClusterState::peer_info(std::string_view name) const {
  const auto found = peer_infos_.find(name);
  return found == peer_infos_.end() ? nullptr : &found->second;
}

void ClusterState::report(Instant now, const SelfReport& report, Effects& out) {
  tell_load(now, report.load, out);
  wanted_.memory = report.memory;
  wanted_.model = report.model;
  wanted_.model_hash = report.model_hash;
  wanted_.parameters = report.parameters;
  wanted_.context_tokens = report.context_tokens;
  wanted_.features = features_ + (report.on_gpu ? "," + std::string(membership::kOnGpu) : "");
  wanted_.prefill_tokens_per_s = rounded(report.prefill_tokens_per_s);
  wanted_.decode_tokens_per_s = rounded(report.decode_tokens_per_s);
  wanted_.own_percent = percent(report.own_share);
  wanted_.load = report.model.empty()
                     ? membership::LoadBucket::Free
                     : load_bucket(own_.load, report.load.free_slots, report.load.wait_estimate);
  const std::size_t members = membership_.members().size();
  announcer_.consider(now, wanted_, members, membership::retransmit_limit(config_, members),
                      own_bytes_.size());
  announce_due(now, out);
}

void ClusterState::tell_load(Instant now, const wire::Load& load, Effects& out) {
  std::string bytes = wire::encode_load(load);
  if (bytes == load_told_) { return; }
  load_told_ = bytes;
  (void)hear(now, membership::LoadChanged{std::move(bytes)}, out);
}

void ClusterState::announce_due(Instant now, Effects& out) {
  const auto told = announcer_.take(now);
  if (!told) { return; }
  own_ = *told;
  own_bytes_ = membership::encode_node_meta(name_, own_, signatures_);
  (void)hear(now, membership::MetaChanged{own_bytes_}, out);
}

void ClusterState::announce_at_once(Instant now, Effects& out) {
  wanted_ = own_;
  announcer_ = Announcer(own_);  // other changes follow with the next report
  own_bytes_ = membership::encode_node_meta(name_, own_, signatures_);
  (void)hear(now, membership::MetaChanged{own_bytes_}, out);
}

void ClusterState::move(Instant now, const ClusterMoved& moved, Effects& out) {
  own_.peer_url = moved.peer_url;
  announce_at_once(now, out);
  (void)hear(now, membership::AddressChanged{moved.endpoint}, out);
}

void ClusterState::rename(Instant now, std::string display_name, Effects& out) {
  if (display_name == own_.device.display_name) { return; }
  own_.device.display_name = std::move(display_name);
  announce_at_once(now, out);
}

void ClusterState::hear_load(Instant now, std::string_view name, const wire::Load& load) {
  const auto found = peer_infos_.find(name);
  if (found == peer_infos_.end()) { return; }
  found->second.load = load;
  found->second.load_at = now;
  found->second.heard_at = now;
}

void ClusterState::forget_call(std::string_view name, Instant begun_at) {
  const auto found = peer_infos_.find(name);
  if (found == peer_infos_.end() || found->second.load_at < begun_at) { return; }
  if (auto& load = found->second.load) { load = wire::after_a_job(*load); }
}

void ClusterState::note(Instant now, const MemberChanged& changed, std::vector<PeerChange>& out) {
  const std::string& name = changed.record->name;
  if (name == name_) { return; }
  const bool went = changed.what == What::Failed || changed.what == What::Left;
  if (went && away_.size() < kAwayMax) { away_[name] = changed.record; }
  switch (changed.what) {
    case What::Joined: away_.erase(name); return read_record(changed.record, out);
    case What::Updated: return read_record(changed.record, out);
    case What::Suspected:
    case What::Recovered: return doubt(now, name, changed.what == What::Suspected, out);
    case What::Failed: return lose(name, say("peer_unreachable"), out);
    case What::Left: return lose(name, say("peer_left"), out);
    case What::Forgotten: peer_infos_.erase(name); return;
  }
}

void ClusterState::doubt(Instant now, const std::string& name, bool is_suspect,
                         std::vector<PeerChange>& out) {
  const auto found = peer_infos_.find(name);
  if (found == peer_infos_.end() || !found->second.asked_by) { return; }
  PeerInfo& member = found->second;
  // A liar can accuse a member again as soon as it has refuted, which would keep it idle for ever.
  if (is_suspect && now < member.vouched_until) { return; }
  if (!is_suspect) { member.vouched_until = now + kVouchedFor; }
  out.emplace_back(PeerDoubted{name, is_suspect});
}

void ClusterState::note(Instant now, const membership::ProbeAnswered& answered,
                        std::vector<PeerChange>& /*out*/) {
  const auto found = peer_infos_.find(answered.record->name);
  if (found == peer_infos_.end()) { return; }
  found->second.heard_at = now;
  if (answered.round_trip) { found->second.round_trip = answered.round_trip; }
  if (const auto load = wire::decode_load(answered.payload)) {
    found->second.load = load;
    found->second.load_at = now;
  }
}

void ClusterState::note(Instant /*now*/, const membership::ProbeLate& late,
                        std::vector<PeerChange>& /*out*/) {
  probe_late_max_ = std::max(probe_late_max_, late.by);
}

const NodeMeta& ClusterState::meta_of(const membership::Record& record) const {
  return record.signed_meta(signatures_)->meta;
}

void ClusterState::read_record(const membership::RecordPtr& record, std::vector<PeerChange>& out) {
  PeerInfo& member = peer_infos_[record->name];
  const auto& read = record->signed_meta(signatures_);
  member.record = record;
  member.meta = read ? &read->meta : nullptr;
  member.genuine = read && read->genuine;
  if (!takes_proposals(member)) { return lose(record->name, say("peer_takes_no_proposals"), out); }
  const membership::RecordPtr before = std::exchange(member.asked_by, record);
  if (before && meta_of(*before) == *member.meta) { return; }
  out.push_back(PeerCame{record});
}

void ClusterState::lose(std::string_view name, Sentence reason, std::vector<PeerChange>& out) {
  const auto found = peer_infos_.find(name);
  if (found == peer_infos_.end() || !found->second.asked_by) { return; }
  found->second.asked_by.reset();
  out.push_back(PeerWent{std::string(name), std::move(reason)});
}

std::vector<std::string> ClusterState::names_away() const {
  std::vector<std::string> names;
  for (const auto& [name, record] : away_) { names.push_back(name); }
  return names;
}

}  // namespace murmur::node
