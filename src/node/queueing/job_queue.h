#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <optional>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "node/queueing/demand.h"
#include "node/queueing/service_times.h"
#include "node/queueing/shares.h"

namespace murmur::queueing {

struct Admitted {
  Duration wait_estimate;  ///< zero while nothing was measured
};
struct Rejected {
  Duration retry_after;  ///< estimated time until there is room for it; whole seconds
};
using Admission = std::variant<Admitted, Rejected>;

/// Returns the client whose turns a job of this client takes: all with program 0 share those of
/// ClientId{}.
[[nodiscard]] ClientId turn_of(ClientId client);

/// The one queue of a node, bounded in jobs and in bytes, in front of `slots` service positions
/// (the paper's server is slots = 1). Clients share its room (shares.h) and take turns in each of
/// its lines (shares.h). It knows the id, the class and the client of a job, but not its text.
///
/// Most jobs are one generation. A list of prompts, or several answers to one prompt, is one job of
/// many generations: it takes that many places, and its wait and its service time depend on them.
///
/// A run reserves its places when it is accepted and keeps them until it ends. Its own jobs use
/// only these places. So an accepted run is never refused half-way, and the bound still
/// holds.
class JobQueue {
 public:
  /// How many jobs of the owner's line may start in a row while the common line waits.
  static constexpr std::size_t kOwnersInARow = 3;

  /// Requires slots >= 1.
  JobQueue(QueueLimits limits, std::size_t slots);

  /// Returns whether an empty queue could hold this much of one client.
  [[nodiscard]] bool could_hold(std::size_t bytes, std::size_t generations) const {
    return generations <= limits_.jobs && bytes <= limits_.bytes;
  }
  [[nodiscard]] const QueueLimits& limits() const { return limits_; }

  /// Puts a job into its line, unless there is no room for its client.
  [[nodiscard]] Admission offer(JobId job, JobClass job_class, const Demand& demand, Instant now,
                                Line line = Line::Common);

  /// Reserves places for later, without queueing a job, unless there is no room for its client.
  [[nodiscard]] std::optional<Rejected> reserve(const Demand& demand, Instant now);
  /// Releases the places that one reserve() took. Requires that no job uses them.
  void release(const Demand& demand);
  /// Puts a job into its line, in places that were reserved for at least as many generations. The
  /// demand's bytes do not count again.
  void push_reserved(JobId job, JobClass job_class, const Demand& demand, Instant now,
                     Line line = Line::Common);

  struct Started {
    JobId job;
    JobClass job_class;
    Duration queue_wait;
  };
  /// Starts the waiting job whose turn it is, if a slot is free.
  [[nodiscard]] std::optional<Started> start_next(Instant now);

  /// Ends a running job. `completed` says whether its time is a measurement of its class (a
  /// cancelled job's is not). Requires that it runs.
  void end(JobId job, Instant now, bool completed);
  /// Frees the place of a running job that nobody wants any more. If the place was reserved, its
  /// run may queue its next job there. The slot stays taken until end(). Requires that the job
  /// runs.
  void abandon(JobId job);
  /// Removes a waiting job. Returns false if it is not waiting.
  [[nodiscard]] bool withdraw(JobId job);

  [[nodiscard]] std::size_t waiting() const { return waiting_.size(); }
  [[nodiscard]] std::size_t waiting(JobClass job_class) const {
    return waiting_by_class_[static_cast<std::size_t>(job_class)];
  }
  [[nodiscard]] std::size_t running() const { return running_.size(); }
  [[nodiscard]] std::size_t slots() const { return slots_; }
  [[nodiscard]] bool is_busy() const { return running_.size() >= slots_; }
  /// Returns the waiting jobs: first the owner's line, then the common one, each in its order.
  [[nodiscard]] std::vector<JobId> waiting_jobs() const;
  /// Returns how long a job that arrives now would wait; zero while nothing was measured.
  [[nodiscard]] Duration wait_estimate() const;
  /// Returns the same for this client's job in the common line, which may pass those of others.
  [[nodiscard]] Duration wait_estimate(ClientId client) const;
  /// Returns by how much every slot's job has exceeded its usual time; zero if a slot is free. Such
  /// a job, for example with a long prompt, will probably go on for as long again. The usual
  /// time is zero until it was measured. This guess helps to choose a node, but refuses no job.
  [[nodiscard]] Duration overrun(Instant now) const;
  [[nodiscard]] const ServiceTimes& service_times() const { return service_times_; }
  /// Returns the recent arrival rate, in generations per second.
  [[nodiscard]] double arrival_rate_per_s(Instant now) const { return arrivals_.per_second(now); }
  /// Returns the measured load: the work that arrives per second and slot, in seconds. The queue
  /// stays bounded if it is below 1. Zero while nothing was measured.
  [[nodiscard]] double measured_load(Instant now) const;
  /// Returns the part of the load that the node's own user causes with runs and plain requests, and
  /// that other nodes cannot take over. It is a slow average.
  [[nodiscard]] double own_load(Instant now) const;

  /// Stops the process if the bounds or the counts are broken.
  void check_invariants() const;

 private:
  struct Entry {
    JobId job;
    JobClass job_class;
    Demand demand;
    enum class Place { Own, Reserved, None } place;  // None: abandoned
    Instant since;  // the arrival of a waiting job, the start of a running one
    Line line;
  };

  [[nodiscard]] std::optional<Rejected> take_room(const Demand& demand, Instant now);
  [[nodiscard]] FairLine& line_of(const Entry& entry) {
    return entry.line == Line::Owner ? owners_ : common_;
  }
  /// Returns the wait if this share of the waiting jobs goes first.
  [[nodiscard]] Duration wait_behind(double share) const;
  void note_own_work(JobClass job_class, Instant now, std::size_t generations);
  void enqueue(const Entry& entry);
  void leave_line(const Entry& entry);
  [[nodiscard]] JobId whose_turn();
  void forget(const Entry& entry);
  [[nodiscard]] Duration estimate(JobClass job_class) const;

  QueueLimits limits_;
  std::size_t slots_;
  Shares shares_;
  std::deque<Entry> waiting_;  // in order of arrival
  FairLine owners_;
  FairLine common_;
  std::array<std::size_t, kJobClasses.size()> waiting_by_class_{};
  std::array<std::size_t, kJobClasses.size()> generations_by_class_{};  // of waiting jobs
  std::size_t owners_in_a_row_ = 0;  // started while the common line waited
  std::vector<Entry> running_;
  std::size_t reserved_parts_ = 0;
  std::size_t reserved_places_ = 0;
  ServiceTimes service_times_;
  ArrivalRate arrivals_;
  ArrivalRate own_work_;  // in seconds of service
};

}  // namespace murmur::queueing
