#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <vector>

#include "answers/run/strategy.h"
#include "base/time.h"
#include "lab/sim/faults.h"
#include "lab/sim/floods.h"
#include "lab/sim/interval.h"
#include "lab/sim/littles_law.h"
#include "lab/sim/meter.h"
#include "lab/sim/world.h"

namespace murmur::sim {

/// Returns the plan of the paper's Algorithm 1: always synthesis, and every layer waits for all of
/// its proposals, however long. The theory requires fan_out < nodes.
[[nodiscard]] moa::Plan paper_plan(std::uint32_t layers, std::uint32_t fan_out);

/// A world, its users and faults, and how long it is observed.
struct ExperimentOptions {
  WorldOptions world;
  moa::Plan plan = paper_plan(1, 3);
  ArrivalKind arrivals = ArrivalKind::Poisson;
  std::vector<double> rates_per_s{0.05};  ///< prompts of each user, of the hosts in turn
  std::shared_ptr<const std::vector<std::vector<Instant>>> trace;  ///< of ArrivalKind::Trace
  Distribution prompt_tokens = Distribution::constant(1);
  std::optional<Distribution> patience;    ///< seconds until a user hangs up; without: they wait
  std::uint64_t prompts_max = UINT64_MAX;  ///< of all users together
  FaultModel faults;                       ///< until the horizon
  BatchLoad batches;
  std::vector<FloodPrompt> floods;  ///< in order of time, besides the users and with their plan
  Duration horizon = std::chrono::hours(1);
  Duration warm_up{0};  ///< does not count; below the horizon
  /// If this is before the horizon, the run and the measurement end here. Users and faults are
  /// those of the whole run.
  Duration until = Duration::max();
};

/// A class of work, over all nodes.
struct ClassReport {
  queueing::JobClass job_class;
  std::uint64_t served = 0;
  double service_time_s = 0;  ///< mean, as measured; 0 if none was served
};

struct ExperimentReport {
  static constexpr Interval kUnknown{std::numeric_limits<double>::quiet_NaN(),
                                     -std::numeric_limits<double>::infinity(),
                                     std::numeric_limits<double>::infinity()};

  // From the end of the warm-up to the horizon.
  Interval queue;         ///< waiting and running jobs of a node, averaged over time and nodes
  Interval open_prompts;  ///< of a node's user, averaged over time and nodes
  // From submission to answer; NaN if nothing was answered.
  Interval latency_s = kUnknown;
  Interval latency_p50_s = kUnknown;
  Interval latency_p99_s = kUnknown;
  std::uint64_t completed = 0;       ///< prompts that were answered
  std::uint64_t failed = 0;          ///< those whose user hung up included
  std::vector<ClassReport> classes;  ///< that occurred
  double utilisation = 0;            ///< share of the time that slots were taken, over all nodes
  /// The work that arrived, in seconds per second and slot, at the hosts that are busiest in
  /// theory; without a theory, at the busiest one.
  double rho_measured = 0;
  // As in expected_load.h; NaN without has_theory(), and for a trace of arrivals, whose rates are
  // not known beforehand.
  double rho_theorem = std::numeric_limits<double>::quiet_NaN();
  double rho_corrected = std::numeric_limits<double>::quiet_NaN();
  LittlesLaw littles_law;  ///< of jobs
  /// How many prompts each user's backlog gains per second, as a share of those that arrive.
  double growth = 0;
  /// Whether `growth` is below kGrowthMax; empty if the window is too short to tell.
  std::optional<bool> bounded;
  // For the whole run.
  std::uint64_t submitted = 0;
  std::uint64_t events = 0;
  Duration simulated{0};
  std::uint64_t trace_hash = 0;
};

/// Backlogs count as bounded if they grow by less than this share of the prompts that arrive.
inline constexpr double kGrowthMax = 0.01;
/// Growth is not judged in a window of fewer service times of the slowest engine than this.
inline constexpr double kServicesToTell = 1000;

/// Called now and then with the progress, a share in [0, 1].
using OnProgress = std::function<void(double)>;

class Experiment {
 public:
  /// Requires warm_up < horizon, and rates > 0 unless arrivals are a trace.
  explicit Experiment(const ExperimentOptions& options);
  /// For checkers and traces, before run().
  [[nodiscard]] World& world() { return world_; }
  /// Runs to the horizon, or until it is stopped. May be called once.
  ExperimentReport run(const OnProgress& on_progress = {});

 private:
  /// Runs the world, and submits the prompts of floods when they are due.
  void run_until(Instant end);
  [[nodiscard]] ExperimentReport report() const;
  [[nodiscard]] std::vector<ClassReport> class_reports() const;
  void judge(ExperimentReport& report) const;
  [[nodiscard]] double measured_load() const;
  [[nodiscard]] double measured_load(const std::vector<std::size_t>& hosts) const;

  ExperimentOptions options_;
  Duration from_;  // where measuring begins,
  Duration end_;   // and where it ends, with the run
  World world_;
  Meter meter_;
  SojournMeter sojourns_;
  std::size_t flooded_ = 0;  // prompts of floods that have come
};

[[nodiscard]] ExperimentReport run_experiment(const ExperimentOptions& options);

}  // namespace murmur::sim
