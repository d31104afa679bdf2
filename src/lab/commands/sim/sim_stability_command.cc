#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <optional>

#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "lab/commands/all_cores.h"
#include "lab/commands/commands.h"
#include "lab/commands/progress.h"
#include "lab/commands/sim/sim_stability_options.h"
#include "lab/commands/sim/sim_stability_report.h"
#include "lab/sim/paper_replay.h"

namespace murmur::study {
namespace {

using Clock = std::chrono::steady_clock;

/// The results at all rates so far.
class Search {
 public:
  Search(const SimStabilityOptions& asked, cli::Output& errors)
      : asked_(asked),
        seeds_(sim::seeds_from(asked.experiment.world.seed, asked.seeds)),
        progress_(errors) {}

  /// Returns nothing if the result stays unclear.
  std::optional<SimStabilityResult> run();

 private:
  sim::GrowthTest test(double rate_per_s);

  const SimStabilityOptions& asked_;
  std::vector<std::uint64_t> seeds_;
  Progress progress_;
};

std::optional<SimStabilityResult> Search::run() {
  SimStabilityResult result;
  result.theory = sim::rate_bounds(asked_.experiment);
  sim::CriticalRateSearch search(result.theory.corrected, asked_.precision);
  while (const std::optional<double> rate = search.next()) {
    const sim::GrowthTest tested = test(*rate);
    result.judged.push_back({*rate, tested});
    search.judge(*rate, tested.verdict);
  }
  progress_.end();
  const auto found = search.found();
  if (!found) { return std::nullopt; }
  result.found = *found;
  return result;
}

sim::GrowthTest Search::test(double rate_per_s) {
  char name[64];
  std::snprintf(name, sizeof name, " seeds at %.4g prompts/s", rate_per_s);
  progress_.begin({.unit = name, .steps = seeds_.size()});
  std::vector<double> growths(seeds_.size());
  on_all_cores(
      seeds_.size(),
      [&](std::size_t i) { growths[i] = sim::growth_at(asked_.experiment, rate_per_s, seeds_[i]); },
      [&](std::size_t done) { progress_.show(done); });
  return sim::test_growth(growths, sim::kGrowthMax);
}

}  // namespace

int sim_stability_command(const cli::CommandLine& line) {
  const Result<SimStabilityOptions, cli::Stop> asked = parse_sim_stability(line);
  if (!asked) { return cli::report(asked.error()); }
  const Clock::time_point began = Clock::now();
  cli::Output errors(STDERR_FILENO);
  std::optional<SimStabilityResult> result = Search(*asked, errors).run();
  if (!result) {
    return cli::report(
        "sim stability",
        "the verdict is unclear at every rate; use a longer --horizon or more --seeds",
        cli::kFailed);
  }
  result->took = Clock::now() - began;
  cli::Output output(STDOUT_FILENO);
  output.write(asked->json ? stability_json(*asked, *result) + "\n"
                           : stability_text(*asked, *result));
  return output.closed() ? output.exit_code_of_closed() : cli::kDone;
}

}  // namespace murmur::study
