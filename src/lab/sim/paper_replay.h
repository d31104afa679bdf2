#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "base/time.h"
#include "lab/sim/interval.h"
#include "lab/sim/stability.h"

namespace murmur::sim {

// The experiment of the paper (Mitra, Kaswan, Ulukus 2024): four users, who each ask every four
// seconds on average, and ten prompts of AlpacaEval in all.
inline constexpr std::size_t kPaperNodes = 4;
inline constexpr std::size_t kPaperPrompts = 10;
inline constexpr double kPaperArrivalRatePerS = 0.25;  ///< of each user

/// A configuration of the paper, and the results that the paper reports.
struct PaperRow {
  std::uint32_t table = 1;    ///< 1: the same model everywhere; 2: four different ones
  std::uint32_t layers = 0;   ///< M
  std::uint32_t fan_out = 0;  ///< k; 0 without layers
  double latency_mean_s = 0;
  double queue_mean = 0;
};

/// Tables I and II, in the paper's order.
inline constexpr std::array<PaperRow, 14> kPaperRows{{{1, 0, 0, 94.01, 0.60},
                                                      {1, 1, 1, 329.92, 2.04},
                                                      {1, 1, 2, 484.81, 3.28},
                                                      {1, 2, 1, 603.43, 2.32},
                                                      {1, 2, 2, 790.01, 4.80},
                                                      {1, 1, 3, 578.88, 3.74},
                                                      {1, 2, 3, 1074.28, 5.78},
                                                      {2, 0, 0, 409.58, 1.71},
                                                      {2, 1, 1, 806.88, 2.36},
                                                      {2, 1, 2, 1112.33, 2.72},
                                                      {2, 2, 1, 1357.74, 1.83},
                                                      {2, 2, 2, 1971.50, 3.07},
                                                      {2, 1, 3, 1292.73, 2.92},
                                                      {2, 2, 3, 2274.59, 4.21}}};

/// Returns (k+1)M + 1: the jobs that a prompt makes.
[[nodiscard]] constexpr std::size_t jobs_per_prompt(const PaperRow& row) {
  return jobs_per_prompt(RunShape{row.layers, row.fan_out});
}

/// Figures that are counted as in the paper's code, on average over the repetitions
/// (reference_replay.h).
struct ReferenceFigures {
  Spread latency_s;
  Spread queue;
  // The same with step by step better counting; means over the repetitions.
  double queue_by_latest_end = 0;
  double queue_complete = 0;
  double waiting = 0;
};

/// A row of the paper's tables, replayed with the service time that gives its mean latency.
struct RowReplay {
  PaperRow row;
  Duration service_time{0};  ///< alpha, fitted; the same for every generation
  double offered_load = 0;   ///< rho of Theorem 1
  // The event-driven system, which Algorithm 1 describes: shipped nodes on virtual time.
  Spread latency_s;
  Spread waiting;  ///< jobs per node that wait, over the time until the last answer
  Spread jobs;     ///< jobs per node that wait or run, likewise
  /// With the same arrivals.
  ReferenceFigures reference;
};

/// A row of Table II, as if its models also had different speeds. Counted only as in the paper's
/// code.
struct UnlikeReplay {
  Duration service_time{0};  ///< fitted; of the fast devices
  Spread queue;
};
/// The service times of the devices in an UnlikeReplay, as multiples.
inline constexpr std::array<int, kPaperNodes> kUnlikeServiceTimes{1, 1, 2, 2};

/// Returns `count` seeds that follow from one.
[[nodiscard]] std::vector<std::uint64_t> seeds_from(std::uint64_t seed, std::size_t count);

/// How often replay_row() goes through the seeds; after each time it calls `on_pass`.
inline constexpr std::size_t kPassesPerRow = 19;

/// Fits the service time to the row's latency by bisection, with the ten prompts repeated for each
/// of the seeds, and measures there. Requires at least one seed.
[[nodiscard]] RowReplay replay_row(const PaperRow& row, std::span<const std::uint64_t> seeds,
                                   const std::function<void()>& on_pass);
[[nodiscard]] UnlikeReplay replay_unlike(const PaperRow& row, std::span<const std::uint64_t> seeds);

/// One repetition of the row's ten prompts by shipped nodes.
struct EventRun {
  Duration latency_mean{0};
  Duration until{0};       ///< the last answer
  double job_seconds = 0;  ///< of waiting and running jobs, over all nodes
};
[[nodiscard]] EventRun run_row(const PaperRow& row, Duration service_time, std::uint64_t seed);

}  // namespace murmur::sim
