#include "queueing/job_queue.h"

#include <algorithm>

#include "base/assert.h"

namespace murmur::queueing {
namespace {

constexpr Duration kRetryAfterMin = std::chrono::seconds(1);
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

JobQueue::JobQueue(QueueLimits limits, std::size_t slots)
    : limits_(limits),
      slots_(slots),
      own_work_(kOwnMemory) {
  MURMUR_ASSERT(slots >= 1);
}

bool JobQueue::has_place(std::size_t bytes, std::size_t generations) const {
  return could_hold(bytes, generations) && places_ <= limits_.jobs - generations &&
         bytes_ <= limits_.bytes - bytes;
}

Admission JobQueue::offer(JobId job, JobClass job_class, std::size_t bytes, Instant now,
                          std::size_t generations, Line line) {
  MURMUR_ASSERT(generations >= 1);
  const Duration wait = wait_estimate();
  if (!has_place(bytes, generations)) { return Rejected{std::max(wait, kRetryAfterMin)}; }
  places_ += generations;
  bytes_ += bytes;
  if (job_class == JobClass::Local) { note_own_work(job_class, now, generations); }
  enqueue({job, job_class, generations, bytes, Entry::Place::Own, now, line});
  return Admitted{wait};
}

bool JobQueue::reserve(std::size_t bytes, std::size_t generations) {
  MURMUR_ASSERT(generations >= 1);
  if (!has_place(bytes, generations)) { return false; }
  places_ += generations;
  reserved_places_ += generations;
  bytes_ += bytes;
  return true;
}

void JobQueue::release(std::size_t bytes, std::size_t generations) {
  MURMUR_ASSERT(reserved_places_ >= generations);
  MURMUR_ASSERT(bytes_ >= bytes);
  reserved_places_ -= generations;
  places_ -= generations;
  bytes_ -= bytes;
}

void JobQueue::push_reserved(JobId job, JobClass job_class, Instant now, std::size_t generations,
                             Line line) {
  if (job_class != JobClass::Read) { note_own_work(job_class, now, generations); }
  enqueue({job, job_class, generations, 0, Entry::Place::Reserved, now, line});
}

void JobQueue::note_own_work(JobClass job_class, Instant now, std::size_t generations) {
  own_work_.record(now, static_cast<double>(generations) * to_seconds(estimate(job_class)));
}

void JobQueue::enqueue(const Entry& entry) {
  // Reading ahead only uses idle time, so it is no load.
  if (entry.job_class != JobClass::Read) {
    arrivals_.record(entry.since, static_cast<double>(entry.generations));
  }
  waiting_.push_back(entry);
  if (entry.line == Line::Owner) { ++owners_waiting_; }
  ++waiting_by_class_[index_of(entry.job_class)];
  generations_by_class_[index_of(entry.job_class)] += entry.generations;
}

/// Updates the counts for a job that does not wait any more.
void JobQueue::leave_line(const Entry& entry) {
  if (entry.line == Line::Owner) { --owners_waiting_; }
  --waiting_by_class_[index_of(entry.job_class)];
  generations_by_class_[index_of(entry.job_class)] -= entry.generations;
}

/// Returns the waiting job whose turn it is. Requires that one waits.
std::deque<JobQueue::Entry>::iterator JobQueue::whose_turn() {
  const bool both_wait = owners_waiting_ > 0 && owners_waiting_ < waiting_.size();
  if (!both_wait) {
    owners_in_a_row_ = 0;
    return waiting_.begin();
  }
  const bool owners = owners_in_a_row_ < kOwnersInARow;
  owners_in_a_row_ = owners ? owners_in_a_row_ + 1 : 0;
  return std::ranges::find(waiting_, owners ? Line::Owner : Line::Common, &Entry::line);
}

std::optional<JobQueue::Started> JobQueue::start_next(Instant now) {
  if (waiting_.empty() || running_.size() >= slots_) { return std::nullopt; }
  const auto next = whose_turn();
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
  places_ -= entry.generations;
  bytes_ -= entry.bytes;
}

void JobQueue::end(JobId job, Instant now, bool completed) {
  const auto entry = find(running_, job);
  MURMUR_ASSERT(entry != running_.end());
  if (completed && entry->job_class != JobClass::Read) {
    const auto generations = static_cast<std::int64_t>(entry->generations);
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

Duration JobQueue::wait_estimate() const {
  if (running_.size() < slots_ && waiting_.empty()) { return Duration::zero(); }
  Duration work{0};
  for (const JobClass job_class : kJobClasses) {
    const auto count = static_cast<std::int64_t>(generations_by_class_[index_of(job_class)]);
    work += count * estimate(job_class);
  }
  for (const Entry& entry : running_) {  // on average half of each is done
    work += static_cast<std::int64_t>(entry.generations) * estimate(entry.job_class) / 2;
  }
  return work / static_cast<std::int64_t>(slots_);
}

Duration JobQueue::overrun(Instant now) const {
  if (running_.size() < slots_) { return Duration::zero(); }
  Duration least = Duration::max();
  for (const Entry& entry : running_) {
    const Duration usual = static_cast<std::int64_t>(entry.generations) * estimate(entry.job_class);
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
  MURMUR_ASSERT(places_ <= limits_.jobs);
  MURMUR_ASSERT(bytes_ <= limits_.bytes);
  for (const JobClass job_class : kJobClasses) {
    const auto of_class =
        std::ranges::count(waiting_, job_class, [](const Entry& entry) { return entry.job_class; });
    MURMUR_ASSERT(waiting_by_class_[index_of(job_class)] == static_cast<std::size_t>(of_class));
  }
  const auto owners = std::ranges::count(waiting_, Line::Owner, &Entry::line);
  MURMUR_ASSERT(owners_waiting_ == static_cast<std::size_t>(owners));
  std::size_t own = 0;
  std::size_t reserved = 0;
  const auto count = [&](const Entry& entry) {
    own += entry.place == Entry::Place::Own ? entry.generations : 0U;
    reserved += entry.place == Entry::Place::Reserved ? entry.generations : 0U;
  };
  std::for_each(waiting_.begin(), waiting_.end(), count);
  std::for_each(running_.begin(), running_.end(), count);
  MURMUR_ASSERT(places_ == own + reserved_places_);
  MURMUR_ASSERT(reserved <= reserved_places_);
}

}  // namespace murmur::queueing
