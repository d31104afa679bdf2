#include <algorithm>
#include <array>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/options/options.h"
#include "lab/commands/commands.h"
#include "lab/commands/sim/sim_options.h"
#include "lab/commands/sim/sim_report.h"
#include "lab/commands/sim/sim_run.h"
#include "lab/commands/sim/sim_seeds.h"
#include "lab/commands/sim/sim_swarm_command.h"

namespace murmur::study {
namespace {

/// Reports a violated guarantee, if there is one. Returns the exit code.
int judged(const SimOptions& sim, const SimResult& result) {
  if (!result.violation) {
    if (sim.check) { std::cerr << "checked: every guarantee held\n"; }
    return cli::kDone;
  }
  std::cerr << violation_text(sim.line, sim.experiment.world.seed, *result.violation) << "\n";
  return cli::kFailed;
}

int run_one(const SimOptions& sim) {
  const Result<SimResult, cli::Stop> result = run_sim(sim);
  if (!result) { return cli::report(result.error()); }
  std::cout << (sim.json ? sim_json(sim, *result) + "\n" : sim_text(sim, *result)) << std::flush;
  return judged(sim, *result);
}

int run_several(const SimOptions& sim) {
  const std::vector<SeedRun> runs = run_seeds(sim);
  std::cout << (sim.json ? seeds_json(runs) + "\n" : seeds_text(runs)) << std::flush;
  int code = cli::kDone;
  for (const SeedRun& run : runs) { code = std::max(code, judged(run.asked, run.result)); }
  return code;
}

int run_flags(const cli::CommandLine& line) {
  const Result<SimOptions, cli::Stop> sim = parse_sim(line);
  if (!sim) { return cli::report(sim.error()); }
  return sim->seeds == 1 ? run_one(*sim) : run_several(*sim);
}

/// Studies with their own name; sim_options.cc mentions them, too.
constexpr std::array<std::pair<std::string_view, int (*)(const cli::CommandLine&)>, 3> kStudies{
    {{"paper", sim_paper_command},
     {"stability", sim_stability_command},
     {"swarm", sim_swarm_command}}};

int run_study(const std::string& name, const cli::CommandLine& rest) {
  std::vector<std::string> known;
  for (const auto& [each, study] : kStudies) {
    if (name == each) { return study(rest); }
    known.emplace_back(each);
  }
  return cli::report("sim",
                     "there is no command sim " + name + cli::did_you_mean(name, known) +
                         " (see murmur sim --help)",
                     cli::kUsage);
}

}  // namespace

int sim_command(const cli::CommandLine& line) {
  if (const auto swarm = swarm_line(line)) { return sim_swarm_command(*swarm); }
  if (line.empty() || line.front().starts_with('-')) { return run_flags(line); }
  return run_study(line.front(), {line.begin() + 1, line.end()});
}

}  // namespace murmur::study
