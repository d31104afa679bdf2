#include "daemon/cluster/member_views.h"

#include <algorithm>
#include <vector>

#include "daemon/cluster/lending_views.h"
#include "daemon/cluster/skill_views.h"
#include "net/crypto/identity.h"
#include "node/peer_choice.h"

namespace murmur::daemon {
namespace {

const char* in_words(membership::NodeState state) {
  switch (state) {
    case membership::NodeState::Alive: return "alive";
    case membership::NodeState::Suspect: return "suspect";
    case membership::NodeState::Dead: return "dead";
    case membership::NodeState::Left: return "left";
  }
  return "dead";
}

void describe(const membership::NodeMeta& meta, http::PeerView& view) {
  view.is_murmur = true;
  view.model = meta.model;
  view.model_hash = meta.model_hash;
  view.parameters = meta.parameters;
  view.context_tokens = meta.context_tokens;
  view.slots = meta.slots;
  view.on_gpu = meta.has_feature(membership::kOnGpu);
  view.own_work_only = meta.has_feature(membership::kOwnWorkOnly);
  view.accepts_bulk = meta.has_feature(membership::kAcceptsBulk);
  view.prefill_tokens_per_s = meta.prefill_tokens_per_s;
  view.decode_tokens_per_s = meta.decode_tokens_per_s;
  view.peer_url = meta.peer_url;
  view.version = meta.version;
  view.display_name = meta.device.display_name;
  view.named = !view.display_name.empty();
  view.device_type = meta.device.type;
  view.memory_bytes = meta.device.memory_bytes;
  if (!meta.public_key.empty()) { view.fingerprint = crypto::fingerprint(meta.public_key); }
}

/// `member` is empty for the node itself.
moa::Source source_of(const std::string& member, const membership::NodeMeta& meta) {
  return {member, node::model_key(meta.model, meta.model_hash), meta.parameters};
}

http::PeerView view_of_self(const CoreLoop& loop, const SkillViews& skills,
                            const membership::Record& record, membership::Signatures& signatures) {
  http::PeerView view{.name = record.name, .is_self = true, .trusted = true};
  if (const auto& own = record.signed_meta(signatures)) {
    describe(own->meta, view);
    describe_memory(own->meta.memory, view);
    skills.rate(source_of("", own->meta), view);
  }
  view.load = loop.core().load(loop.now());
  return view;
}

http::PeerView view_of_peer(const CoreLoop& loop, const SkillViews& skills,
                            const std::string& name) {
  http::PeerView view{.name = name};
  const node::PeerInfo* known = loop.core().cluster()->peer_info(name);
  if (known == nullptr) { return view; }
  if (known->meta != nullptr) {
    describe(*known->meta, view);
    describe_memory(known->meta->memory, view);
    skills.rate(source_of(name, *known->meta), view);
    const bool is_never_asked =
        view.own_work_only || !loop.core().audience().includes(name, known->meta->public_key);
    if (is_never_asked && view.exam == "open") { view.exam = "off"; }
  }
  view.trusted = known->genuine;
  view.load = known->load;
  view.round_trip = known->round_trip;
  if (known->heard_at) { view.last_heard = loop.now() - *known->heard_at; }
  return view;
}

}  // namespace

void list_members(const CoreLoop& loop, membership::Signatures& signatures,
                  const std::set<std::string>& removed, http::ClusterView& view) {
  const node::ClusterState& cluster = *loop.core().cluster();
  const SkillViews skills(loop.core(), loop.now());
  for (const membership::Member& member : cluster.membership().members()) {
    const membership::Record& record = *member.record;
    http::PeerView& listed = view.members.emplace_back(
        record.name == loop.name() ? view_of_self(loop, skills, record, signatures)
                                   : view_of_peer(loop, skills, record.name));
    if (listed.is_murmur && listed.model.empty()) { listed.exam = "off"; }
    listed.address = to_string(record.endpoint);
    const bool is_removed = member.gone() && removed.contains(record.name);
    listed.state = is_removed ? "removed" : in_words(member.state);
    // Every version that can be renamed tells its memory.
    const bool takes_names = listed.trusted && listed.memory_bytes > 0;
    listed.renamable = listed.is_self || (takes_names && listed.state == "alive");
  }
  std::ranges::sort(view.members, {}, &http::PeerView::name);
  connect_leases(view.members);
  for (const auto& [name, record] : cluster.away()) {
    const bool is_listed = std::ranges::count(view.members, name, &http::PeerView::name) > 0;
    if (is_listed || removed.contains(name)) { continue; }
    view.away.push_back({.name = name});
    if (const auto& last = record->signed_meta(signatures)) {
      describe(last->meta, view.away.back());
    }
  }
}

}  // namespace murmur::daemon
