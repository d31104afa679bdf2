#include "lab/commands/sim/sim_run.h"

#include <unistd.h>

#include <chrono>

#include "cli/options/exit_code.h"
#include "cli/terminal/output.h"
#include "lab/commands/progress.h"
#include "lab/commands/sim/sim_trace.h"
#include "lab/sim/checkers.h"

namespace murmur::study {
namespace {

using Clock = std::chrono::steady_clock;

sim::ExperimentOptions lived(const SimOptions& sim) {
  return sim.check ? sim::with_traces(sim.experiment) : sim.experiment;
}

SimResult live(const SimOptions& sim, sim::Experiment& experiment,
               const sim::OnProgress& on_progress) {
  std::optional<sim::Checkers> checkers;
  if (sim.check) { checkers.emplace(experiment.world(), sim.experiment.world); }
  const Clock::time_point began = Clock::now();
  SimResult result;
  result.report = experiment.run(on_progress);
  result.took = Clock::now() - began;
  if (!checkers) { return result; }
  checkers->drain(sim::drain_patience(sim.experiment), Instant(sim.experiment.until));
  result.violation = checkers->violation();
  return result;
}

SimResult live_shown(const SimOptions& sim, sim::Experiment& experiment) {
  cli::Output errors(STDERR_FILENO);
  if (!errors.is_terminal()) { return live(sim, experiment, {}); }
  constexpr std::size_t kWhole = 100;
  Progress progress(errors);
  progress.begin({.unit = "% simulated", .steps = kWhole});
  return live(sim, experiment,
              [&](double share) { progress.show(static_cast<std::size_t>(share * kWhole)); });
}

}  // namespace

SimResult live_sim(const SimOptions& sim) {
  sim::Experiment experiment(lived(sim));
  return live(sim, experiment, {});
}

Result<SimResult, cli::Stop> run_sim(const SimOptions& sim) {
  sim::Experiment experiment(lived(sim));
  if (sim.trace.empty()) { return live_shown(sim, experiment); }
  SimTrace trace(sim.trace);
  if (!trace.good()) {
    return cli::Stop{cli::kUsage, "murmur sim: --trace: cannot write " + sim.trace};
  }
  trace.begin(sim.experiment);
  experiment.world().observe(trace);
  SimResult result = live_shown(sim, experiment);
  trace.flush();
  if (!trace.good()) {
    return cli::Stop{cli::kFailed,
                     "murmur sim: --trace: " + sim.trace + " could not be written completely"};
  }
  return result;
}

}  // namespace murmur::study
