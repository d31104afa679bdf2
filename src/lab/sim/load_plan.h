#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/time.h"
#include "lab/sim/distribution.h"
#include "lab/sim/interval.h"

namespace murmur::sim {

/// The paper's experiment, for real processes and for simulated nodes. Every node's user asks at
/// Poisson times, whether earlier prompts are answered or not.
struct LoadPlan {
  std::size_t nodes = 4;
  std::uint32_t layers = 1;
  std::uint32_t fan_out = 3;
  double arrival_rate_per_s = 1;                 ///< of each user
  Duration warmup = std::chrono::seconds(20);    ///< nothing before it counts
  Duration horizon = std::chrono::seconds(120);  ///< nobody asks after it
};

/// All random values of one run, drawn beforehand.
struct LoadSchedule {
  std::vector<std::vector<Instant>> arrivals;        ///< of each node's user, in order
  std::vector<std::vector<Duration>> service_times;  ///< of each node's jobs, in turn
};

/// `service`, in seconds, has one distribution for all nodes, or one for each. Requires nodes >= 1,
/// arrival_rate_per_s > 0, warmup < horizon.
[[nodiscard]] LoadSchedule draw_schedule(const LoadPlan& plan,
                                         const std::vector<Distribution>& service,
                                         std::uint64_t seed);

/// Returns the generations that one prompt takes: (k+1)M + 1.
[[nodiscard]] std::size_t jobs_per_prompt(const LoadPlan& plan);
/// Returns the lambda per user at which Theorem 1's load, alpha((k+1)M+1)lambda, is `rho`. Requires
/// both > 0.
[[nodiscard]] double arrival_rate_for(const LoadPlan& plan, double rho, double service_mean_s);

/// One sample of one node's queue.
struct QueueSample {
  Instant at;
  std::size_t node = 0;
  std::size_t waiting = 0;
  std::size_t running = 0;
};

/// One user's prompt, as the user saw it.
struct LoadPrompt {
  Instant asked_at;
  Instant ended_at;
  bool answered = false;
};

/// The observable facts of a run. They are the same in real processes and in the simulator, so that
/// both are judged alike.
struct LoadObservation {
  std::vector<QueueSample> samples;  ///< in order, at random times
  std::vector<LoadPrompt> prompts;   ///< all of them, in the order of their ends
  double service_mean_s = 0;         ///< of the generations
};

/// "The window" is from the end of the warm-up to the horizon.
struct LoadFigures {
  std::size_t prompts = 0;       ///< asked in the window
  std::size_t answered = 0;      ///< of these
  double offered_load = 0;       ///< rho of the window's prompts, at the mean service time
  Interval measured_load;        ///< work done per second and slot (of one)
  Interval queue;                ///< waiting and running jobs of a node, as an average over time
  double prompts_in_system = 0;  ///< of one user, as an average over time
  Interval latency_s;            ///< of those answered, here and below
  Interval latency_p50_s;
  Interval latency_p99_s;
  double growth_per_s = 0;  ///< jobs per second that a node's queue gains in the window
};

/// Requires that samples are in order, and a window of a microsecond at least.
[[nodiscard]] LoadFigures figures_of(const LoadPlan& plan, const LoadObservation& seen);

}  // namespace murmur::sim
