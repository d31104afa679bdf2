#include "node/batch/workers.h"

#include <algorithm>

namespace murmur::batch {
namespace {

/// The number of slots is a peer's claim, and the memory for lines depends on it.
constexpr std::size_t kSlotsMax = 64;

}  // namespace

// Lines of equal length end together, so one line ahead is too few for many slots.
std::size_t Workers::places_for(std::size_t slots) {
  const std::size_t believed = std::min(slots, kSlotsMax);
  return believed + (believed + 1) / 2;
}

void Workers::list(const std::string& member, std::uint32_t slots) {
  workers_[member].slots = std::clamp<std::size_t>(slots, 1, kSlotsMax);
}

bool Workers::takes(Instant now, const std::string& member, bool ahead) const {
  const Worker& worker = workers_.at(member);
  return !worker.rest.holds(now) &&
         worker.open.size() < (ahead ? places_for(worker.slots) : worker.slots);
}

bool Workers::is_busy(Instant now, const std::string& member) const {
  return workers_.at(member).rest.held_within(now, 1s);  // a refusal takes less
}

Instant Workers::next_deadline(Instant now) const {
  Instant next = Instant::never();
  for (const auto& [name, worker] : workers_) { next = std::min(next, worker.rest.end(now)); }
  return next;
}

AttemptId Workers::start(Instant now, const std::string& member, BatchId batch) {
  const AttemptId attempt = ids_.next();
  places_.emplace(attempt, Place{member, batch, std::nullopt});
  at(member).open.push_back(attempt);
  fill_slots(now, at(member));
  return attempt;
}

void Workers::end(Instant now, AttemptId attempt) {
  Worker& worker = at(places_.at(attempt).member);
  places_.erase(attempt);
  std::erase(worker.open, attempt);
  fill_slots(now, worker);
}

void Workers::fill_slots(Instant now, const Worker& worker) {
  for (std::size_t i = 0; i < std::min(worker.slots, worker.open.size()); ++i) {
    std::optional<Instant>& began_at = places_.at(worker.open[i]).began_at;
    began_at = began_at.value_or(now);
  }
}

std::optional<BatchId> Workers::batch_of(AttemptId attempt) const {
  const auto found = places_.find(attempt);
  return found == places_.end() ? std::nullopt : std::optional(found->second.batch);
}

std::optional<Duration> Workers::time_in_slot(Instant now, AttemptId attempt) const {
  const std::optional<Instant>& began_at = places_.at(attempt).began_at;
  return began_at ? std::optional(now - *began_at) : std::nullopt;
}

}  // namespace murmur::batch
