#include "node/run_cluster.h"

#include <algorithm>

#include "answers/prompt/chat_keys.h"
#include "answers/trace/reading_report.h"
#include "node/peer_choice.h"

namespace murmur::node {

namespace {

std::uint64_t memory_key(NodeId member, const prompt::ChatKey& chat) {
  return (std::uint64_t{chat.hash} << 32U) + member.value;
}

}  // namespace

void note_reader(const NodeParts& node, NodeId member, const moa::Task& task,
                 const prompt::Custody& custody) {
  if (task.prompt.proposals || task.purpose == moa::Purpose::Read) { return; }
  const std::vector<prompt::ChatKey> keys = prompt::chat_keys(*task.prompt.conversation, custody);
  if (!keys.empty()) { node.memory.read(memory_key(member, keys.back()), member); }
}

moa::Cluster::Cached RunCluster::cached_on(const moa::Member& member) {
  Cached cached;
  const std::vector<std::uint32_t> announced = node_.members.chats_of(member.node);
  const prompt::Custody& custody = asker_.run.plan().custody;
  const bool may_move = !node_.sharing.names() && !asker_.run.plan().background &&
                        may_get(custody, {prompt::Recipient::Role::Helper, member.name});
  for (const prompt::ChatKey& it : prompt::chat_keys(asker_.run.conversation(), custody)) {
    const bool is_announced = std::ranges::count(announced, it.hash) > 0;
    if (is_announced || node_.memory.last_read(memory_key(member.node, it))) {
      cached = {it.tokens, is_announced && may_move};
    }
  }
  return cached;
}

moa::Member RunCluster::own() {
  return {.node = node_.self.id,
          .name = node_.self.name,
          .own = true,
          .busy = node_.dispatcher.queue().is_busy(),
          .model_name = node_.engine.model,
          .runs_own_engine = !node_.engine.model_hash.empty() || node_.engine.reads_ahead};
}

moa::OwnModel RunCluster::own_model() {
  const JobDispatcher& dispatcher = node_.dispatcher;
  const bool needs_another = asker_.run.plan().needs_sight || asker_.run.plan().needs_thinker ||
                             (asker_.form && asker_.form->offers_tools && node_.engine.lacks_tools);
  return {.selection_mode = node_.engine.selection_mode,
          .aggregates = asker_.aggregates && !dispatcher.engine_is_gone() && !needs_another,
          .is_needed = prompt::generations_in(asker_.form) > 1,
          .can_read_ahead =
              node_.engine.reads_ahead && dispatcher.engine_is_ready() && dispatcher.idle(),
          .reranker = node_.reranker,
          .is_gone = dispatcher.engine_is_gone()};
}

std::vector<moa::Member> RunCluster::members() {
  // In a large cluster, a run whose tasks stay with one model must see the same members each time.
  Rng steady(asker_.run.id().value);
  Rng& rng = asker_.run.plan().strategy.chooses_members ? node_.rng : steady;
  std::vector<moa::Member> members =
      asker_.run.plan().background
          ? background_members()
          : node_.members.available(now_, other_jobs_(), asker_.run.asked().script, rng);
  const auto& documents = asker_.run.plan().documents;
  const bool needs_own_model =
      own_model().is_needed || (documents && asker_.run.plan().layers == 0);
  std::erase_if(members, [&](const moa::Member& it) {
    const bool sees = it.own ? node_.engine.sees : node_.peers.traits(it.node).sees;
    if (asker_.run.plan().needs_sight && !sees) { return true; }
    return !it.own && needs_own_model;
  });
  // If no member takes tools, the one that is asked answers without them.
  const auto lacks_tools = [](const moa::Member& it) { return it.lacks_tools; };
  if (asker_.form && asker_.form->offers_tools && !std::ranges::all_of(members, lacks_tools)) {
    std::erase_if(members, lacks_tools);
  }
  if (asker_.run.plan().needs_thinker && std::ranges::any_of(members, &moa::Member::can_think)) {
    std::erase_if(members, [](const moa::Member& it) { return !it.can_think; });
  }
  // A peer that was named by hand tells only its model's name. Strategies that learn keep it apart,
  // because what they have stored about it has that key.
  if (!asker_.run.plan().strategy.chooses_members && !node_.engine.model.empty()) {
    const std::string by_name = model_key(node_.engine.model, "");
    for (moa::Member& member : members) {
      if (member.model != by_name) { continue; }
      member.model = model_key(node_.engine.model, node_.engine.model_hash);
    }
  }
  return members;
}

std::vector<moa::Member> RunCluster::background_members() const {
  // A batch chooses its members without regard to pictures.
  if (asker_.run.plan().needs_sight) { return node_.members.for_background(now_, moa::Topic{}); }
  std::vector<moa::Member> members;
  for (const std::string& name : asker_.run.plan().background->members) {
    if (auto member = node_.members.for_background(now_, name, asker_.run.asked().script)) {
      members.push_back(*std::move(member));
    }
  }
  return members;
}

std::vector<NodeId> RunCluster::draw_peers(Rng& rng) const {
  const PeerTable& peers = node_.peers;
  const moa::Plan& plan = asker_.run.plan();
  if (plan.choice == moa::PeerChoice::Uniform && !plan.background) {
    return peers.sample_up(now_, plan.fan_out, rng);
  }
  std::vector<Candidate> able = peers.up(now_);
  if (plan.background) {
    std::erase_if(able, [&](const Candidate& peer) {
      return std::ranges::count(plan.background->members, peers.name(peer.id)) == 0;
    });
  }
  return choose_peers(plan.choice, able, node_.members.own_traits(now_), plan.fan_out, rng);
}

std::vector<moa::Member> RunCluster::draw(std::optional<std::uint64_t> seed) {
  std::optional<Rng> seeded;
  if (seed) { seeded.emplace(*seed); }
  const std::vector<NodeId> peers = draw_peers(seeded ? *seeded : node_.rng);
  const std::size_t own_seats = peers.empty() || !node_.dispatcher.engine_is_gone() ? 1 : 0;
  std::vector<moa::Member> seats(peers.size() + own_seats);
  for (std::size_t i = 0; i < seats.size(); ++i) {
    moa::Member& seat = seats[i];
    seat.own = i < own_seats;
    seat.node = seat.own ? node_.self.id : peers[i - own_seats];
    seat.name = seat.own ? node_.self.name : node_.peers.name(seat.node);
  }
  return seats;
}

}  // namespace murmur::node
