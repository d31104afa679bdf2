// Membership: the exchange of whole views.
#include <algorithm>
#include <utility>

#include "cluster/membership/membership.h"
#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {

using gossip::NodeEntry;

void Membership::exchange(const gossip::Endpoint& with, bool joins, Effects& out) {
  const StreamId stream = streams_.next();
  exchanges_.emplace(stream, Exchange{with, joins});
  out.actions.push_back(Call{stream, with, own_view(joins), view_.config.stream_timeout});
}

void Membership::drop_exchanges(std::string_view why, Effects& out) {
  for (const auto& [stream, exchange] : std::exchange(exchanges_, {})) {
    out.actions.push_back(DropCall{stream});
    if (exchange.joins) { out.notices.push_back(JoinFailed{exchange.with, std::string(why)}); }
  }
}

std::string Membership::own_view(bool joins) const {
  gossip::PushPull view{.join = joins};
  for (const Member& member : view_.table.members()) {
    const Record& record = *member.record;
    // During a departure, this node is neither alive nor gone, so the view leaves it out.
    if (presence_.departs() && view_.is_self(record.name)) { continue; }
    view.nodes.push_back(NodeEntry{record.name, record.endpoint, record.meta, member.incarnation,
                                   member.state, record.versions});
  }
  const std::string handovers = encode_handovers(names().handovers());
  view.user_state = handovers;
  return encoded_for_stream(std::move(view));
}

void Membership::take_view(Instant now, const gossip::PushPull& theirs, const Exchange* exchange,
                           Effects& out) {
  for (const Handover& handover : decode_handovers(theirs.user_state, NameBook::kHandoversMax)) {
    guard_.hear(handover, out);
  }
  for (const NodeEntry& entry : theirs.nodes) { merge(now, entry, out); }
  if (exchange == nullptr || !exchange->joins) { return; }
  const bool understood =
      std::any_of(theirs.nodes.begin(), theirs.nodes.end(), [this](const NodeEntry& entry) {
        return !view_.is_self(entry.name) && speaks_our_protocol(entry.versions);
      });
  if (understood) {
    out.notices.push_back(Joined{exchange->with});
  } else {
    out.notices.push_back(JoinFailed{exchange->with, "it speaks another protocol"});
  }
}

void Membership::merge(Instant now, const NodeEntry& entry, Effects& out) {
  const gossip::Alive claim{entry.incarnation, entry.name, entry.endpoint, entry.meta,
                            entry.versions};
  if (view_.is_self(entry.name)) {
    const bool is_present = entry.state == NodeState::Alive || entry.state == NodeState::Suspect;
    if (entry.endpoint != view_.self().record->endpoint) {
      // No answer is needed if the other view has this node as dead or left: it is forgotten there
      // soon, and then accepted again.
      if (is_present) { handle_alive_of_self(now, claim, out); }
      return;
    }
    presence_.recall(claim);
  }
  if (entry.state == NodeState::Alive) { return handle_alive(now, claim, out); }
  // A death or a goodbye in another's view is not signed. It counts only as a suspicion, so that a
  // living member has time to refute.
  hear_suspect(now, {entry.incarnation, entry.name, view_.name}, out);
}

void Membership::sync(Instant now, Effects& out) {
  sync_at_ = now + push_pull_interval(view_.config, view_.table.size());
  const auto is_other = [this](const Member& member) {
    return member.state == NodeState::Alive && !view_.is_self(member.record->name);
  };
  for (const Member* partner : view_.table.draw(1, view_.rng, is_other)) {
    exchange(partner->record->endpoint, false, out);
  }
}

void Membership::reconnect(Instant now, Effects& out) {
  reconnect_at_ = now + view_.config.reconnect_interval;
  const auto lost = lost_.draw(now, view_.config.reconnect_for, view_.table.present(), view_.rng);
  if (lost) { exchange(*lost, false, out); }
}

}  // namespace murmur::membership
