#include "daemon/cluster/member_views.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "answers/exam/calls.h"
#include "answers/run/strategy.h"
#include "base/rng.h"
#include "base/time.h"
#include "daemon/cluster/member_roles.h"
#include "net/crypto/identity.h"
#include "node/node_core.h"
#include "node/peer_choice.h"
#include "server/admin/cluster_view.h"

namespace murmur::daemon {
namespace {

/// Shows what a node has learned about its members, at one moment.
class SkillViews {
 public:
  /// `core` must outlive it.
  SkillViews(const node::NodeCore& core, Instant now);

  /// Sets the skills and the state of the exam in a member's view.
  void rate(const moa::Source& member, http::PeerView& view) const;

 private:
  [[nodiscard]] http::SkillView view_of(const moa::Source& member, moa::Topic topic,
                                        const moa::Skill& skill) const;

  const node::NodeCore& core_;
  std::vector<moa::Source> examinees_;
  /// The places in the panel that `auto` chooses among idle members, by Source::node.
  std::map<std::pair<std::string, moa::Topic>, std::size_t> places_;
};

const char* exam_in_words(node::ExamState state) {
  if (state == node::ExamState::Off) { return "off"; }
  return state == node::ExamState::Open ? "open" : "done";
}

SkillViews::SkillViews(const node::NodeCore& core, Instant now)
    : core_(core),
      examinees_(core.examiner().examinees(now)) {
  const moa::Plan usual;
  for (const document::Script script : core.members().scripts()) {
    Rng rng(0);
    std::vector<moa::Member> members = core.members().available(now, {}, script, rng);
    for (moa::Member& member : members) {
      member.seconds -= member.wait_seconds;
      member.busy = false;
    }
    for (const moa::Wanted kind : moa::kKinds) {
      const std::vector<std::size_t> panel =
          choose_panel(members, kind, usual.fan_out, usual.strategy.effort, false);
      for (std::size_t place = 0; place < panel.size(); ++place) {
        places_[{members[panel[place]].source().node, {kind, script}}] = place;
      }
    }
  }
}

http::SkillView SkillViews::view_of(const moa::Source& member, moa::Topic topic,
                                    const moa::Skill& skill) const {
  const bool is_examined = skill.exam.answers > 0;
  http::SkillView view{.kind = std::string(moa::in_words(topic.kind)),
                       .accuracy = is_examined ? core_.reliability().accuracy_in_exam(member, topic)
                                               : skill.accuracy,
                       .checked = skill.checked,
                       .examined = skill.exam.answers,
                       .passed = skill.exam.right,
                       .judged = skill.verdicts.answers,
                       .script = std::string(to_string(topic.script))};
  if (const auto place = places_.find({member.node, topic}); place != places_.end()) {
    view.role = place->second == 0 ? "answers" : "votes";
  }
  return view;
}

void SkillViews::rate(const moa::Source& member, http::PeerView& view) const {
  const moa::Reliability& reliability = core_.reliability();
  for (const document::Script script : core_.members().scripts()) {
    const moa::Skills skills = reliability.of(member, core_.members().own_source(), script);
    auto& views = script == document::Script::Latin ? view.skills : view.other_scripts;
    for (const moa::Wanted kind : moa::kKinds) {
      const moa::Skill& skill = skills[kind];
      if (skill.checked + skill.exam.answers + skill.verdicts.answers == 0) { continue; }
      views.push_back(view_of(member, {kind, script}, skill));
    }
  }
  std::ranges::stable_sort(view.skills, std::greater(), &http::SkillView::accuracy);
  view.exam = exam_in_words(core_.examiner().state_of(member, examinees_));
  view.outvoted = reliability.claim_of(member) == moa::Claim::Refuted;
}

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
  view.model = meta.model;
  view.model_hash = meta.model_hash;
  view.parameters = meta.parameters;
  view.offered_bytes = std::uint64_t{meta.offered_mebibytes} << 20U;
  view.context_tokens = meta.context_tokens;
  view.slots = meta.slots;
  view.on_gpu = meta.has_feature(membership::kOnGpu);
  view.gpu_bytes = meta.memory.gpu.megabytes * std::uint64_t{1'000'000};
  view.gpu_bytes_per_s = meta.memory.gpu.megabytes_per_s * std::uint64_t{1'000'000};
  view.weights_hash = meta.weights_hash;
  view.own_work_only = meta.has_feature(membership::kOwnWorkOnly);
  view.prefill_tokens_per_s = meta.prefill_tokens_per_s;
  view.decode_tokens_per_s = meta.decode_tokens_per_s;
  view.peer_url = meta.peer_url;
  view.version = meta.version;
  view.is_outside = meta.is_outside;
  if (meta.protocol != membership::kProtocol) {
    view.upgrade = meta.protocol < membership::kProtocol ? "it" : "this";
  }
  view.engine_generation = meta.engine_generation;
  view.guessing = static_cast<std::uint8_t>(meta.guessing);
  view.display_name = meta.device.display_name;
  view.named = !view.display_name.empty();
  view.device_type = meta.device.type;
  view.memory_bytes = meta.device.memory_bytes;
  if (!meta.public_key.empty()) { view.fingerprint = crypto::fingerprint(meta.public_key); }
}

moa::Source source_of(const std::string& member, const membership::NodeMeta& meta) {
  return {member, node::model_key(meta.model, meta.model_hash), meta.parameters};
}

http::CallHelpView call_help_of(const node::NodeCore& core) {
  const moa::CallResult result = moa::call_result(core.members().call_marks());
  return {result.verdict.value_or(core.engine().decides_calls),
          result.verdict.has_value() ? "exam" : "family", result.cases, result.passed,
          result.passed_without};
}

http::PeerView view_of_self(const CoreLoop& loop, const SkillViews& skills,
                            const membership::Record& record, membership::Signatures& signatures) {
  http::PeerView view{.name = record.name, .is_self = true};
  if (const auto& own = record.signed_meta(signatures)) {
    describe(own->meta, view);
    describe_memory(own->meta.memory, view);
    if (!view.model.empty()) { skills.rate(loop.core().members().own_source(), view); }
    if (!view.model.empty() && !own->meta.lacks_tools) {
      view.call_help = call_help_of(loop.core());
    }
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
    view.prompts_withheld = !loop.core().sharing().trusts(name, *known->meta);
    const bool is_never_asked = view.own_work_only || view.prompts_withheld;
    if (is_never_asked && view.exam == "open") { view.exam = "off"; }
  }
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
    if (listed.model.empty()) { listed.exam = "off"; }
    listed.address = to_string(record.endpoint);
    const bool is_removed = member.gone() && removed.contains(record.name);
    listed.state = is_removed ? "removed" : in_words(member.state);
    listed.renamable = listed.is_self || listed.state == "alive";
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

void show_help(const CoreLoop& loop, http::ClusterView& view) {
  const moa::Reliability& reliability = loop.core().reliability();
  const moa::Source own = loop.core().members().own_source();
  std::vector<Helper> helpers;
  std::vector<moa::Member> rated;
  for (http::PeerView& member : view.members) {
    const bool takes_part = member.is_self || (!member.own_work_only && !member.prompts_withheld);
    if (member.state != "alive" || !takes_part) { continue; }
    // A node knows its own parameters exactly, and announces them rounded.
    const moa::Source source =
        member.is_self ? own
                       : moa::Source{member.name, node::model_key(member.model, member.model_hash),
                                     member.parameters};
    rated.push_back({.name = source.node,
                     .own = member.is_self,
                     .model = source.model,
                     .parameters = source.parameters,
                     .skills = reliability.of(source, own),
                     .model_name = member.model});
    helpers.push_back({.view = &member, .model = source.model});
  }
  moa::defer_to_larger(rated, reliability, document::Script::Latin);
  for (std::size_t i = 0; i < helpers.size(); ++i) {
    for (const moa::Wanted kind : moa::kKinds) {
      helpers[i].strength += moa::log_odds(rated[i].skills[kind].expected()) / moa::kWantedCount;
      helpers[i].exam_answers += reliability.exam_of(rated[i].source(), {kind}).answers;
    }
  }
  describe_roles(helpers);
}

namespace {

bool can_hold_layers(const http::PeerView& member) {
  return member.state == "alive" || member.state == "suspect";
}

}  // namespace

void describe_memory(const membership::MemoryFacts& facts, http::PeerView& view) {
  view.missing_bytes = facts.split.missing_bytes;
  if (facts.split.kept_layers > 0) { view.stands_on = {{view.name, facts.split.kept_layers}}; }
  const membership::LendingFacts& lent = facts.lending;
  if (!lent.lends && !lent.lease) { return; }
  view.lending =
      http::LendingView{lent.lease ? 0 : lent.offer_bytes, lent.bytes_per_s, std::nullopt};
  if (lent.lease) {
    view.lending->lease = http::ShareView{lent.lease->head, lent.lease->layers, lent.lease->bytes};
  }
}

void connect_leases(std::vector<http::PeerView>& members) {
  for (http::PeerView& lender : members) {
    if (!can_hold_layers(lender)) {
      lender.lending.reset();
      lender.stands_on.clear();
      lender.missing_bytes = 0;
    }
    if (!lender.lending || !lender.lending->lease) { continue; }
    http::ShareView& lease = *lender.lending->lease;
    const std::string prefix = std::exchange(lease.member, "");
    const auto head = std::ranges::find_if(members, [&](const http::PeerView& it) {
      return &it != &lender && can_hold_layers(it) && it.fingerprint.starts_with(prefix);
    });
    if (head == members.end()) { continue; }
    lease.member = head->name;
    if (head->stands_on.empty()) { head->stands_on.push_back({head->name}); }
    head->stands_on.push_back({lender.name, lease.layers, lease.bytes});
  }
}

}  // namespace murmur::daemon
