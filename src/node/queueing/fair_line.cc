#include "node/queueing/fair_line.h"

#include <algorithm>
#include <tuple>

#include "base/assert.h"
#include "base/client_id.h"

namespace murmur::queueing {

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
