#include "cluster/membership/presence.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/result.h"
#include "cluster/membership/node_meta.h"
#include "cluster/membership/rumour_queue.h"

namespace murmur::membership {
namespace {

constexpr Duration kDeathMax = std::chrono::seconds(5);
// A node follows unsigned claims this far beyond its proven incarnation, and one further in each
// interval. At that pace the incarnations last for years.
constexpr std::uint64_t kLeapMax = 1U << 16U;
constexpr Duration kLeapGrowsEvery = std::chrono::milliseconds(100);
constexpr Duration kAskAgainAfter = std::chrono::seconds(1);
constexpr Duration kRefusalsCountFor = std::chrono::minutes(1);

}  // namespace

void Presence::start() {
  proven_ = view_.self().incarnation;
  renew(proven_);
}

void Presence::renew(std::uint32_t incarnation, gossip::Endpoint endpoint) {
  Member& own = view_.self();
  const std::string meta =
      encode_node_meta(view_.name, facts_, view_.signatures, Stamp{incarnation, endpoint});
  view_.table.set_record(own, view_.pool.get({view_.name, endpoint, meta, own.record->versions}));
  own.incarnation = incarnation;
}

std::optional<SignedMeta> Presence::signed_by_self(const gossip::Alive& claim) const {
  auto read = decode_node_meta(view_.name, claim.meta, view_.signatures);
  const bool is_own = read && read->genuine && read->meta.public_key == facts_.public_key;
  return is_own ? read : std::nullopt;
}

void Presence::recall(const gossip::Alive& claim) {
  const std::uint32_t current = view_.self().incarnation;
  if (claim.incarnation <= current) { return; }
  const auto own = signed_by_self(claim);
  if (own && own->stamp && own->stamp->incarnation > current) {
    proven_ = std::max(proven_, own->stamp->incarnation);
  }
}

bool Presence::is_plausible(Instant now, std::uint32_t incarnation) const {
  const auto grown = static_cast<std::uint64_t>(now.since_start() / kLeapGrowsEvery);
  return incarnation < proven_ + kLeapMax + grown;
}

gossip::Message Presence::own_claim() const {
  const Member& own = view_.self();
  const Record& record = *own.record;
  return gossip::Alive{own.incarnation, record.name, record.endpoint, record.meta, record.versions};
}

std::uint32_t Presence::next_incarnation(std::uint32_t above) const {
  return std::min(std::max(view_.self().incarnation, above) + 1, kIncarnationMax);
}

void Presence::announce() {
  if (departure_) { return; }
  dissemination_.rumours().add(view_.name, encoded(own_claim()));
}

void Presence::describe(const NodeMeta& meta) {
  const Member& own = view_.self();
  const Stamp stamp{own.incarnation, own.record->endpoint};
  if (view_.leaving) { return; }
  if (encode_node_meta(view_.name, meta, view_.signatures, stamp) == own.record->meta) { return; }
  facts_ = meta;
  renew(next_incarnation(0));
  announce();
}

void Presence::refute(Instant now, std::uint32_t accused, Effects& out) {
  if (!is_plausible(now, accused)) { return; }
  Member& own = view_.self();
  // Outbid the rumour: peers keep the higher incarnation (SWIM, section 4.2).
  renew(next_incarnation(accused));
  view_.table.set_state(own, NodeState::Alive, now);
  announce();
  out.notices.push_back(SelfRefuted{own.incarnation});
}

void Presence::reassure(const gossip::Suspect& claim, Effects& out) {
  const Member* accuser = view_.table.find(claim.from);
  const bool is_refuted = claim.incarnation < view_.self().incarnation;
  if (!is_refuted || view_.leaving || departure_) { return; }
  if (accuser != nullptr && !accuser->gone()) {
    dissemination_.send_together(*accuser, {own_claim()}, out);
  }
}

void Presence::handle_namesake(Instant now, const gossip::Alive& claim, Effects& out) {
  const Member& own = view_.self();
  if (claimed_owner(claim.meta) != claimed_owner(own.record->meta)) {
    out.notices.push_back(NameConflict{own.record, claim.endpoint});
    return;
  }
  const auto read = signed_by_self(claim);
  if (!read || !is_plausible(now, claim.incarnation)) { return; }
  if (read->stamp && read->stamp->endpoint != claim.endpoint) { return; }
  // An old address of this node was outbid when it was first heard of, and its incarnation does not
  // rise again.
  const bool rises = claim.incarnation >= own.incarnation;
  if (rises && read->stamp == Stamp{claim.incarnation, claim.endpoint}) {
    if (has_outbid_namesake_ && !departure_) { return handle_copy(now, claim, out); }
    has_outbid_namesake_ = true;
    renew(next_incarnation(claim.incarnation));
  }
  announce();
}

void Presence::handle_refusal(Instant now, const Refusal& refusal, Effects& out) {
  if (refusal.key != facts_.public_key) { return; }
  if (now < refusals_count_until_) {
    out.notices.push_back(OwnNameRefused{refusal.by});
  } else if (ask_again_at_ == Instant::never()) {
    refused_by_ = refusal.by;
    ask_again_at_ = now + kAskAgainAfter;
  }
}

void Presence::ask_again(Instant now, Effects& out) {
  ask_again_at_ = Instant::never();
  refusals_count_until_ = now + kRefusalsCountFor;
  const Member* member = view_.table.find(refused_by_);
  if (member != nullptr && !departure_ && !view_.leaving) {
    dissemination_.send_together(*member, {own_claim()}, out);
  }
}

/// Handles another device with this node's name and identity. It is told directly: other members
/// may accept only one of the two, and that one would never learn of the other.
void Presence::handle_copy(Instant now, const gossip::Alive& claim, Effects& out) {
  constexpr Duration kTellAgainAfter = std::chrono::seconds(10);
  out.notices.push_back(NameConflict{view_.self().record, claim.endpoint, true});
  if (now < copy_told_until_) { return; }
  copy_told_until_ = now + kTellAgainAfter;
  renew(next_incarnation(claim.incarnation));
  Dissemination::send_bare(claim.endpoint, own_claim(), out);
}

void Presence::leave(Instant now, std::string note) {
  if (view_.leaving) { return; }
  parting_note_ = std::move(note);
  view_.leaving = true;
  view_.table.set_state(view_.self(), NodeState::Left, now);
  departure_ = Departure{Departure::Step::Due, now, now};
}

bool Presence::move(Instant now, const gossip::Endpoint& endpoint) {
  const Member& own = view_.self();
  if (view_.leaving || endpoint == own.record->endpoint) { return false; }
  // A node never signs two addresses for one incarnation.
  renew(next_incarnation(0), endpoint);
  if (!departure_) { departure_ = Departure{Departure::Step::Due, now, now}; }
  return true;
}

void Presence::advance(Instant now, Effects& out) {
  using Step = Departure::Step;
  if (ask_again_at_ <= now) { ask_again(now, out); }
  if (!departure_) { return; }
  const Departure at = *departure_;
  const std::size_t own = view_.leaving ? 0 : 1;
  if (view_.table.present() == own) { return end_departure(out); }  // there is nobody to tell
  const bool late = at.ends_at <= now;
  switch (at.step) {
    case Step::Due: return say_death(now, out);
    case Step::Death:
      if (!late && dissemination_.rumours().has(view_.name)) { return; }
      if (view_.leaving) { return end_departure(out); }
      // Waits for as long again as the sending took, so that the death reaches all before the
      // return does.
      departure_ = Departure{Step::Settling, now, now + (now - at.began_at)};
      return;
    case Step::Settling:
      if (late) { end_departure(out); }
      return;
  }
}

void Presence::say_death(Instant now, Effects& out) {
  const std::uint32_t incarnation = view_.self().incarnation;
  const std::string signature = view_.signatures.sign(goodbye_text(view_.name, incarnation));
  const gossip::Dead goodbye{incarnation, view_.name, view_.name, signature};
  dissemination_.rumours().add(view_.name, encoded(goodbye));
  for (const Member* member : view_.told_in_person()) {
    std::vector<gossip::Message> words{goodbye};
    if (!parting_note_.empty()) { words.emplace_back(gossip::User{parting_note_}); }
    dissemination_.send_together(*member, words, out);
  }
  if (!view_.leaving) { renew(next_incarnation(0)); }
  departure_ = Departure{Departure::Step::Death, now, now + kDeathMax};
}

void Presence::end_departure(Effects& out) {
  departure_.reset();
  if (view_.leaving) {
    out.notices.push_back(Gone{});
    return;
  }
  announce();
}

void LostMembers::add(Instant now, const Record& record) {
  if (by_name_.size() == kMax && !by_name_.contains(record.name)) {
    const auto earlier = [](const auto& left, const auto& right) {
      return left.second.since < right.second.since;
    };
    by_name_.erase(std::min_element(by_name_.begin(), by_name_.end(), earlier));
  }
  by_name_.insert_or_assign(record.name, Lost{record.endpoint, now});
}

void LostMembers::forget(std::string_view name) {
  const auto found = by_name_.find(name);
  if (found != by_name_.end()) { by_name_.erase(found); }
}

std::optional<gossip::Endpoint> LostMembers::draw(Instant now, Duration keep_for, std::size_t alive,
                                                  Rng& rng) {
  std::erase_if(by_name_, [&](const auto& entry) { return now - entry.second.since > keep_for; });
  if (by_name_.empty()) { return std::nullopt; }
  if (rng.below(std::max<std::uint64_t>(1, alive)) >= by_name_.size()) { return std::nullopt; }
  const auto drawn = static_cast<std::ptrdiff_t>(rng.below(by_name_.size()));
  return std::next(by_name_.begin(), drawn)->second.endpoint;
}

}  // namespace murmur::membership
