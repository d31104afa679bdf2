#include "lab/commands/sim/sim_stability_options.h"

#include <limits>
#include <optional>
#include <vector>

#include "lab/commands/sim/sim_strategy_flags.h"
#include "lab/commands/sim/sim_values.h"
#include "lab/commands/sim/sim_world_flags.h"
#include "lab/sim/expected_load.h"
#include "lab/sim/time_average.h"

namespace murmur::study {
namespace {

const char* const kSummary =
    "Finds by bisection the rate at which queues stop being bounded, and compares it with\n"
    "theory. At each rate, several seeds measure the growth: the share of the arriving\n"
    "prompts by which the backlog grows. If the 95% interval of its mean is below 0.01,\n"
    "queues count as bounded; if it is above, as growing; otherwise the rate is unclear.\n"
    "The result is the largest rate judged bounded and the smallest judged growing. Longer\n"
    "horizons and more seeds bring them closer.";

/// The default duration, in service times of the slowest engine.
constexpr double kSearchServices = 20'000;
constexpr double kShareMin = 1e-6;
constexpr double kShareMax = 1e6;

struct GivenSearch {
  WorldFlags world;
  std::string arrivals = "poisson";
  std::vector<double> shares;
  std::optional<double> horizon_s;
};

void add_search_flags(cli::Options& options, SimStabilityOptions& asked, GivenSearch& given) {
  options.add({"--arrivals", "HOW", "poisson, regular or bursty"},
              cli::choice_into(given.arrivals, {"poisson", "regular", "bursty"}));
  options.add_list({"--shares", "SHARES",
                    "Rates of the users relative to each other; several values: for the nodes in "
                    "turn. The rate that is found is their mean"},
                   reals_into(given.shares, kShareMin, kShareMax, "1"), ',');
  options.add({"--seeds", "N", "Independent repetitions at each rate, on all cores"},
              cli::integer_into(asked.seeds, 2, 1'000));
  options.add(
      {"--precision", "SHARE",
       "Stop when rates with different verdicts are this close, as a share of the lower one"},
      cli::real_into(asked.precision, 0.0001, 1));
  options.add({"--horizon", "SECONDS",
               "Length of a repetition, whose first tenth is left out of the results; default: "
               "20000 service times"},
              cli::real_into(given.horizon_s, 0.001, 1e9));
  options.add(
      {"--seed", "N", "Seed for all random choices"},
      cli::integer_into(asked.experiment.world.seed, 0, std::numeric_limits<std::uint64_t>::max()));
  options.add_switch("--json", asked.json, "Print one JSON object instead");
}

Result<void> complete(const GivenSearch& given, sim::ExperimentOptions& asked) {
  if (auto set = set_world(given.world, asked); !set) { return set.error(); }
  asked.arrivals = *sim::arrival_kind_from(given.arrivals);
  asked.rates_per_s = given.shares.empty() ? std::vector{1.0} : given.shares;
  const double service_s = sim::slowest_service_s(asked);
  if (service_s <= 0) {
    return Error{"--service: must be above 0, since otherwise no rate is too high"};
  }
  asked.horizon = from_seconds(given.horizon_s.value_or(kSearchServices * service_s));
  asked.warm_up = sim::warm_up_of(asked.horizon);
  return {};
}

}  // namespace

Result<SimStabilityOptions, cli::Stop> parse_sim_stability(const cli::CommandLine& line) {
  SimStabilityOptions asked;
  GivenSearch given;
  asked.experiment.world.keeps_completions = false;
  cli::Options options({"sim stability", kSummary, "[FLAGS]",
                        "murmur sim stability -n 4 -M 1 -k 3 --service exp:1\n"
                        "murmur sim stability -M 1 -k 1 --service exp:1,exp:4 --choice capacity\n"
                        "murmur sim stability -M 1 -k 1 --service exp:1 --shares 1,1,2,4"});
  add_plan_flags(options, asked.experiment, given.world);
  add_engine_flags(options, asked.experiment, given.world);
  add_network_flags(options, asked.experiment, given.world);
  add_search_flags(options, asked, given);
  if (auto plain = refuse_strategy_flags(line); !plain) {
    return options.wrong_usage(plain.error().message);
  }
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  if (auto completed = complete(given, asked.experiment); !completed) {
    return options.wrong_usage(completed.error().message);
  }
  return asked;
}

}  // namespace murmur::study
