#include "node/queueing/shares.h"

#include <algorithm>
#include <cmath>

#include "base/assert.h"
#include "base/client_id.h"

namespace murmur::queueing {
namespace {

double real(std::size_t count) { return static_cast<double>(count); }

/// Returns how much more an account may take of the `room` above it, so that it then holds at most
/// four times what is left.
double share_of(double room, double held) { return (4 * room - held) / 5; }

}  // namespace

void Shares::Account::observe(Instant now) {
  constexpr double kMemory = 64;  // requests
  if (requests > 0) {             // otherwise it was idle for an unknown part of the time
    const double fade = kMemory / (kMemory + real(just_ended));
    busy_s = fade * busy_s + to_seconds(now - seen_at);
    ended = fade * ended + real(just_ended);
  } else {
    busy_s = 0;
    ended = 0;
  }
  just_ended = 0;
  seen_at = now;
}

bool Shares::has_accounts(const Demand& demand) const {
  return demand.client != ClientId{} || limits_.more_jobs > 0 || limits_.more_bytes > 0;
}

std::size_t Shares::parts_of(const Demand& demand) const {
  return demand.generations * (limits_.counts_cost ? demand.parts : kPlaceParts);
}

Shares::Amount Shares::amount_of(const Demand& demand) const {
  return {parts_of(demand), demand.bytes};
}

double Shares::own_limit(std::size_t kind) const {
  return kind == kParts ? real(limits_.jobs) * kPlaceParts : real(limits_.bytes);
}

double Shares::further_room(std::size_t kind) const {
  return kind == kParts ? real(limits_.more_jobs) * kPlaceParts : real(limits_.more_bytes);
}

double Shares::free_room(std::size_t kind) const {
  return own_limit(kind) + further_room(kind) - real(all_.held[kind]);
}

/// Returns how much the demand's client may take now; negative if it holds more than its share. A
/// request that comes at its appointed time counts only half of what its client holds, so that
/// newer requests of that client cannot take its place.
double Shares::room_for(const Demand& demand, const Path& path, std::size_t kind, bool is_expected,
                        Instant now) const {
  const double free = free_room(kind);
  if (!has_accounts(demand) || (all_.requests == 0 && demand.generations == 1)) { return free; }
  const double total = own_limit(kind) + further_room(kind);
  const double need = real(amount_of(demand)[kind]);
  const double own = path.program == nullptr ? 0 : real(path.program->held[kind]);
  const double credit = is_expected ? std::max(own / 2, std::min(own, need)) : 0;
  const double most = std::min(free, own_limit(kind) - own + (credit / 2));
  const bool is_crowded = now < crowded_until_ && refusals_ >= kFloodRefusals;
  if (path.party == nullptr && !demand.is_member) {
    const bool gives_way = is_crowded && !is_expected && kind == kParts;
    return std::min(most,
                    free - (gives_way ? std::floor(total / 18 / kPlaceParts) * kPlaceParts : 0));
  }
  // A share never leaves a slot idle, unless that would take the last place.
  const double without_wait = std::min(real(slots_) * kPlaceParts, total - kPlaceParts);
  const bool starts_now = kind == kParts && real(all_.held[kind]) + need <= without_wait;
  if (starts_now) { return most; }
  if (further_room(kind) == 0 && !is_crowded) {
    return demand.is_member ? std::min(most, share_of(free, real(members_[kind]))) : most;
  }
  double room = free + credit - total / 9;
  if (now < promise_.until) { room -= real(promise_.amount[kind]); }
  if (demand.is_member) { room = share_of(room, real(members_[kind])); }
  for (const Account* account : {path.party, path.program}) {
    if (account != nullptr) { room = share_of(room, real(account->held[kind]) - credit); }
  }
  return std::min({most, room, free - total / 9});
}

std::optional<Duration> Shares::take(const Demand& demand, Instant now, Duration service_time) {
  const auto observed = [&](Accounts& accounts, ClientId id) -> Account* {
    const auto found = accounts.find({demand.is_member, id});
    if (found == accounts.end()) { return nullptr; }
    found->second.observe(now);
    return &found->second;
  };
  all_.observe(now);
  const Path path{observed(parties_, party_of(demand.client)), observed(programs_, demand.client)};
  const bool is_expected =
      !demand.is_member && appointments_.redeem(demand.client, demand.digest, now);
  const Amount need = amount_of(demand);
  for (const std::size_t kind : {kParts, kBytes}) {
    if (real(need[kind]) > room_for(demand, path, kind, is_expected, now)) {
      return refuse(demand, path, now, service_time);
    }
  }
  book(demand, now);
  return std::nullopt;
}

void Shares::note_refusal(const Path& path, Instant now) {
  if (now >= crowded_until_) { refusals_ = 0; }
  const bool is_alone = path.party != nullptr && path.party->requests == all_.requests;
  refusals_ = is_alone ? refusals_ + 1 : kFloodRefusals;
  crowded_until_ = now + kCrowdMemory;
}

/// Estimates the wait from the narrowest account that holds anything: how many of its requests must
/// end, how many it has already told to come again, and how fast they end.
Duration Shares::refuse(const Demand& demand, const Path& path, Instant now,
                        Duration service_time) {
  constexpr double kSlack = 1.25;  // appointments use only four fifths of the room that is freed
  constexpr double kSecondsMax = 3600;
  if (has_accounts(demand)) { note_refusal(path, now); }
  const Account* above = path.party != nullptr ? path.party : &all_;
  const Account& account = path.program != nullptr ? *path.program : *above;
  const Amount need = amount_of(demand);
  double to_end = 1;
  for (const std::size_t kind : {kParts, kBytes}) {
    if (account.held[kind] == 0) { continue; }
    const double lack = real(need[kind]) - room_for(demand, path, kind, false, now);
    const double share = std::min(lack / real(account.held[kind]), 1.0);
    to_end = std::max(to_end, std::ceil(share * real(account.requests)));
  }
  const double pace_s = account.ended > 0
                            ? account.busy_s / account.ended
                            : std::max(account.busy_s, to_seconds(service_time)) / real(slots_);
  // A member does not send the same request again: it turns to other members meanwhile.
  const bool gets_appointment = has_accounts(demand) && !demand.is_member;
  const ClientId party = party_of(demand.client);
  const ClientId book =
      path.program != nullptr ? demand.client : (path.party != nullptr ? party : ClientId{});
  const double before = gets_appointment ? kSlack * appointments_.expected(book) : 0;
  const Duration wait =
      from_seconds(std::clamp(std::ceil((to_end + before) * pace_s), 1.0, kSecondsMax));
  if (!gets_appointment) { return wait; }
  appointments_.add(book, demand.client, demand.digest, now + wait);
  if (path.party == nullptr && (now >= promise_.until || promise_.party == party)) {
    promise_ = {party, need, now + wait + Appointments::kGrace};
  }
  return wait;
}

void Shares::book(const Demand& demand, Instant now) {
  const Amount amount = amount_of(demand);
  const auto add_to = [&](Account& account) {
    account.held[kParts] += amount[kParts];
    account.held[kBytes] += amount[kBytes];
    account.seen_at = now;
    ++account.requests;
  };
  add_to(all_);
  if (!has_accounts(demand)) { return; }
  add_to(parties_[{demand.is_member, party_of(demand.client)}]);
  add_to(programs_[{demand.is_member, demand.client}]);
  if (demand.is_member) {
    members_[kParts] += amount[kParts];
    members_[kBytes] += amount[kBytes];
  } else if (promise_.party == party_of(demand.client)) {
    promise_ = {};
  }
}

void Shares::give_back(const Demand& demand) {
  const Amount amount = amount_of(demand);
  const auto lower = [&](Amount& held) {
    for (const std::size_t kind : {kParts, kBytes}) {
      MURMUR_ASSERT(held[kind] >= amount[kind]);
      held[kind] -= amount[kind];
    }
  };
  const auto take_from = [&](Account& account) {
    lower(account.held);
    --account.requests;
    ++account.just_ended;
  };
  const auto settle = [&](Accounts& accounts, ClientId id) {
    const auto found = accounts.find({demand.is_member, id});
    MURMUR_ASSERT(found != accounts.end());
    take_from(found->second);
    if (found->second.requests == 0) { accounts.erase(found); }
  };
  take_from(all_);
  if (!has_accounts(demand)) { return; }
  settle(parties_, party_of(demand.client));
  settle(programs_, demand.client);
  if (demand.is_member) { lower(members_); }
}

void Shares::check_invariants() const {
  for (const std::size_t kind : {kParts, kBytes}) {
    MURMUR_ASSERT(free_room(kind) >= 0);
    std::size_t of_members = 0;
    std::size_t of_parties = 0;
    std::size_t of_programs = 0;
    for (const auto& [key, account] : parties_) {
      of_parties += account.held[kind];
      of_members += key.first ? account.held[kind] : 0;
    }
    for (const auto& [key, account] : programs_) { of_programs += account.held[kind]; }
    MURMUR_ASSERT(of_members == members_[kind]);
    MURMUR_ASSERT(of_programs == of_parties);
    MURMUR_ASSERT(of_parties <= all_.held[kind]);
  }
  MURMUR_ASSERT(appointments_.size() <= Appointments::kEntriesMax);
}

}  // namespace murmur::queueing
