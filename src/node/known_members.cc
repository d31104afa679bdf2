#include "node/known_members.h"

#include <algorithm>
#include <utility>

#include "answers/tuning.h"
#include "base/hash.h"
#include "node/peer_choice.h"

namespace murmur::node {
namespace {

/// A sample of a large cluster has members that are strong enough, and each node has another one.
constexpr std::size_t kSampleMax = 32;

}  // namespace

KnownMembers::KnownMembers(const Identity& self, const EngineReady& engine, const PeerTable& peers,
                           const JobDispatcher& dispatcher,
                           const std::unique_ptr<ClusterState>& cluster,
                           moa::Reliability reliability)
    : self_(self),
      engine_(engine),
      peers_(peers),
      dispatcher_(dispatcher),
      cluster_(cluster),
      reliability_(std::move(reliability)),
      scripts_(reliability_.scripts_examined()) {
  scripts_.insert(document::Script::Latin);
}

std::vector<moa::Member> KnownMembers::available(Instant now, std::map<NodeId, std::size_t> jobs,
                                                 document::Script script, Rng& rng) const {
  std::vector<moa::Member> members;
  if (dispatcher_.takes_jobs()) {
    members.push_back(describe(now, {self_.id, own_traits(now)}, jobs[self_.id]));
  }
  if (peers_.size() <= kSampleMax) {
    for (const Candidate& peer : peers_.up(now)) {
      members.push_back(describe(now, peer, jobs[peer.id]));
    }
  } else {
    for (const NodeId peer : peers_.sample_up(now, kSampleMax, rng)) {
      members.push_back(describe(now, {peer, peers_.traits(peer)}, jobs[peer]));
    }
  }
  const moa::Source self = own_source();
  for (moa::Member& member : members) {
    member.rate(reliability_, self, script);
    member.is_stranger =
        !member.is_model_known && std::ranges::all_of(moa::kClosedKinds, [&](moa::Wanted kind) {
          return member.skills[kind].asked == 0;
        });
  }
  moa::defer_to_larger(members, reliability_, script);
  return members;
}

std::vector<moa::Member> KnownMembers::examinees(Instant now) const {
  std::vector<moa::Member> members;
  if (dispatcher_.engine_is_ready()) {
    members.push_back(describe(now, {self_.id, own_traits(now)}, 0));
  }
  std::vector<Candidate> peers = peers_.up(now);
  if (peers.size() > kSampleMax) {
    std::set<std::string> models;
    std::vector<Candidate> copies;
    for (Candidate& peer : std::exchange(peers, {})) {
      (models.insert(peer.traits.model).second ? peers : copies).push_back(std::move(peer));
    }
    peers.insert(peers.end(), copies.begin(), copies.end());
    peers.resize(kSampleMax);
  }
  for (const Candidate& peer : peers) { members.push_back(describe(now, peer, 0)); }
  // So all nodes choose the same one among those with one model.
  std::ranges::sort(members, {}, &moa::Member::name);
  return members;
}

std::optional<moa::Member> KnownMembers::for_background(Instant now, const std::string& name,
                                                        document::Script script) const {
  std::optional<moa::Member> member;
  if (name == self_.name) {
    if (dispatcher_.takes_jobs()) { member = describe(now, {self_.id, own_traits(now)}, 0); }
  } else if (const std::optional<NodeId> peer = peers_.find(name);
             peer && peers_.is_up(*peer, now)) {
    member = describe(now, {*peer, peers_.traits(*peer)}, 0);
  }
  if (member) { member->rate(reliability_, own_source(), script); }
  return member;
}

std::vector<moa::Member> KnownMembers::for_background(Instant now, moa::Topic topic) const {
  std::vector<moa::Member> members;
  const auto add = [&](const std::string& name) {
    if (auto member = for_background(now, name, topic.script)) {
      members.push_back(*std::move(member));
    }
  };
  add(self_.name);
  if (!members.empty()) {
    const queueing::JobQueue& queue = dispatcher_.queue();
    members.front().jobs = static_cast<std::uint32_t>(queue.waiting() + queue.running());
  }
  for (const NodeId peer : peers_.all()) { add(peers_.name(peer)); }
  // A peer that was named by hand tells only its model's name, which is then its key.
  for (moa::Member& member : members) {
    if (member.own || !member.is_model_known || !member.model_name.empty()) { continue; }
    member.model_name = member.model;
    if (member.model == model_key(engine_.model, "")) { member.model = own_source().model; }
  }
  moa::defer_to_larger(members, reliability_, topic.script);
  members = moa::by_strength(std::move(members), topic.kind);
  if (topic.has_tools) { std::ranges::stable_sort(members, {}, &moa::Member::lacks_tools); }
  return members;
}

std::vector<std::uint32_t> KnownMembers::chats_of(NodeId member) const {
  if (member == self_.id) { return dispatcher_.shared_chats(); }
  const PeerInfo* const info = cluster_ ? cluster_->peer_info(peers_.name(member)) : nullptr;
  return info != nullptr ? info->chats : std::vector<std::uint32_t>();
}

void KnownMembers::forget_call(NodeId peer, Instant begun_at) {
  if (cluster_) { cluster_->forget_call(peers_.name(peer), begun_at); }
}

moa::Source KnownMembers::own_source() const {
  return {"", model_key(engine_.model, engine_.model_hash), engine_.parameters};
}

moa::Source KnownMembers::source_of(Instant now, NodeId member) const {
  if (member == self_.id) { return own_source(); }
  return describe(now, {member, peers_.traits(member)}, 0).source();
}

bool KnownMembers::has_far_better_model(Instant now) const {
  if (engine_.parameters == 0) { return false; }
  const moa::Source self = own_source();
  return std::ranges::any_of(peers_.up(now), [&](const Candidate& peer) {
    const moa::Source source = source_of(now, peer.id);
    if (reliability_.claim_of(source) == moa::Claim::Open) {
      return source.parameters / 10 >= self.parameters;
    }
    const std::optional<moa::Lead> lead = reliability_.lead(source, self, {});
    return lead && lead->size >= moa::kTuning.learning.log_odds_per_tenfold;
  });
}

void KnownMembers::learn(Instant now, const moa::Run& run, const std::string& writer) {
  const moa::Topic topic{run.plan().formed ? moa::Wanted::Anything : run.asked().wanted,
                         run.asked().script};
  scripts_.insert(topic.script);
  std::vector<moa::Opinion> opinions = run.opinions();
  const auto member = writer == self_.name ? self_.id : peers_.find(writer);
  // An answer about documents depends on the search as much as on its writer.
  if (member && !run.plan().documents) {
    const moa::Source source = source_of(now, *member);
    // Opinions are first answers. The answer of a later layer may be another one than its writer's.
    const bool is_first_answer = run.record().layers() == 1;
    TraceHash question;
    question.add(run.asked().words);
    answers_.add(run.id(), question.value(), topic, source,
                 is_first_answer ? opinions : std::vector<moa::Opinion>());
    reliability_.record_answer(source, topic);
  }
  reliability_.record(topic, repeats_.apply(run.asked(), std::move(opinions)));
}

moa::Member KnownMembers::describe(Instant now, const Candidate& node, std::size_t jobs) const {
  moa::Member member{.node = node.id, .name = self_.name, .own = node.id == self_.id};
  const queueing::JobQueue& queue = dispatcher_.queue();
  Duration wait = queue.wait_estimate() + queue.overrun(now);
  member.busy = queue.is_busy();
  std::size_t slots = member.own ? queue.slots() : node.traits.slots;  // 0: not known
  if (member.own) {
    member.model_name = engine_.model;
    member.can_think = engine_.can_think;
    // A file that Murmur runs itself. Outside a cluster it has no hash.
    member.runs_own_engine = !engine_.model_hash.empty() || engine_.reads_ahead;
  } else {
    member.name = peers_.name(node.id);
    const PeerInfo* info = cluster_ ? cluster_->peer_info(member.name) : nullptr;
    if (info != nullptr && info->meta) {
      member.model_name = info->meta->model;
      slots = info->meta->slots;
      member.runs_own_engine = !info->meta->model_hash.empty();
      member.can_think = info->meta->has_feature(membership::kCanThink);
    }
    const std::optional<wire::Load> load = info != nullptr ? info->load : std::nullopt;
    wait = load ? load->wait_estimate : Duration{0};
    member.busy = load && load->free_slots == 0;
    member.jobs = load ? load->waiting + load->running : 0;
  }
  const PeerTraits& traits = node.traits;
  // A peer of which nothing is known yet is told from others by its name.
  member.model = traits.model.empty() ? model_key(member.name, "") : traits.model;
  member.is_model_known = member.own || !traits.model.empty();
  member.lacks_tools =
      member.model == own_source().model ? engine_.lacks_tools : traits.lacks_tools;
  member.parameters = traits.parameters;
  member.context_tokens = traits.context_tokens;
  const double speed =
      traits.tokens_per_s > 0 ? traits.tokens_per_s : moa::kTuning.scheduling.unknown_write_per_s;
  const double answer_seconds = static_cast<double>(moa::kTuning.texts.usual_tokens) / speed;
  const std::size_t turns = slots == 0 ? 0 : jobs / slots;  // before its next job can start
  member.busy = member.busy || turns > 0;
  member.wait_seconds = std::max(to_seconds(wait), static_cast<double>(turns) * answer_seconds);
  member.seconds = member.wait_seconds + answer_seconds;
  member.slots = static_cast<std::uint32_t>(std::max<std::size_t>(slots, 1));
  member.other_jobs = static_cast<std::uint32_t>(jobs);
  member.jobs = std::max(member.jobs, member.other_jobs);
  member.read_per_s = traits.prefill_tokens_per_s;
  member.write_per_s = traits.tokens_per_s;
  return member;
}

PeerTraits KnownMembers::own_traits(Instant now) const {
  PeerTraits own{model_key(engine_.model, engine_.model_hash), peers_.own_capacity(),
                 engine_.parameters, dispatcher_.speeds(now).decode(), engine_.context_tokens};
  own.prefill_tokens_per_s = dispatcher_.speeds(now).prefill();
  if (own.capacity.total > 0) { return own; }
  own.capacity.total =
      dispatcher_.speeds(now).decode() * static_cast<double>(dispatcher_.queue().slots());
  own.capacity.own_share = dispatcher_.queue().own_load(now);
  return own;
}

}  // namespace murmur::node
