#include "node/cluster_state.h"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "base/say.h"

namespace murmur::node {
namespace {

using membership::LoadBucket;
using membership::NodeMeta;

constexpr Duration kQueued = std::chrono::seconds(5);
constexpr Duration kFull = std::chrono::seconds(30);

bool is_other_speed(std::uint32_t told, std::uint32_t measured) {
  const double change = std::abs(static_cast<double>(measured) - static_cast<double>(told));
  return change > 0 && change >= Announcer::kSpeedChange * static_cast<double>(told);
}

bool is_other_share(std::uint32_t told, std::uint32_t measured) {
  return std::max(told, measured) - std::min(told, measured) >= Announcer::kOwnChange;
}

/// Returns the fields of which every change is announced: all except measurements and memory.
auto facts(const NodeMeta& meta) {
  return std::tie(meta.version, meta.peer_url, meta.public_key, meta.model, meta.model_hash,
                  meta.features, meta.parameters, meta.offered_mebibytes, meta.context_tokens,
                  meta.slots, meta.load, meta.weights_hash, meta.lacks_tools, meta.guessing,
                  meta.is_outside);
}

/// Returns the larger relative change of the memory that is offered and of that which is missing.
double memory_change(const NodeMeta& told, const NodeMeta& wanted) {
  const auto change = [](std::uint64_t from, std::uint64_t to) {
    const auto [less, more] = std::minmax(from, to);
    return more == 0 ? 0 : static_cast<double>(more - less) / static_cast<double>(more);
  };
  return std::max(change(told.memory.lending.offer_bytes, wanted.memory.lending.offer_bytes),
                  change(told.memory.split.missing_bytes, wanted.memory.split.missing_bytes));
}

auto memory_facts(const NodeMeta& meta) {
  const membership::LendingFacts& lending = meta.memory.lending;
  return std::tie(lending.lends, lending.lease, meta.memory.split.kept_layers, meta.memory.gpu);
}

bool is_urgent(const NodeMeta& told, const NodeMeta& wanted) {
  return told.model.empty() != wanted.model.empty() || memory_facts(told) != memory_facts(wanted) ||
         memory_change(told, wanted) >= Announcer::kUrgentMemoryChange;
}

bool is_news(const NodeMeta& told, const NodeMeta& wanted) {
  if (is_urgent(told, wanted) || memory_change(told, wanted) >= Announcer::kMemoryChange ||
      told.memory.lending.bytes_per_s != wanted.memory.lending.bytes_per_s) {
    return true;
  }
  return facts(told) != facts(wanted) || is_other_share(told.own_percent, wanted.own_percent) ||
         is_other_speed(told.prefill_tokens_per_s, wanted.prefill_tokens_per_s) ||
         is_other_speed(told.decode_tokens_per_s, wanted.decode_tokens_per_s);
}

}  // namespace

LoadBucket load_bucket(LoadBucket before, std::size_t free_slots, Duration wait_estimate) {
  const auto threshold = [before](LoadBucket bucket, Duration full) {
    return before >= bucket ? full / 2 : full;
  };
  if (wait_estimate >= threshold(LoadBucket::Full, kFull)) { return LoadBucket::Full; }
  if (wait_estimate >= threshold(LoadBucket::Queued, kQueued)) { return LoadBucket::Queued; }
  return free_slots > 0 ? LoadBucket::Free : LoadBucket::Busy;
}

void Announcer::consider(Instant now, const NodeMeta& wanted, std::size_t members,
                         std::size_t packets, std::size_t bytes) {
  if (!is_news(told_, wanted)) {
    due_at_ = Instant::never();
    return;
  }
  wanted_ = wanted;
  if (!told_at_) {
    due_at_ = now;
    return;
  }
  if (is_urgent(told_, wanted)) {
    due_at_ = *told_at_ + kUrgentSpacing;
    return;
  }
  const double cost = static_cast<double>(members * packets * bytes) / kBytesPerSecond;
  due_at_ = *told_at_ + std::max(kSpacingMin, from_seconds(cost));
}

std::optional<NodeMeta> Announcer::take(Instant now) {
  if (now < due_at_) { return std::nullopt; }
  due_at_ = Instant::never();
  told_at_ = now;
  told_ = wanted_;
  return told_;
}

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

NodeMeta first_meta(const ClusterEntered& entered, std::uint32_t slots,
                    const std::string& features) {
  NodeMeta meta;
  meta.version = entered.version;
  meta.peer_url = entered.peer_url;
  meta.public_key = entered.public_key;
  meta.features = features;
  meta.slots = slots;
  meta.device = entered.device;
  meta.engine_generation = membership::kEngineGeneration;
  return meta;
}

membership::Setup with_meta(const ClusterEntered& entered, std::uint64_t seed, NodeMeta meta,
                            membership::Signatures& signatures) {
  return {.config = entered.config,
          .name = entered.name,
          .endpoint = entered.endpoint,
          .meta = std::move(meta),
          .incarnation = entered.incarnation,
          .seed = seed,
          .signatures = &signatures,
          .names = entered.names};
}

/// Returns whether this member can be asked for proposals.
bool takes_proposals(const PeerInfo& member) {
  return member.meta && !member.meta->peer_url.empty() && !member.meta->model.empty();
}

}  // namespace

ClusterState::ClusterState(Instant now, const ClusterEntered& entered, std::uint64_t seed,
                           std::uint32_t slots, bool own_work_only, membership::RecordPool& records,
                           membership::Signatures& signatures)
    : entered_at_(now),
      name_(entered.name),
      features_(own_work_only ? membership::kOwnWorkOnly : ""),
      signatures_(signatures),
      own_(first_meta(entered, slots, features_)),
      wanted_(own_),
      announcer_(own_),
      membership_(with_meta(entered, seed, own_, signatures), records),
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
  tell_load(now, report, out);
  const EngineReady& engine = report.engine;
  wanted_.memory = report.memory;
  wanted_.model = engine.model;
  wanted_.model_hash = engine.model_hash;
  wanted_.weights_hash = engine.weights_hash;
  wanted_.lacks_tools = engine.lacks_tools;
  wanted_.guessing = engine.guessing;
  wanted_.is_outside = engine.place.is_outside;
  wanted_.parameters = engine.parameters;
  wanted_.offered_mebibytes = engine.offered_mebibytes;
  wanted_.context_tokens = engine.context_tokens;
  wanted_.features = features_ + (engine.on_gpu ? "," + std::string(membership::kOnGpu) : "");
  if (engine.can_think) { wanted_.features.append(",").append(membership::kCanThink); }
  if (engine.sees) { wanted_.features.append(",").append(membership::kSees); }
  if (wanted_.features.starts_with(',')) { wanted_.features.erase(0, 1); }
  wanted_.prefill_tokens_per_s = rounded(report.prefill_tokens_per_s);
  wanted_.decode_tokens_per_s = rounded(report.decode_tokens_per_s);
  wanted_.own_percent = percent(report.own_share);
  wanted_.load = engine.model.empty()
                     ? membership::LoadBucket::Free
                     : load_bucket(own_.load, report.load.free_slots, report.load.wait_estimate);
  const std::size_t members = membership_.members().size();
  announcer_.consider(now, wanted_, members, membership::retransmit_limit(config_, members),
                      membership_.find(name_)->record->meta.size());
  announce_due(now, out);
}

void ClusterState::tell_load(Instant now, const SelfReport& report, Effects& out) {
  std::string bytes = wire::encode_load(report.load) + wire::encode_chats(report.chats);
  if (bytes == load_told_) { return; }
  load_told_ = bytes;
  (void)hear(now, membership::LoadChanged{std::move(bytes)}, out);
}

void ClusterState::announce_due(Instant now, Effects& out) {
  const auto told = announcer_.take(now);
  if (!told) { return; }
  own_ = *told;
  (void)hear(now, membership::MetaChanged{own_}, out);
}

void ClusterState::announce_at_once(Instant now, Effects& out) {
  wanted_ = own_;
  announcer_ = Announcer(own_);  // other changes follow with the next report
  (void)hear(now, membership::MetaChanged{own_}, out);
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
    found->second.chats = wire::chats_after_load(answered.payload);
  }
}

void ClusterState::note(Instant /*now*/, const membership::ProbeLate& late,
                        std::vector<PeerChange>& /*out*/) {
  probe_late_max_ = std::max(probe_late_max_, late.by);
}

void ClusterState::read_record(const membership::RecordPtr& record, std::vector<PeerChange>& out) {
  PeerInfo& member = peer_infos_[record->name];
  const auto& read = record->signed_meta(signatures_);
  member.record = record;
  member.meta = read ? &read->meta : nullptr;
  if (!takes_proposals(member)) { return lose(record->name, say("peer_takes_no_proposals"), out); }
  const membership::RecordPtr before = std::exchange(member.asked_by, record);
  if (before && before->signed_meta(signatures_)->meta == *member.meta) { return; }
  out.push_back(PeerCame{record});
}

void ClusterState::lose(std::string_view name, Sentence reason, std::vector<PeerChange>& out) {
  const auto found = peer_infos_.find(name);
  if (found == peer_infos_.end() || !found->second.asked_by) { return; }
  found->second.asked_by.reset();
  out.push_back(PeerWent{std::string(name), std::move(reason)});
}

}  // namespace murmur::node
