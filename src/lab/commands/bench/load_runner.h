#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "cli/demo/local_nodes.h"
#include "lab/commands/bench/load_users.h"
#include "lab/commands/progress.h"
#include "lab/sim/load_figures.h"
#include "lab/sim/load_plan.h"

namespace murmur::study {

/// Counts how the prompts of a run ended, and the work for them.
struct LoadCounts {
  std::size_t asked = 0;
  std::size_t answered = 0;
  std::size_t refused = 0;         ///< because a queue was full
  std::size_t failed = 0;          ///< for any other reason
  std::size_t unfinished = 0;      ///< broken off by this command, long after the horizon
  std::string failure;             ///< the first failure's message
  std::size_t generations = 0;     ///< completed ones, from the answers' traces
  std::size_t left_in_queues = 0;  ///< jobs in the nodes' queues after the last answer
  Duration late_max{0};            ///< the longest delay between a prompt's planned and real start
};

struct LoadRun {
  sim::LoadObservation seen;                   ///< service_mean_s is the mean over all generations
  std::vector<std::vector<double>> service_s;  ///< for each node's generations
  LoadCounts counts;
};

/// Sends the prompts as scheduled, whether or not earlier ones are answered, observes the queues
/// until the horizon, and waits for every prompt to end. Fails if a node cannot be observed, or if
/// the user cancels.
[[nodiscard]] Result<LoadRun> run_load(cli::CommandContext& command, const cli::LocalNodes& nodes,
                                       const sim::LoadPlan& plan, const sim::LoadSchedule& schedule,
                                       const LoadQuestions& questions, std::uint64_t seed,
                                       Progress& progress);

}  // namespace murmur::study
