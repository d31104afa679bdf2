#include <utility>

#include "base/result.h"
#include "base/say.h"
#include "node/demands.h"
#include "node/node_core.h"
#include "node/peer_choice.h"

// NodeCore: inputs from the cluster, and the peers that it may ask because of them.

namespace murmur::node {
namespace {

PeerTraits traits_of(const membership::NodeMeta& meta) {
  return {model_key(meta.model, meta.model_hash),
          {.total = static_cast<double>(meta.decode_tokens_per_s) * meta.slots,
           .own_share = meta.own_percent / 100.0},
          meta.parameters,
          static_cast<double>(meta.decode_tokens_per_s),
          meta.context_tokens,
          /*is_member=*/true,
          meta.slots,
          static_cast<double>(meta.prefill_tokens_per_s),
          meta.has_feature(membership::kCanThink),
          meta.has_feature(membership::kSees),
          meta.lacks_tools};
}

}  // namespace

void NodeCore::on(Instant now, const ClusterEntered& input, Effects& /*out*/) {
  MURMUR_ASSERT(!cluster_);
  MURMUR_ASSERT(records_ != nullptr);
  const auto slots = static_cast<std::uint32_t>(dispatcher_.queue().slots());
  cluster_ = std::make_unique<ClusterState>(now, input, rng_.next(), slots, own_work_only_,
                                            *records_, *signatures_);
  sharing_.learn(input.audience_keys);
  sharing_.learn(input.names);
}

void NodeCore::on(Instant now, const ClusterMoved& input, Effects& out) {
  MURMUR_ASSERT(cluster_ != nullptr);
  cluster_->move(now, input, out);
}

void NodeCore::on(Instant now, const DeviceRenamed& input, Effects& out) {
  MURMUR_ASSERT(cluster_ != nullptr);
  cluster_->rename(now, input.display_name, out);
}

void NodeCore::on(Instant /*now*/, const LendingChanged& input, Effects& /*out*/) {
  memory_.lending = input.lending;
}

void NodeCore::on(Instant /*now*/, const SplitChanged& input, Effects& /*out*/) {
  memory_.split = input.split;
  memory_.gpu = input.gpu;
}

void NodeCore::on(Instant now, const GossipHeard& input, Effects& out) {
  MURMUR_ASSERT(cluster_ != nullptr);
  const membership::NameBook& names = cluster_->membership().names();
  const std::uint64_t changes_before = names.changes();
  const std::vector<PeerChange> changes = cluster_->hear(now, input.fact, out);
  if (names.changes() != changes_before) { sharing_.learn(names); }
  handle(now, changes, out);
  if (const auto* const removed = std::get_if<membership::MemberRemoved>(&input.fact)) {
    runs_.forget_member(removed->name);
  }
}

const membership::NodeMeta& NodeCore::meta_of(const membership::Record& record) const {
  return record.signed_meta(*signatures_)->meta;
}

void NodeCore::handle(Instant now, const std::vector<PeerChange>& changes, Effects& out) {
  for (const PeerChange& change : changes) {
    std::visit([&](const auto& news) { handle(now, news, out); }, change);
  }
}

void NodeCore::handle(Instant now, const PeerCame& change, Effects& out) {
  const membership::Record& record = *change.record;
  const membership::NodeMeta& meta = meta_of(record);
  if (meta.has_feature(membership::kOwnWorkOnly) || !sharing_.trusts(record.name, meta)) {
    handle(now, PeerWent{record.name, say("peer_takes_no_proposals")}, out);
    return runs_.forget_member(record.name);  // it is not away, so no answer should miss it
  }
  const auto known = peers_.find(record.name);
  if (known) {
    const auto found = found_.find(*known);
    if (found == found_.end()) { return; }  // named by hand: the user's settings stay
    const membership::NodeMeta& before = meta_of(*found->second);
    if (before.peer_url == meta.peer_url && before.public_key == meta.public_key) {
      found->second = change.record;
      return peers_.set_traits(*known, traits_of(meta));
    }
    part_with(now, *known, say("peer_moved"), out);
  }
  const NodeId peer = peers_.add(record.name, traits_of(meta));
  found_.emplace(peer, change.record);
  out.actions.push_back(AttachPeer{peer, record.name, meta.peer_url, meta.public_key});
}

void NodeCore::handle(Instant /*now*/, const PeerDoubted& change, Effects& /*out*/) {
  const auto peer = peers_.find(change.name);
  if (peer && found_.contains(*peer)) { peers_.set_doubtful(*peer, change.doubtful); }
}

void NodeCore::handle(Instant now, const PeerWent& change, Effects& out) {
  const auto peer = peers_.find(change.name);
  if (peer && found_.contains(*peer)) { part_with(now, *peer, change.reason, out); }
}

/// Removes a peer. Calls to it end at once, not at the layer's deadline.
void NodeCore::part_with(Instant now, NodeId peer, const Sentence& reason, Effects& out) {
  runs_.part_with(now, peer, reason, out);
  examiner_.forget(peer, out);
  out.actions.push_back(DetachPeer{peer});
  found_.erase(peer);
  peers_.remove(peer);
}

void NodeCore::on(Instant now, const PeerLoad& input, Effects& /*out*/) {
  const auto peer = runs_.peer_of(input.call);
  if (peer) { peers_.heard(*peer, input.load); }
  if (peer && cluster_) { cluster_->hear_load(now, peers_.name(*peer), input.load); }
}

wire::Load NodeCore::load(Instant now) const {
  const queueing::JobQueue& queue = dispatcher_.queue();
  wire::Load load;
  load.waiting = static_cast<std::uint32_t>(queue.waiting());
  load.running = static_cast<std::uint32_t>(queue.running() + jobs_beside_);
  const bool takes_jobs = dispatcher_.engine_is_ready() && !draining_ && jobs_beside_ == 0;
  load.free_slots = takes_jobs ? static_cast<std::uint32_t>(queue.slots() - queue.running()) : 0;
  load.wait_estimate = queue.wait_estimate() + queue.overrun(now);
  load.offered_load = queue.measured_load(now);
  return load;
}

SelfReport NodeCore::self_report(Instant now) const {
  if (dispatcher_.engine_is_gone()) { return {.load = load(now), .memory = memory_}; }
  return {.engine = engine_,
          .prefill_tokens_per_s = dispatcher_.speeds(now).prefill(),
          .decode_tokens_per_s = dispatcher_.speeds(now).decode(),
          .own_share = dispatcher_.queue().own_load(now),
          .load = load(now),
          .memory = memory_,
          .chats = sharing().names() ? std::vector<std::uint32_t>() : dispatcher_.shared_chats()};
}

namespace {

// NodeCore: inputs from clients and from peers that ask.

const Failure kDraining{FailureKind::Draining, say("node_stopping")};

}  // namespace

void NodeCore::fail(RequestId request, Failure failure, Effects& out) {
  requests_.erase(request);
  out.actions.push_back(ReplyEnd{request, std::move(failure)});
}

bool NodeCore::is_refused(RequestId request, const prompt::Custody& text, Effects& out) {
  const std::optional<Failure> refusal = refusal_at(engine_.place, engine_.model, text);
  if (refusal) { fail(request, *refusal, out); }
  return refusal.has_value();
}

void NodeCore::on(Instant now, const PromptSubmitted& input, Effects& out) {
  const prompt::ConversationPtr& conversation = input.chat.prompt.conversation;
  MURMUR_ASSERT(conversation && !conversation->empty());
  if (draining_) { return fail(input.request, kDraining, out); }
  if (is_refused(input.request, input.plan.custody, out)) { return; }
  runs_.start(now, input, out);
}

void NodeCore::on(Instant now, const PlainSubmitted& input, Effects& out) {
  if (draining_) { return fail(input.request, kDraining, out); }
  if (is_refused(input.request, input.generation.custody, out)) { return; }
  const AnswerOfRequest answer{input.request};
  const auto job_class =
      input.generation.is_for_member ? queueing::JobClass::Aggregate : queueing::JobClass::Local;
  auto job =
      input.generation.is_background
          ? dispatcher_.offer_background(now, answer, job_class, input.generation)
          : dispatcher_.offer(now, answer, job_class, input.generation, demand_of(input), out);
  await(input.request, std::move(job), out);
}

void NodeCore::on(Instant now, const ProposalAsked& input, Effects& out) {
  if (own_work_only_) {
    return fail(input.request, {FailureKind::EngineUnavailable, say("own_work_only")}, out);
  }
  if (draining_) { return fail(input.request, kDraining, out); }
  const wire::Propose& propose = input.propose;
  if (propose.is_spare && !(takes_exams_ && may_examine_own_model(parts()))) {
    const char* const why =
        takes_exams_ ? "its outside server needs --exam" : "it runs with --no-exam";
    return fail(input.request, {FailureKind::EngineUnavailable, why}, out);
  }
  if (is_refused(input.request, propose.custody, out)) { return; }
  prompt::ChatGeneration chat{propose.prompt, propose.sampling, propose.form};
  chat.custody = propose.custody;
  if (propose.is_spare) {
    if (const ExamAnswers::Kept* const kept = exam_answers_.find(chat)) {
      out.actions.emplace_back(ReplyPiece{input.request, {.text = kept->text}});
      out.actions.emplace_back(ReplyEnd{input.request, kept->end});
      return;
    }
    auto started =
        runs_.size() > 0 || on_battery_
            ? no_spare_time()
            : exam_answers_.start(now, AnswerOfRequest{input.request}, std::move(chat), out);
    return await(input.request, std::move(started), out);
  }
  const auto job_class = propose.is_answer   ? queueing::JobClass::Aggregate
                         : propose.layer > 1 ? queueing::JobClass::Refine
                                             : queueing::JobClass::Propose;
  const AnswerOfRequest answer{input.request, propose.is_answer || propose.live};
  if (propose.is_background) {
    auto taken = dispatcher_.offer_background(now, answer, job_class, std::move(chat));
    return await(input.request, std::move(taken), out);
  }
  const Duration wait = dispatcher_.queue().wait_estimate(propose.client);
  if (wait >= propose.time_left) {
    // Work that would end after its asker gave up would only delay others.
    return fail(input.request, {FailureKind::QueueFull, say("queue_too_long"), wait}, out);
  }
  auto job = dispatcher_.offer(now, answer, job_class, std::move(chat), demand_of(propose), out);
  await(input.request, std::move(job), out);
}

void NodeCore::await(RequestId request, std::variant<JobId, Failure> job, Effects& out) {
  if (auto* failure = std::get_if<Failure>(&job)) {
    return fail(request, std::move(*failure), out);
  }
  requests_.emplace(request, std::get<JobId>(job));
}

void NodeCore::on(Instant /*now*/, const VerdictGiven& input, Effects& out) {
  if (!members_.learn_verdict(input.run, input.is_right)) {
    return fail(input.request, {FailureKind::BadRequest, "this node does not remember that answer"},
                out);
  }
  out.actions.emplace_back(ReplyEnd{input.request, prompt::GenerationEnd{}});
}

void NodeCore::on(Instant now, const RequestAbandoned& input, Effects& out) {
  if (runs_.abandon(now, input.request, out)) { return; }
  const auto found = requests_.find(input.request);
  if (found == requests_.end()) { return; }
  const JobId job = found->second;
  requests_.erase(found);
  dispatcher_.cancel(job, out);
}

}  // namespace murmur::node
