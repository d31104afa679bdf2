#include "cluster/membership/failure_detector.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "base/result.h"
#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {

Suspicion::Suspicion(std::string_view first_accuser, const SuspicionTimes& times, Instant now)
    : times_(times),
      began_(now),
      accusers_{std::string(first_accuser)} {
  MURMUR_ASSERT(times.min <= times.max);
}

bool Suspicion::accuse(std::string_view accuser) {
  if (accusers_.size() > times_.wanted) { return false; }
  if (std::find(accusers_.begin(), accusers_.end(), accuser) != accusers_.end()) { return false; }
  accusers_.emplace_back(accuser);
  return true;
}

Instant Suspicion::deadline() const {
  if (times_.wanted == 0) { return began_ + times_.min; }
  const double others = static_cast<double>(accusers_.size() - 1);
  const double share = std::log(others + 1.0) / std::log(static_cast<double>(times_.wanted) + 1.0);
  const Duration shorter = from_seconds(share * to_seconds(times_.max - times_.min));
  const auto wait = std::chrono::floor<std::chrono::milliseconds>(times_.max - shorter);
  return began_ + std::max<Duration>(times_.min, wait);
}

void Suspicions::add(std::string_view suspect, const Suspicion& suspicion) {
  const bool is_new = by_suspect_.emplace(suspect, suspicion).second;
  MURMUR_ASSERT(is_new);
  deadlines_.insert({suspicion.deadline(), std::string(suspect)});
}

bool Suspicions::accuse(std::string_view suspect, std::string_view accuser) {
  const auto running = by_suspect_.find(suspect);
  MURMUR_ASSERT(running != by_suspect_.end());
  deadlines_.erase({running->second.deadline(), running->first});
  const bool is_news = running->second.accuse(accuser);
  deadlines_.insert({running->second.deadline(), running->first});
  return is_news;
}

void Suspicions::drop(std::string_view suspect) {
  const auto running = by_suspect_.find(suspect);
  if (running == by_suspect_.end()) { return; }
  deadlines_.erase({running->second.deadline(), running->first});
  by_suspect_.erase(running);
}

std::optional<std::string> Suspicions::due(Instant now) const {
  if (deadline() > now) { return std::nullopt; }
  return deadlines_.begin()->second;
}

namespace {

// From these protocol versions on a node understands nacks and pings over a stream.
constexpr std::uint8_t kNackVersion = 4;
constexpr std::uint8_t kStreamPingVersion = 3;
// If a stream is refused, the time that is left to the probe is divided by this.
constexpr int kHaste = 4;
// The most suspects that are warned in an interval: half a cluster may be cut off at once.
constexpr std::size_t kWarningsMax = 8;
// A probe that begins later than this is reported: this process did not get the processor in time.
constexpr Duration kLatenessTold = std::chrono::milliseconds(50);

/// Returns the load in the payload of an answer; empty if there is none.
std::string load_in(std::string_view payload) {
  return std::string(payload.size() <= kLoadBytesMax ? payload : std::string_view());
}

}  // namespace

FailureDetector::FailureDetector(View& view, Dissemination& dissemination,
                                 const Suspicions& suspicions, IdSequence<StreamId>& streams)
    : view_(view),
      dissemination_(dissemination),
      suspicions_(suspicions),
      streams_(streams),
      awareness_(view.config.awareness_max),
      sequence_(static_cast<std::uint32_t>(view.rng.next())) {}

void FailureDetector::start() { next_at_ = Instant(view_.part_of(view_.config.probe_interval)); }

gossip::Source FailureDetector::here() const { return {view_.self().record->endpoint, view_.name}; }

const Member* FailureDetector::next_target(Instant now, Effects& out) {
  for (std::size_t looked = 0; looked <= view_.table.size(); ++looked) {
    if (next_target_ >= view_.table.size()) {
      view_.forget_gone(now, view_.config.gossip_to_the_dead, out);
      view_.table.start_round(view_.rng);
      next_target_ = 0;
    }
    const Member& member = view_.table.members()[next_target_++];
    if (!member.gone() && !view_.is_self(member.record->name)) { return &member; }
  }
  return nullptr;
}

void FailureDetector::begin_if_due(Instant now, Effects& out) {
  if (probe_ || next_at_ > now) { return; }
  const Duration late = now - std::max(next_at_, ended_at_);
  if (late > kLatenessTold) { out.notices.push_back(ProbeLate{late}); }
  next_at_ = std::max(next_at_ + view_.config.probe_interval, now + Duration(1));
  if (view_.leaving) { return; }
  warn_suspects(now, out);
  const Member* target = next_target(now, out);
  if (target == nullptr) { return; }
  const Record& record = *target->record;
  probe_ = Probe{.target = record.name,
                 .endpoint = record.endpoint,
                 .incarnation = target->incarnation,
                 .sequence = ++sequence_,
                 .sent_at = now,
                 .widen_at = now + view_.config.probe_timeout,
                 .end_at = now + awareness_.stretched(view_.config.probe_interval)};
  if (target->state == NodeState::Suspect) { return ping_suspect(*target, sequence_, out); }
  dissemination_.send(*target, gossip::Ping{sequence_, record.name, here()}, out);
}

/// Pings a suspect and tells it of the suspicion in the same packet, so that it can refute in time
/// (Lifeguard's "buddy system").
void FailureDetector::ping_suspect(const Member& suspect, std::uint32_t sequence, Effects& out) {
  const std::string& name = suspect.record->name;
  const gossip::Message ping = gossip::Ping{sequence, name, here()};
  const gossip::Message accusation = gossip::Suspect{suspect.incarnation, name, view_.name};
  dissemination_.send_together(suspect, {ping, accusation}, out);
}

/// Pings suspects once more, out of turn, before they are taken for dead. If this node missed a
/// refutation, the suspect repeats it.
void FailureDetector::warn_suspects(Instant now, Effects& out) {
  std::size_t warned = 0;
  for (const auto& [deadline, name] : suspicions_.deadlines()) {
    const bool is_soon = deadline - now <= view_.config.probe_interval * 2;
    if (!is_soon || ++warned > kWarningsMax) { return; }
    ping_suspect(*view_.table.find(name), ++sequence_, out);
  }
}

void FailureDetector::widen(Instant now, Effects& out) {
  const Config& config = view_.config;
  probe_->widen_at = Instant::never();
  // If this node was asleep, the others still get their full time.
  const Duration for_others = config.probe_interval - config.probe_timeout;
  probe_->end_at = std::max(probe_->end_at, now + for_others);
  const Member* target = view_.table.find(probe_->target);
  if (target == nullptr) { return; }
  const auto can_relay = [this](const Member& member) {
    const std::string& name = member.record->name;
    return member.state == NodeState::Alive && !view_.is_self(name) && name != probe_->target;
  };
  for (const Member* relay : view_.table.draw(config.indirect_checks, view_.rng, can_relay)) {
    const bool nacks = relay->record->versions.protocol_max >= kNackVersion;
    probe_->nacks_wanted += nacks ? 1 : 0;
    const gossip::IndirectPing ask{probe_->sequence, probe_->endpoint, probe_->target, nacks,
                                   here()};
    dissemination_.send(*relay, ask, out);
  }
  if (target->record->versions.protocol_max < kStreamPingVersion) { return; }
  probe_->stream = streams_.next();
  const gossip::StreamMessage ping = gossip::Ping{probe_->sequence, probe_->target, here()};
  out.actions.push_back(Call{*probe_->stream, probe_->endpoint, encoded_for_stream(ping),
                             std::max(probe_->end_at - now, Duration(1))});
}

/// Shortens a probe because the target's machine refused the stream: nothing listens there. The
/// others still get some time to answer, because a firewall that refuses all streams must not cause
/// a suspicion at each lost ping.
void FailureDetector::hasten(Instant now) {
  probe_->refused = true;
  probe_->end_at = std::min(probe_->end_at, now + (probe_->end_at - now) / kHaste);
}

FailureDetector::Probe FailureDetector::take_probe(Instant now, Effects& out) {
  ended_at_ = now;
  Probe probe = *std::exchange(probe_, std::nullopt);
  if (probe.stream) { out.actions.push_back(DropCall{*probe.stream}); }
  return probe;
}

void FailureDetector::abort(Instant now, Effects& out) {
  if (probe_) { (void)take_probe(now, out); }
}

std::optional<FailureDetector::Probe> FailureDetector::end_if_due(Instant now, Effects& out) {
  if (probe_ && probe_->widen_at <= now) { widen(now, out); }
  if (!probe_ || probe_->end_at > now) { return std::nullopt; }
  Probe probe = take_probe(now, out);
  const Member* target = view_.table.find(probe.target);
  if (target == nullptr || target->gone()) { return std::nullopt; }
  if (probe.answered_by_stream) {
    awareness_.adjust(-1);
    out.notices.push_back(ProbeAnswered{target->record, std::nullopt, load_in(probe.load), true});
    return std::nullopt;
  }
  // Healthy relays send a nack. If nacks are missing too, the fault may be on this node, unless the
  // target's machine refused the stream.
  const std::int64_t missing = std::int64_t{probe.nacks_wanted} - probe.nacks;
  if (!probe.refused) {
    awareness_.adjust(probe.nacks_wanted > 0 ? std::max<std::int64_t>(0, missing) : 1);
  }
  return probe;
}

const Member* FailureDetector::sender(const gossip::Ping& ping) const {
  if (!ping.source) { return nullptr; }
  const Member* member = view_.table.find(ping.source->node);
  const bool known = member != nullptr && member->record->endpoint == ping.source->endpoint;
  return known && !member->gone() ? member : nullptr;
}

gossip::Ack FailureDetector::ack_to(const gossip::Ping& ping) const {
  return {ping.sequence, sender(ping) != nullptr ? std::string_view(load_) : std::string_view()};
}

void FailureDetector::set_load(std::string load) {
  MURMUR_ASSERT(load.size() <= kLoadBytesMax);
  load_ = std::move(load);
}

void FailureDetector::handle_ping(const gossip::Endpoint& from, const gossip::Ping& ping,
                                  Effects& out) {
  if (!ping.node.empty() && !view_.is_self(ping.node)) { return; }
  const gossip::Ack ack = ack_to(ping);
  if (const Member* member = sender(ping)) { return dissemination_.send(*member, ack, out); }
  Dissemination::send_bare(ping.source ? ping.source->endpoint : from, ack, out);
}

void FailureDetector::handle_indirect_ping(Instant now, const gossip::Endpoint& from,
                                           const gossip::IndirectPing& ping, Effects& out) {
  if (relays_.size() == kRelaysMax) { return; }
  const std::uint32_t sequence = ++sequence_;
  relays_[sequence] = Relay{.sequence = ping.sequence,
                            .asker = ping.source ? ping.source->endpoint : from,
                            .wants_nack = ping.wants_nack,
                            .give_up_at = now + view_.config.probe_timeout};
  Dissemination::send_bare(ping.target, gossip::Ping{sequence, ping.node, here()}, out);
}

void FailureDetector::handle_ack(Instant now, const gossip::Ack& ack, Effects& out) {
  if (const auto relay = relays_.find(ack.sequence); relay != relays_.end()) {
    Dissemination::send_bare(relay->second.asker, gossip::Ack{relay->second.sequence, {}}, out);
    relays_.erase(relay);
    return;
  }
  if (!probe_ || probe_->sequence != ack.sequence) { return; }
  const Probe probe = take_probe(now, out);
  awareness_.adjust(-1);
  const Member* target = view_.table.find(probe.target);
  if (target == nullptr) { return; }
  const bool direct = probe.widen_at != Instant::never();
  const auto round_trip = direct ? std::optional(now - probe.sent_at) : std::nullopt;
  out.notices.push_back(ProbeAnswered{target->record, round_trip, load_in(ack.payload), false});
}

void FailureDetector::handle_nack(const gossip::Nack& nack) {
  if (probe_ && probe_->sequence == nack.sequence) { ++probe_->nacks; }
}

bool FailureDetector::handle_answer(StreamId stream, const gossip::StreamMessage& message) {
  if (!probe_ || probe_->stream != stream) { return false; }
  probe_->stream.reset();
  const auto* ack = std::get_if<gossip::Ack>(&message);
  if (ack == nullptr || ack->sequence != probe_->sequence) { return true; }
  probe_->answered_by_stream = true;
  if (ack->payload.size() <= kLoadBytesMax) { probe_->load = ack->payload; }
  return true;
}

bool FailureDetector::handle_failure(Instant now, StreamId stream, bool refused) {
  if (!probe_ || probe_->stream != stream) { return false; }
  probe_->stream.reset();
  if (refused) { hasten(now); }
  return true;
}

void FailureDetector::expire_relays(Instant now, Effects& out) {
  std::erase_if(relays_, [&](const auto& entry) {
    const Relay& relay = entry.second;
    if (relay.give_up_at > now) { return false; }
    if (relay.wants_nack) {
      Dissemination::send_bare(relay.asker, gossip::Nack{relay.sequence}, out);
    }
    return true;
  });
}

Instant FailureDetector::deadline() const {
  Instant next = probe_ ? std::min(probe_->widen_at, probe_->end_at) : next_at_;
  for (const auto& [sequence, relay] : relays_) { next = std::min(next, relay.give_up_at); }
  return next;
}

}  // namespace murmur::membership
