#include "cluster/membership/membership.h"

#include <algorithm>
#include <utility>

#include "base/overloaded.h"
#include "base/result.h"
#include "cluster/membership/node_meta.h"
#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {

namespace {

using What = MemberChanged::What;

Signatures& signatures_of(const Setup& setup) {
  MURMUR_ASSERT(setup.signatures != nullptr);
  return *setup.signatures;
}

Claim claim_of(const gossip::Alive& alive) {
  return {alive.node, alive.endpoint, alive.meta, alive.versions};
}

}  // namespace

bool Membership::speaks_our_protocol(const gossip::Versions& theirs) {
  const gossip::Versions ours;
  const auto within = [](std::uint8_t spoken, std::uint8_t min, std::uint8_t max) {
    return min <= spoken && spoken <= max;
  };
  return within(theirs.protocol, ours.protocol_min, ours.protocol_max) &&
         within(ours.protocol, theirs.protocol_min, theirs.protocol_max) &&
         within(theirs.delegate, ours.delegate_min, ours.delegate_max) &&
         within(ours.delegate, theirs.delegate_min, theirs.delegate_max);
}

Membership::Membership(Setup setup, RecordPool& pool, std::span<const gossip::Alive> known)
    : view_(setup.config, std::move(setup.name), pool, setup.seed, signatures_of(setup)),
      dissemination_(view_),
      presence_(view_, dissemination_, std::move(setup.meta)),
      guard_(view_, dissemination_, std::move(setup.names)),
      detector_(view_, dissemination_, suspicions_, streams_) {
  MURMUR_ASSERT(setup.incarnation > 0);
  MemberTable& table = view_.table;
  table.reserve(known.size() + 1);
  const RecordPtr record = pool.get({view_.name, setup.endpoint, {}, {}});
  Member& own = table.add(record, Instant(), view_.rng);
  own.incarnation = setup.incarnation;
  table.set_state(own, NodeState::Alive, Instant());
  presence_.start();
  for (const gossip::Alive& other : known) {
    if (view_.is_self(other.node)) { continue; }
    Member& member = table.add(pool.get(claim_of(other)), Instant(), view_.rng);
    member.incarnation = other.incarnation;
    table.set_state(member, NodeState::Alive, Instant());
    guard_.accept(*member.record, true);
  }
  // These start at random times: otherwise all nodes of a cluster that starts at once would do
  // everything at the same time.
  detector_.start();
  sync_at_ = Instant(view_.part_of(view_.config.push_pull_interval));
  reconnect_at_ = Instant(view_.part_of(view_.config.reconnect_interval));
}

void Membership::step(Instant now, const Input& input, Effects& out) {
  MURMUR_ASSERT(now >= last_step_);
  last_step_ = now;
  std::visit([&](const auto& fact) { on(now, fact, out); }, input);
  dissemination_.schedule(now);
}

void Membership::on(Instant now, const DatagramHeard& input, Effects& out) {
  // Honest senders pack only one of each. If this node answered more, it would amplify a flood.
  bool pinged = false;
  bool asked_to_ping = false;
  for (const gossip::Message& message : input.messages) {
    std::visit(Overloaded{
                   [&](const gossip::Ping& it) {
                     if (std::exchange(pinged, true)) { return; }
                     detector_.handle_ping(input.from, it, out);
                   },
                   [&](const gossip::IndirectPing& it) {
                     if (std::exchange(asked_to_ping, true)) { return; }
                     detector_.handle_indirect_ping(now, input.from, it, out);
                   },
                   [&](const gossip::Ack& it) { detector_.handle_ack(now, it, out); },
                   [&](const gossip::Nack& it) { detector_.handle_nack(it); },
                   [&](const gossip::Alive& it) { handle_alive(now, it, out); },
                   [&](const gossip::Suspect& it) {
                     if (pinged && view_.is_self(it.node)) { presence_.reassure(it, out); }
                     hear_suspect(now, it, out);
                   },
                   [&](const gossip::Dead& it) { hear_dead(now, it, out); },
                   [&](const gossip::User& it) { handle_user(now, it.bytes, out); },
               },
               message);
  }
}

void Membership::on(Instant now, const VisitHeard& input, Effects& out) {
  if (const auto* theirs = std::get_if<gossip::PushPull>(&input.message)) {
    out.actions.push_back(ReplyToVisit{input.visit, own_view(false)});
    take_view(now, *theirs, nullptr, out);
  } else if (const auto* ping = std::get_if<gossip::Ping>(&input.message)) {
    if (!ping->node.empty() && !view_.is_self(ping->node)) { return; }
    out.actions.push_back(ReplyToVisit{input.visit, encoded_for_stream(detector_.ack_to(*ping))});
  } else if (const auto* user = std::get_if<gossip::User>(&input.message)) {
    handle_user(now, user->bytes, out);
  }
}

void Membership::on(Instant now, const CallAnswered& input, Effects& out) {
  if (detector_.handle_answer(input.call, input.message)) { return; }
  const auto found = exchanges_.find(input.call);
  if (found == exchanges_.end()) { return; }
  const Exchange exchange = found->second;
  exchanges_.erase(found);
  if (const auto* theirs = std::get_if<gossip::PushPull>(&input.message)) {
    take_view(now, *theirs, &exchange, out);
  } else if (exchange.joins && !std::holds_alternative<gossip::Ack>(input.message)) {
    const auto* error = std::get_if<gossip::StreamError>(&input.message);
    const std::string_view text = error == nullptr ? "its answer contains no view" : error->text;
    out.notices.push_back(JoinFailed{exchange.with, std::string(text.substr(0, kReasonBytesMax))});
  }
}

void Membership::on(Instant now, const CallFailed& input, Effects& out) {
  if (detector_.handle_failure(now, input.call, input.refused)) { return; }
  const auto found = exchanges_.find(input.call);
  if (found == exchanges_.end()) { return; }
  if (found->second.joins) { out.notices.push_back(JoinFailed{found->second.with, input.reason}); }
  exchanges_.erase(found);
}

void Membership::on(Instant, const JoinWanted& input, Effects& out) {
  if (view_.leaving) { return; }
  for (const gossip::Endpoint& node : input.nodes) {
    if (node != view_.self().record->endpoint) { exchange(node, true, out); }
  }
}

void Membership::on(Instant, const MetaChanged& input, Effects&) { presence_.describe(input.meta); }

void Membership::on(Instant, const LoadChanged& input, Effects&) {
  detector_.set_load(input.payload);
}

void Membership::on(Instant now, const AddressChanged& input, Effects& out) {
  if (!presence_.move(now, input.endpoint)) { return; }
  // Streams and probes end with the old address, without blame for the other members.
  detector_.abort(now, out);
  drop_exchanges("this node's address changed", out);
}

void Membership::on(Instant now, const LeaveWanted& input, Effects&) {
  presence_.leave(now, input.gives_up_name ? guard_.resignation() : "");
}

void Membership::on(Instant now, const MemberRemoved& input, Effects& out) {
  guard_.free(input.name);
  const Member* member = find_other(input.name);
  if (member == nullptr) { return; }
  // Only a member itself can say that it leaves, so this speaks for it.
  handle_dead(now, {member->incarnation, input.name, input.name}, out);
}

void Membership::on(Instant now, const AddressLeft& input, Effects& out) {
  const Member* member = find_other(input.name);
  if (member == nullptr) { return; }
  handle_suspect(now, {member->incarnation, input.name, view_.name}, out);
}

void Membership::on(Instant now, const DeviceAdmitted& input, Effects&) {
  guard_.expect(now, input);
}

void Membership::on(Instant now, const DeadlineReached&, Effects& out) {
  while (const auto suspect = suspicions_.due(now)) {
    const Member* member = view_.table.find(*suspect);
    MURMUR_ASSERT(member != nullptr);
    handle_dead(now, {member->incarnation, *suspect, view_.name}, out);
  }
  detector_.expire_relays(now, out);
  if (const auto unanswered = detector_.end_if_due(now, out)) {
    handle_suspect(now, {unanswered->incarnation, unanswered->target, view_.name}, out);
  }
  detector_.begin_if_due(now, out);
  dissemination_.gossip_if_due(now, out);
  if (sync_at_ <= now && !view_.leaving) { sync(now, out); }
  if (reconnect_at_ <= now && !view_.leaving) { reconnect(now, out); }
  presence_.advance(now, out);
}

Instant Membership::next_deadline() const {
  const Instant next = std::min({dissemination_.deadline(), presence_.deadline(),
                                 detector_.deadline(), suspicions_.deadline()});
  return view_.leaving ? next : std::min({next, sync_at_, reconnect_at_});
}

const Member* Membership::find_other(std::string_view name) const {
  return view_.is_self(name) ? nullptr : view_.table.find(name);
}

void Membership::hear_suspect(Instant now, gossip::Suspect claim, Effects& out) {
  const Member* member = find_other(claim.node);
  // Only its own signature raises its incarnation, so it can always outbid its entry.
  if (member != nullptr && claim.incarnation > member->incarnation) {
    if (member->state != NodeState::Alive) { return; }
    claim.incarnation = member->incarnation;
  }
  handle_suspect(now, claim, out);
}

void Membership::hear_dead(Instant now, const gossip::Dead& claim, Effects& out) {
  const Member* member = find_other(claim.node);
  if (member == nullptr) { return handle_dead(now, claim, out); }
  if (claim.from != claim.node) {
    return hear_suspect(now, {claim.incarnation, claim.node, claim.from}, out);
  }
  const bool is_news = claim.incarnation >= member->incarnation && member->state != NodeState::Left;
  if (is_news && guard_.is_signed(*member, claim)) { handle_dead(now, claim, out); }
}

void Membership::handle_alive(Instant now, const gossip::Alive& claim, Effects& out) {
  if (view_.is_self(claim.node)) { return handle_alive_of_self(now, claim, out); }
  if (!speaks_our_protocol(claim.versions) || claim.endpoint.port() == 0) { return; }
  // Real incarnations begin at 1, so that a new entry can begin with 0.
  if (claim.incarnation == 0 || claim.incarnation > kIncarnationMax) { return; }
  MemberTable& table = view_.table;
  Member* member = table.find(claim.node);
  if (member != nullptr && guard_.is_old_news(*member, claim)) { return; }
  const RecordPtr record = view_.pool.get(claim_of(claim));
  using Verdict = NameGuard::Verdict;
  const Verdict verdict = guard_.judge(now, claim, record, out);
  if (verdict == Verdict::Refuse) { return; }
  if (member == nullptr) {
    if (table.size() >= view_.config.members_max) { view_.forget_gone(now, Duration(0), out); }
    if (table.size() >= view_.config.members_max) { return; }
    return accept_alive(now, table.add(record, now, view_.rng), claim, record, out);
  }
  if (verdict == Verdict::Doubt) {
    return handle_suspect(now, {member->incarnation, claim.node, view_.name}, out);
  }
  if (member->record->endpoint != claim.endpoint && !member->gone()) {
    // If the node is still there, its disk was copied, and it has to learn that.
    Dissemination::send_bare(member->record->endpoint, claim, out);
  }
  accept_alive(now, *member, claim, record, out);
}

void Membership::accept_alive(Instant now, Member& member, const gossip::Alive& claim,
                              const RecordPtr& record, Effects& out) {
  const NodeState before = member.state;
  const bool was_present = !member.gone();
  const RecordPtr record_before = member.record;
  suspicions_.drop(claim.node);
  view_.table.set_record(member, record);
  member.incarnation = claim.incarnation;
  view_.table.set_state(member, NodeState::Alive, now);
  guard_.accept(*record, !was_present);
  lost_.forget(claim.node);
  dissemination_.rumours().add(claim.node, encoded(gossip::Message(claim)));
  if (!was_present) {
    out.notices.push_back(MemberChanged{What::Joined, record});
  } else if (before == NodeState::Suspect) {
    out.notices.push_back(MemberChanged{What::Recovered, record});
  }
  if (was_present && record != record_before) {
    out.notices.push_back(MemberChanged{What::Updated, record});
  }
}

void Membership::handle_alive_of_self(Instant now, const gossip::Alive& claim, Effects& out) {
  if (view_.leaving || claim.incarnation > kIncarnationMax) { return; }
  presence_.recall(claim);
  const Member& self = view_.self();
  const Record& own = *self.record;
  if (claim.endpoint != own.endpoint) { return presence_.handle_namesake(now, claim, out); }
  if (claim.incarnation < self.incarnation) { return; }
  const bool same = claim.meta == own.meta && claim.versions == own.versions;
  if (claim.incarnation == self.incarnation && same) { return; }
  refute(now, claim.incarnation, out);
}

void Membership::refute(Instant now, std::uint32_t accused, Effects& out) {
  detector_.awareness().adjust(1);
  presence_.refute(now, accused, out);
}

void Membership::handle_suspect(Instant now, const gossip::Suspect& claim, Effects& out) {
  Member* member = view_.table.find(claim.node);
  if (member == nullptr || claim.incarnation < member->incarnation) { return; }
  if (claim.incarnation > kIncarnationMax) { return; }
  RumourQueue& rumours = dissemination_.rumours();
  if (suspicions_.contains(claim.node)) {
    const bool is_news = suspicions_.accuse(claim.node, claim.from);
    if (is_news) { rumours.add(claim.node, encoded(gossip::Message(claim))); }
    return;
  }
  if (member->gone()) { return; }
  if (view_.is_self(claim.node)) {
    if (!view_.leaving) { refute(now, claim.incarnation, out); }
    return;
  }
  rumours.add(claim.node, encoded(gossip::Message(claim)));
  view_.table.set_state(*member, NodeState::Suspect, now);
  const std::size_t members = view_.table.size();
  const SuspicionTimes times{.min = suspicion_min(view_.config, members),
                             .max = suspicion_max(view_.config, members),
                             .wanted = confirmations_wanted(view_.config, members)};
  suspicions_.add(claim.node, Suspicion(claim.from, times, now));
  out.notices.push_back(MemberChanged{What::Suspected, member->record});
}

void Membership::handle_dead(Instant now, const gossip::Dead& claim, Effects& out) {
  Member* member = view_.table.find(claim.node);
  if (member == nullptr || claim.incarnation < member->incarnation) { return; }
  if (claim.incarnation > kIncarnationMax) { return; }
  const bool on_purpose = claim.node == claim.from;
  // A dead member may still announce that it leaves, and then rejoin from a new address.
  const bool only_failed = member->state == NodeState::Dead;
  if (member->gone() && !(only_failed && on_purpose)) { return; }
  if (view_.is_self(claim.node) && !view_.leaving) { return refute(now, claim.incarnation, out); }
  suspicions_.drop(claim.node);
  dissemination_.rumours().add(claim.node, encoded(gossip::Message(claim)));
  member->incarnation = claim.incarnation;
  view_.table.set_state(*member, on_purpose ? NodeState::Left : NodeState::Dead, now);
  if (on_purpose) {
    lost_.forget(claim.node);
  } else {
    lost_.add(now, *member->record);
  }
  out.notices.push_back(MemberChanged{on_purpose ? What::Left : What::Failed, member->record});
}

void Membership::handle_user(Instant now, std::string_view bytes, Effects& out) {
  const std::optional<Note> note = decode_note(bytes);
  if (!note) { return; }
  std::visit(Overloaded{
                 [&](const Handover& it) { guard_.hear(it, out); },
                 [&](const Refusal& it) { presence_.handle_refusal(now, it, out); },
             },
             *note);
}

void Membership::check_invariants() const {
  MURMUR_ASSERT(suspicions_.size() == suspicions_.deadlines().size());
  std::size_t suspects = 0;
  std::size_t present = 0;
  for (const Member& member : view_.table.members()) {
    const std::string& name = member.record->name;
    MURMUR_ASSERT(view_.table.find(name) == &member);
    MURMUR_ASSERT(suspicions_.contains(name) == (member.state == NodeState::Suspect));
    const NameBook::Holder* holder = member.gone() ? nullptr : names().find(name);
    MURMUR_ASSERT(holder == nullptr ||
                  holder->key == view_.genuine(*member.record)->meta.public_key);
    suspects += member.state == NodeState::Suspect ? 1 : 0;
    present += member.gone() ? 0 : 1;
  }
  MURMUR_ASSERT(suspects == suspicions_.size());
  MURMUR_ASSERT(present == view_.table.present());
  MURMUR_ASSERT(view_.self().state == (view_.leaving ? NodeState::Left : NodeState::Alive));
}

}  // namespace murmur::membership
