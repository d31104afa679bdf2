#include "node/queueing/job_queue.h"

#include <algorithm>

#include "base/client_id.h"
#include "base/result.h"

namespace murmur::queueing {
namespace {

/// For the work of the node's own user. A person asks only now and then, and others are told the
/// long-term average.
constexpr Duration kOwnMemory = std::chrono::minutes(10);

std::size_t index_of(JobClass job_class) { return static_cast<std::size_t>(job_class); }

template <class Entries>
auto find(Entries& entries, JobId job) {
  return std::find_if(entries.begin(), entries.end(),
                      [job](const auto& e) { return e.job == job; });
}

}  // namespace

ClientId turn_of(ClientId client) { return program_of(client) == 0 ? ClientId{} : client; }

JobQueue::JobQueue(QueueLimits limits, std::size_t slots)
    : limits_(limits),
      slots_(slots),
      shares_(limits, slots),
      own_work_(kOwnMemory) {
  MURMUR_ASSERT(slots >= 1);
}

std::optional<Rejected> JobQueue::take_room(const Demand& demand, Instant now) {
  MURMUR_ASSERT(demand.generations >= 1);
  if (!could_hold(demand.bytes, demand.generations)) { return Rejected{1s}; }
  const auto wait = shares_.take(demand, now, service_times_.mean().value_or(Duration::zero()));
  return wait ? std::optional(Rejected{*wait}) : std::nullopt;
}

Admission JobQueue::offer(JobId job, JobClass job_class, const Demand& demand, Instant now,
                          Line line) {
  if (const auto rejected = take_room(demand, now)) { return *rejected; }
  const Duration wait = wait_estimate();
  if (job_class == JobClass::Local) { note_own_work(job_class, now, demand.generations); }
  enqueue({job, job_class, demand, Entry::Place::Own, now, line});
  return Admitted{wait};
}

std::optional<Rejected> JobQueue::reserve(const Demand& demand, Instant now) {
  if (const auto rejected = take_room(demand, now)) { return rejected; }
  reserved_places_ += demand.generations;
  reserved_parts_ += shares_.parts_of(demand);
  return std::nullopt;
}

void JobQueue::release(const Demand& demand) {
  MURMUR_ASSERT(reserved_places_ >= demand.generations);
  reserved_places_ -= demand.generations;
  reserved_parts_ -= shares_.parts_of(demand);
  shares_.give_back(demand);
}

void JobQueue::push_reserved(JobId job, JobClass job_class, const Demand& demand, Instant now,
                             Line line) {
  if (job_class != JobClass::Read) { note_own_work(job_class, now, demand.generations); }
  enqueue({job, job_class, demand, Entry::Place::Reserved, now, line});
}

void JobQueue::note_own_work(JobClass job_class, Instant now, std::size_t generations) {
  own_work_.record(now, static_cast<double>(generations) * to_seconds(estimate(job_class)));
}

void JobQueue::enqueue(const Entry& entry) {
  // Reading ahead only uses idle time, so it is no load.
  if (entry.job_class != JobClass::Read) {
    arrivals_.record(entry.since, static_cast<double>(entry.demand.generations));
  }
  waiting_.push_back(entry);
  const Demand& demand = entry.demand;
  line_of(entry).push(entry.job, turn_of(demand.client), demand.generations * demand.parts);
  ++waiting_by_class_[index_of(entry.job_class)];
  generations_by_class_[index_of(entry.job_class)] += entry.demand.generations;
}

/// Updates the counts for a job that does not wait any more.
void JobQueue::leave_line(const Entry& entry) {
  --waiting_by_class_[index_of(entry.job_class)];
  generations_by_class_[index_of(entry.job_class)] -= entry.demand.generations;
}

/// Takes the job whose turn it is out of its line. Requires that one waits.
JobId JobQueue::whose_turn() {
  if (owners_.empty() || common_.empty()) {
    owners_in_a_row_ = 0;
    return (owners_.empty() ? common_ : owners_).pop();
  }
  const bool owners = owners_in_a_row_ < kOwnersInARow;
  owners_in_a_row_ = owners ? owners_in_a_row_ + 1 : 0;
  return (owners ? owners_ : common_).pop();
}

std::optional<JobQueue::Started> JobQueue::start_next(Instant now) {
  if (waiting_.empty() || running_.size() >= slots_) { return std::nullopt; }
  const auto next = find(waiting_, whose_turn());
  Entry entry = *next;
  waiting_.erase(next);
  leave_line(entry);
  const Duration queue_wait = now - entry.since;
  entry.since = now;
  running_.push_back(entry);
  return Started{entry.job, entry.job_class, queue_wait};
}

void JobQueue::forget(const Entry& entry) {
  if (entry.place != Entry::Place::Own) { return; }  // a reservation holds its place until released
  shares_.give_back(entry.demand);
}

void JobQueue::end(JobId job, Instant now, bool completed) {
  const auto entry = find(running_, job);
  MURMUR_ASSERT(entry != running_.end());
  if (completed && entry->job_class != JobClass::Read) {
    const auto generations = static_cast<std::int64_t>(entry->demand.generations);
    service_times_.record(entry->job_class, (now - entry->since) / generations);
  }
  forget(*entry);
  running_.erase(entry);
}

void JobQueue::abandon(JobId job) {
  const auto entry = find(running_, job);
  MURMUR_ASSERT(entry != running_.end());
  forget(*entry);
  entry->place = Entry::Place::None;
}

bool JobQueue::withdraw(JobId job) {
  const auto entry = find(waiting_, job);
  if (entry == waiting_.end()) { return false; }
  forget(*entry);
  line_of(*entry).remove(job);
  leave_line(*entry);
  waiting_.erase(entry);
  return true;
}

std::vector<JobId> JobQueue::waiting_jobs() const {
  std::vector<JobId> jobs;
  jobs.reserve(waiting_.size());
  for (const Line line : {Line::Owner, Line::Common}) {
    for (const Entry& entry : waiting_) {
      if (entry.line == line) { jobs.push_back(entry.job); }
    }
  }
  return jobs;
}

Duration JobQueue::wait_estimate() const { return wait_behind(1); }

Duration JobQueue::wait_estimate(ClientId client) const {
  if (turn_of(client) == ClientId{} || waiting_.empty()) { return wait_behind(1); }
  const std::size_t common = common_.ahead_of(client);
  const std::size_t ahead = common + std::min(owners_.size(), kOwnersInARow * (common + 1));
  return wait_behind(static_cast<double>(ahead) / static_cast<double>(waiting_.size()));
}

Duration JobQueue::wait_behind(double share) const {
  if (running_.size() < slots_ && waiting_.empty()) { return Duration::zero(); }
  Duration work{0};
  for (const JobClass job_class : kJobClasses) {
    const auto count = static_cast<std::int64_t>(generations_by_class_[index_of(job_class)]);
    work += count * estimate(job_class);
  }
  if (share < 1) { work = from_seconds(share * to_seconds(work)); }
  for (const Entry& entry : running_) {  // on average half of each is done
    work += static_cast<std::int64_t>(entry.demand.generations) * estimate(entry.job_class) / 2;
  }
  return work / static_cast<std::int64_t>(slots_);
}

Duration JobQueue::overrun(Instant now) const {
  if (running_.size() < slots_) { return Duration::zero(); }
  Duration least = Duration::max();
  for (const Entry& entry : running_) {
    const Duration usual =
        static_cast<std::int64_t>(entry.demand.generations) * estimate(entry.job_class);
    least = std::min(least, now - entry.since - usual);
  }
  return std::max(least, Duration::zero());
}

Duration JobQueue::estimate(JobClass job_class) const {
  return service_times_.estimate(job_class).value_or(Duration::zero());
}

double JobQueue::measured_load(Instant now) const {
  const Duration service_time = service_times_.mean().value_or(Duration::zero());
  return arrivals_.per_second(now) * to_seconds(service_time) / static_cast<double>(slots_);
}

double JobQueue::own_load(Instant now) const {
  return own_work_.per_second(now) / static_cast<double>(slots_);
}

void JobQueue::check_invariants() const {
  MURMUR_ASSERT(running_.size() <= slots_);
  shares_.check_invariants();
  for (const JobClass job_class : kJobClasses) {
    const auto of_class =
        std::ranges::count(waiting_, job_class, [](const Entry& entry) { return entry.job_class; });
    MURMUR_ASSERT(waiting_by_class_[index_of(job_class)] == static_cast<std::size_t>(of_class));
  }
  const auto owners = std::ranges::count(waiting_, Line::Owner, &Entry::line);
  MURMUR_ASSERT(owners_.size() == static_cast<std::size_t>(owners));
  MURMUR_ASSERT(owners_.size() + common_.size() == waiting_.size());
  std::size_t own = 0;
  std::size_t reserved = 0;
  const auto count = [&](const Entry& entry) {
    own += entry.place == Entry::Place::Own ? shares_.parts_of(entry.demand) : 0U;
    reserved += entry.place == Entry::Place::Reserved ? entry.demand.generations : 0U;
  };
  std::for_each(waiting_.begin(), waiting_.end(), count);
  std::for_each(running_.begin(), running_.end(), count);
  MURMUR_ASSERT(shares_.parts_taken() == own + reserved_parts_);
  MURMUR_ASSERT(reserved <= reserved_places_);
}

}  // namespace murmur::queueing
