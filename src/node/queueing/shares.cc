#include "node/queueing/shares.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "base/client_id.h"
#include "base/result.h"

namespace murmur::queueing {

void Appointments::add(ClientId book, ClientId client, std::uint64_t digest, Instant due) {
  const auto known = books_.find(book);
  const std::size_t held = known == books_.end() ? 0 : known->second.entries;
  if (held + entries_.size() >= kEntriesMax) { return; }
  ++books_[book].entries;
  entries_.emplace(due, Entry{book, client, digest});
}

bool Appointments::redeem(ClientId client, std::uint64_t digest, Instant now) {
  constexpr Duration kEarly = std::chrono::milliseconds(250);  // timers are not exact
  constexpr Duration kLate = std::chrono::seconds(2);          // nearly all that come are sooner
  for (auto next = entries_.upper_bound(missed_until_);
       next != entries_.end() && next->first + kLate < now; ++next) {
    learn(next->second, false);
    missed_until_ = next->first;
  }
  while (!entries_.empty() && entries_.begin()->first + kGrace < now) { close(entries_.begin()); }
  for (auto next = entries_.begin(); next != entries_.end() && next->first <= now + kEarly;
       ++next) {
    if (next->second.client != client || next->second.digest != digest) { continue; }
    learn(next->second, true);
    close(next);
    return true;
  }
  return false;
}

double Appointments::expected(ClientId book) const {
  const auto known = books_.find(book);
  if (known == books_.end()) { return 0; }
  constexpr double kMargin = 1.5;  // a low turnout is known from only a few that came
  return std::min(1.0, kMargin * known->second.turnout) *
         static_cast<double>(known->second.entries);
}

void Appointments::learn(const Entry& entry, bool has_come) {
  constexpr double kWeight = 1.0 / 24;  // of the newest entry
  double& turnout = books_.at(entry.book).turnout;
  turnout += kWeight * ((has_come ? 1 : 0) - turnout);
}

void Appointments::close(Entries::iterator entry) {
  const auto book = books_.find(entry->second.book);
  if (--book->second.entries == 0) { books_.erase(book); }
  entries_.erase(entry);
}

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

void FairLine::push(JobId job, ClientId client, std::size_t cost) {
  MURMUR_ASSERT(cost >= 1);
  const auto join = [cost](Turns& turns, ClientId id, std::uint64_t clock) -> const Turn& {
    auto turn = std::ranges::find(turns, id, &Turn::id);
    if (turn == turns.end()) { turn = turns.insert(turn, Turn{.id = id, .due = clock + cost}); }
    ++turn->jobs;
    return *turn;
  };
  join(programs_, client, join(parties_, party_of(client), clock_).clock);
  jobs_.push_back({job, client, cost});
}

/// Returns the turn that comes first, among those of `party` unless that is null.
FairLine::Turns::iterator FairLine::first_among(Turns& turns, const ClientId* party) {
  auto first = turns.end();
  for (auto turn = turns.begin(); turn != turns.end(); ++turn) {
    if (party != nullptr && party_of(turn->id) != *party) { continue; }
    if (first == turns.end() ||
        std::tie(turn->due, turn->served) < std::tie(first->due, first->served)) {
      first = turn;
    }
  }
  return first;
}

std::deque<FairLine::Waiting>::iterator FairLine::next_of(ClientId client) {
  return std::ranges::find(jobs_, client, &Waiting::client);
}

JobId FairLine::pop() {
  MURMUR_ASSERT(!empty());
  auto party = first_among(parties_, nullptr);
  const ClientId party_id = party->id;
  auto program = first_among(programs_, &party_id);
  const ClientId client = program->id;
  clock_ = party->due;
  party->clock = program->due;
  party->served = ++served_;
  program->served = served_;
  const bool party_goes_on = party->jobs > 1;
  const bool program_goes_on = program->jobs > 1;
  const auto next = next_of(client);
  const JobId job = next->job;
  leave(next);  // this erases only the turns that do not go on
  if (program_goes_on) { program->due += next_of(client)->cost; }
  if (party_goes_on) { party->due += next_of(first_among(programs_, &party_id)->id)->cost; }
  return job;
}

void FairLine::remove(JobId job) {
  const auto found = std::ranges::find(jobs_, job, &Waiting::job);
  MURMUR_ASSERT(found != jobs_.end());
  leave(found);
}

void FairLine::leave(const std::deque<Waiting>::iterator& job) {
  const auto count_down = [](Turns& turns, ClientId id) {
    const auto turn = std::ranges::find(turns, id, &Turn::id);
    if (--turn->jobs == 0) { turns.erase(turn); }
  };
  count_down(programs_, job->client);
  count_down(parties_, party_of(job->client));
  jobs_.erase(job);
}

std::size_t FairLine::ahead_of(ClientId client) const {
  const ClientId party = party_of(client);
  const auto own = std::ranges::find(programs_, client, &Turn::id);
  const std::size_t rounds = 1 + (own == programs_.end() ? 0 : own->jobs);
  std::size_t of_party = 0;
  for (const Turn& program : programs_) {
    if (party_of(program.id) == party) { of_party += std::min(program.jobs, rounds); }
  }
  std::size_t ahead = of_party;
  for (const Turn& other : parties_) {
    if (other.id != party) { ahead += std::min(other.jobs, of_party + 1); }
  }
  return ahead;
}

}  // namespace murmur::queueing
