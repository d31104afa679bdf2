#include "lab/commands/sim/sim_options.h"

#include <algorithm>
#include <cstdio>
#include <limits>
#include <utility>

#include "cli/options/options.h"
#include "lab/commands/sim/sim_strategy_flags.h"
#include "lab/commands/sim/sim_swarm_command.h"
#include "lab/commands/sim/sim_values.h"
#include "lab/commands/sim/sim_world_flags.h"
#include "lab/sim/expected_load.h"
#include "lab/sim/topology.h"

namespace murmur::study {
namespace {

const char* const kSimExample =
    "murmur sim -n 4 -M 2 -k 3 --rate 0.05 --service exp:2 --network wifi --seed 7\n"
    "murmur sim --scenario scenarios/partitions.toml --check\n"
    "murmur sim swarm --seeds 1000\n"
    "murmur sim stability -M 1 -k 3 --service exp:1";

constexpr double kRateMax = 1e6;
constexpr double kFaultRateMax = 1;
constexpr std::uint64_t kSeedsMax = 100'000;

/// The default duration, in service times of the slowest engine.
constexpr double kHorizonServices = 20'000;
constexpr double kWindowMin_s = 0.001;

/// The flags as given; complete() turns them into an experiment.
struct Given {
  WorldFlags world;
  StrategyFlags strategy;
  std::vector<double> rates;
  std::string arrivals = "poisson";
  std::optional<std::size_t> queue_jobs;
  std::optional<std::uint64_t> prompts;
  std::optional<double> layer_deadline_s;
  std::optional<double> horizon_s;
  std::optional<double> warm_up_s;
  std::optional<double> until_s;
};

void add_load_flags(cli::Options& options, sim::ExperimentOptions& asked, Given& given) {
  options.add({"--layer-deadline", "SECONDS", "Time limit for a layer; default: none"},
              cli::real_into(given.layer_deadline_s, 0.001, 1e9));
  options.add_list(
      {"--rate", "PER_S", "Prompts of each user; several values: for the nodes in turn"},
      reals_into(given.rates, 1e-9, kRateMax, "0.05"), ',');
  options.add({"--arrivals", "HOW",
               "poisson, regular, bursty, or a file with SECONDS NODE on each line, nodes from 1"},
              cli::text_into(given.arrivals));
  options.add({"--patience", "DIST", "Seconds after which a user hangs up; default: never"},
              patience_into(asked.patience));
  options.add({"--prompts", "N", "Users stop asking after N prompts in total"},
              cli::integer_into(given.prompts, 1, UINT64_MAX));
  options.add({"--queue-jobs", "N", "Maximum number of jobs in a node's queue; default: no limit"},
              cli::integer_into(given.queue_jobs, 1, 1'000'000));
}

void add_fault_flags(cli::Options& options, sim::FaultModel& faults) {
  const auto rate = [](double& into) { return cli::real_into(into, 0, kFaultRateMax); };
  options.add({"--crashes", "PER_S", "How often a node crashes; it starts again"},
              rate(faults.crashes_per_s));
  options.add({"--slow", "PER_S", "How often an engine becomes ten times slower"},
              rate(faults.slow_per_s));
  options.add({"--stuck", "PER_S", "How often an engine hangs"}, rate(faults.stuck_per_s));
  options.add({"--engine-crashes", "PER_S", "How often an engine crashes; it comes back"},
              rate(faults.engine_crashes_per_s));
  options.add({"--clock-jumps", "PER_S", "How often a clock jumps ahead"},
              rate(faults.clock_jumps_per_s));
  options.add({"--partitions", "PER_S", "How often the network splits into two parts"},
              rate(faults.partitions_per_s));
  options.add({"--fault-lasts", "SECONDS", "Average duration of these faults"},
              cli::seconds_into(faults.lasts_mean));
}

void add_run_flags(cli::Options& options, SimOptions& sim, Given& given) {
  options.add(
      {"--horizon", "SECONDS",
       "Time at which users stop asking; default: 20000 service times of the slowest engine, or "
       "the end of the --arrivals file; required if queues would grow without bound"},
      cli::real_into(given.horizon_s, 0.001, 1e9));
  options.add({"--warmup", "SECONDS",
               "Time at the start that is left out of the results; default: a tenth of --horizon, "
               "or 0 with --prompts"},
              cli::real_into(given.warm_up_s, 0, 1e9));
  options.add({"--until", "SECONDS", "Stop the simulation at this time"},
              cli::real_into(given.until_s, 0.000001, 1e9));
  options.add_file(
      {"--scenario", "FILE",
       "Read flags from this file first; the word swarm: draw all of them from the seed"});
  options.add_switch("--check", sim.check, "Check that every guarantee holds");
  options.add({"--trace", "FILE", "Write all events to this file, as JSON lines"},
              cli::text_into(sim.trace));
  options.add(
      {"--seed", "N", "Seed for all random choices"},
      cli::integer_into(sim.experiment.world.seed, 0, std::numeric_limits<std::uint64_t>::max()));
  options.add(
      {"--seeds", "N", "Run N seeds from --seed on, on all cores, and print the means over them"},
      cli::integer_into(sim.seeds, 1, kSeedsMax));
  options.add_switch("--json", sim.json, "Print one JSON object instead");
}

Result<void> set_arrivals(const Given& given, sim::ExperimentOptions& asked) {
  if (!given.rates.empty()) { asked.rates_per_s = given.rates; }
  if (const auto kind = sim::arrival_kind_from(given.arrivals)) {
    asked.arrivals = *kind;
    return {};
  }
  auto times = read_arrivals(given.arrivals, asked.world.nodes);
  if (!times) { return Error{"--arrivals: " + times.error().message}; }
  asked.arrivals = sim::ArrivalKind::Trace;
  asked.trace = std::make_shared<const ArrivalTimes>(*std::move(times));
  return {};
}

/// Returns the time one second after the last arrival, in seconds.
double end_of(const ArrivalTimes& times) {
  Instant last;
  for (const auto& of_node : times) {
    if (!of_node.empty()) { last = std::max(last, of_node.back()); }
  }
  return to_seconds(last.since_start()) + 1;
}

Result<void> set_times(const Given& given, sim::ExperimentOptions& asked) {
  if (!given.horizon_s) {
    const bool is_exact = sim::has_theory(asked);
    const double load = is_exact ? sim::corrected_load(asked) : sim::least_load(asked);
    const bool ends = given.prompts || asked.arrivals == sim::ArrivalKind::Trace;
    // The theory does not cover non-uniform choice.
    const bool has_bound = given.queue_jobs || given.world.choice != "uniform";
    if (load >= 1 && !ends && !has_bound) {
      char text[96];
      std::snprintf(text, sizeof text,
                    "--horizon: must be given where rho is 1 or more (here it is %s%.3g)",
                    is_exact ? "" : "at least ", load);
      return Error{text};
    }
  }
  const double horizon_s = given.horizon_s.value_or(
      asked.trace ? end_of(*asked.trace) : kHorizonServices * sim::slowest_service_s(asked));
  asked.horizon = from_seconds(horizon_s);
  const double warm_up_s = given.warm_up_s.value_or(given.prompts ? 0 : horizon_s / 10);
  if (warm_up_s > horizon_s - kWindowMin_s) {
    return Error{"--warmup: must be at least a millisecond below --horizon"};
  }
  asked.warm_up = from_seconds(warm_up_s);
  return {};
}

Result<void> check_seeds(const SimOptions& sim) {
  if (sim.seeds > 1 && !sim.trace.empty()) {
    return Error{"--trace: needs a single seed, and --seeds asks for " + std::to_string(sim.seeds)};
  }
  if (sim.experiment.world.seed > UINT64_MAX - (sim.seeds - 1)) {
    return Error{"--seeds: the last seed would exceed 64 bits"};
  }
  return {};
}

Result<void> complete(const Given& given, SimOptions& sim) {
  sim::ExperimentOptions& asked = sim.experiment;
  if (auto set = set_world(given.world, asked); !set) { return set.error(); }
  if (auto set = set_strategy(given.strategy, asked); !set) { return set.error(); }
  if (auto set = set_arrivals(given, asked); !set) { return set.error(); }
  asked.prompts_max = given.prompts.value_or(UINT64_MAX);
  if (given.queue_jobs) { asked.world.queue_limits.jobs = *given.queue_jobs; }
  if (given.layer_deadline_s) { asked.plan.layer_deadline = from_seconds(*given.layer_deadline_s); }
  if (given.until_s) { asked.until = from_seconds(*given.until_s); }
  sim.draws_topology = draws_topology(given.world);
  if (auto set = check_seeds(sim); !set) { return set.error(); }
  return set_times(given, asked);
}

Result<SimOptions, cli::Stop> parse_flags(const cli::CommandLine& line) {
  SimOptions sim;
  Given given;
  sim.experiment.world.keeps_completions = false;
  cli::Options options(
      {"sim",
       "Simulates nodes whose users ask at random times, on virtual time and with the same\n"
       "code that runs in a node. The same flags and seed give the same trace hash.\n"
       "murmur sim paper repeats the experiments of the paper's tables. murmur sim stability\n"
       "finds the rate at which queues stop being bounded. murmur sim swarm checks every\n"
       "guarantee in many random scenarios.",
       "[paper | stability | swarm] [FLAGS]", kSimExample});
  add_plan_flags(options, sim.experiment, given.world);
  add_strategy_flags(options, given.strategy);
  add_load_flags(options, sim.experiment, given);
  add_engine_flags(options, sim.experiment, given.world);
  add_network_flags(options, sim.experiment, given.world);
  add_fault_flags(options, sim.experiment.faults);
  add_run_flags(options, sim, given);
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    const auto& stray = arguments->words.empty() ? arguments->after_dashes : arguments->words;
    return options.wrong_usage("takes flags only, not \"" + stray.front() + "\"");
  }
  sim.line = arguments->from_environment;
  if (auto completed = complete(given, sim); !completed) {
    return options.wrong_usage(completed.error().message);
  }
  return sim;
}

}  // namespace

SimOptions with_seed(SimOptions sim, std::uint64_t seed) {
  sim::WorldOptions& world = sim.experiment.world;
  world.seed = seed;
  if (sim.draws_topology) {
    Rng rng(seed);
    world.topology = sim::random_regular(world.nodes, world.topology.front().size(), rng);
  }
  sim.seeds = 1;
  return sim;
}

Result<SimOptions, cli::Stop> parse_sim(const cli::CommandLine& line) {
  const bool is_swarm = cli::value_in(line, "--scenario") == kSwarmScenario;
  auto sim = is_swarm ? parse_swarm_life(line) : parse_flags(line);
  if (sim) { sim->line.insert(sim->line.end(), line.begin(), line.end()); }
  return sim;
}

}  // namespace murmur::study
