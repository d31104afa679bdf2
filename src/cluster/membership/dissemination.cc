#include "cluster/membership/dissemination.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {

using Checksum = gossip::DatagramBuilder::Checksum;

namespace {

// Members that understand a checksum (protocol 5) get one.
constexpr std::uint8_t kChecksumVersion = 5;

Checksum checksum_for(const Member& member) {
  return member.record->versions.protocol_max >= kChecksumVersion ? Checksum::Yes : Checksum::No;
}

}  // namespace

std::string Dissemination::packet(std::string_view first, Checksum checksum) {
  gossip::DatagramBuilder builder(view_.config.datagram_bytes - kSealingBytes, checksum);
  if (!first.empty() && !builder.add(first)) { return std::string(first); }
  const std::uint32_t limit = retransmit_limit(view_.config, view_.table.size());
  rumours_.begin_packet();
  for (;;) {
    const std::string rumour = rumours_.take(builder.room(), limit);
    if (rumour.empty() || !builder.add(rumour)) { break; }
  }
  std::string bytes;
  if (builder.parts() > 0) { builder.finish(bytes); }
  return bytes;
}

void Dissemination::send(const Member& to, const gossip::Message& message, Effects& out) {
  out.actions.push_back(
      SendDatagram{to.record->endpoint, packet(encoded(message), checksum_for(to))});
}

void Dissemination::send_bare(const gossip::Endpoint& to, const gossip::Message& message,
                              Effects& out) {
  out.actions.push_back(SendDatagram{to, encoded(message)});
}

void Dissemination::send_together(const Member& to, const std::vector<gossip::Message>& messages,
                                  Effects& out) {
  gossip::DatagramBuilder builder(view_.config.datagram_bytes - kSealingBytes, checksum_for(to));
  for (const gossip::Message& message : messages) { (void)builder.add(encoded(message)); }
  std::string bytes;
  builder.finish(bytes);
  out.actions.push_back(SendDatagram{to.record->endpoint, std::move(bytes)});
}

void Dissemination::schedule(Instant now) {
  if (next_at_ != Instant::never() || rumours_.empty()) { return; }
  next_at_ = std::max(now, not_before_);
}

void Dissemination::gossip_if_due(Instant now, Effects& out) {
  if (next_at_ > now) { return; }
  // After a pause, all nodes get the same news at about the same time, and send it at once. Then
  // they must get out of step: otherwise further news would wait a whole interval at each of them.
  const bool was_pause = next_at_ > not_before_;
  next_at_ = Instant::never();
  if (rumours_.empty()) { return; }
  const Duration interval = view_.config.gossip_interval;
  not_before_ = now + (was_pause ? view_.part_of(interval) : interval);
  const auto listens = [this, now](const Member& member) {
    if (view_.is_self(member.record->name) || member.state == NodeState::Left) { return false; }
    return member.state != NodeState::Dead ||
           now - member.changed_at <= view_.config.gossip_to_the_dead;
  };
  for (const Member* member : view_.table.draw(view_.config.gossip_nodes, view_.rng, listens)) {
    std::string bytes = packet({}, checksum_for(*member));
    if (bytes.empty()) { return; }
    out.actions.push_back(SendDatagram{member->record->endpoint, std::move(bytes)});
  }
}

}  // namespace murmur::membership
