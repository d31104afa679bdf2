#include "lab/commands/sim/sim_swarm_options.h"

#include <algorithm>
#include <string_view>

#include "engine/core_use.h"
#include "lab/sim/swarm.h"

namespace murmur::study {

Result<SimSwarmOptions, cli::Stop> parse_sim_swarm(const cli::CommandLine& line) {
  constexpr std::uint64_t kSeedsMax = 100'000'000;
  constexpr std::size_t kJobsMax = 1024;
  SimSwarmOptions asked;
  asked.jobs = std::clamp<std::size_t>(engine::CoreUse().cores(), 1, kJobsMax);
  cli::Options options(
      {"sim swarm",
       "Simulates a small cluster for each seed, with random nodes, load, network, limits and\n"
       "faults, and checks every guarantee. Each simulation runs twice and must give the same\n"
       "trace. For each violation, prints a command that reproduces it, and exits with code 1.",
       "[FLAGS]", "murmur sim swarm --seeds 1000"});
  options.add({"--seeds", "N", "Number of seeds"}, cli::integer_into(asked.seeds, 1, kSeedsMax));
  options.add({"--first-seed", "N", "The first seed; the others follow it"},
              cli::integer_into(asked.first_seed, 0, UINT64_MAX - kSeedsMax));
  options.add({"--jobs", "N", "Simulations at the same time; default: one for each core"},
              cli::integer_into(asked.jobs, 1, kJobsMax));
  options.add_switch("--json", asked.json, "Print one JSON object instead");
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  return asked;
}

Result<SimOptions, cli::Stop> parse_swarm_life(const cli::CommandLine& line) {
  SimOptions sim;
  std::optional<double> until_s;
  std::uint64_t seed = 1;
  std::string scenario;
  cli::Options options({"sim --scenario swarm",
                        "Repeats one simulation of murmur sim swarm, with all checks.",
                        "--seed N [FLAGS]", "murmur sim --scenario swarm --seed 17 --until 20"});
  options.add({"--scenario", "swarm", "Draw everything from the seed"}, cli::text_into(scenario));
  options.add({"--seed", "N", "Seed of the simulation"}, cli::integer_into(seed, 0, UINT64_MAX));
  options.add({"--until", "SECONDS", "Stop the simulation at this time"},
              cli::real_into(until_s, 0.000001, 1e9));
  options.add({"--trace", "FILE", "Write all events to this file, as JSON lines"},
              cli::text_into(sim.trace));
  options.add_switch("--check", sim.check, "Always on here");
  options.add_switch("--json", sim.json, "Print one JSON object instead");
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  sim.line = arguments->from_environment;
  sim.experiment = sim::draw_swarm(seed);
  if (until_s) { sim.experiment.until = from_seconds(*until_s); }
  sim.check = true;
  return sim;
}

std::optional<cli::CommandLine> swarm_line(const cli::CommandLine& line) {
  constexpr std::string_view kFlag = "--swarm";
  cli::CommandLine swarm = line;
  for (std::string& word : swarm) {
    const bool is_flag = word == kFlag || word.starts_with("--swarm=");
    if (!is_flag) { continue; }
    word = "--seeds" + word.substr(kFlag.size());
    return swarm;
  }
  return std::nullopt;
}

}  // namespace murmur::study
