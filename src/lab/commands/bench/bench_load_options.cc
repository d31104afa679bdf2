#include "lab/commands/bench/bench_load_options.h"

#include <cstdio>
#include <limits>
#include <optional>

#include "node/wire/headers.h"

namespace murmur::study {
namespace {

constexpr std::uint32_t kLoadNodesMax = 32;  // each is a process
constexpr std::uint32_t kSimulationsMax = 1'000'000;
constexpr double kRhoMin = 0.01;
constexpr double kRhoMax = 10;
constexpr double kServiceMinS = 0.001;
constexpr double kServiceMaxS = 3600;
constexpr Duration kWindowMin = std::chrono::seconds(1);
const char* const kBenchLoadExample =
    "murmur bench load --rho 0.9,1.1 --service exp:0.1 --horizon 600 --warmup 60\n"
    "murmur bench load -M 2 -k 2 --rho 0.8 --models bundled --json";

cli::FlagValue rho_into(std::vector<double>& into) {
  return {[&into](const std::string& text) -> Result<void> {
            const Result<double> rho = cli::parse_real(text, kRhoMin, kRhoMax);
            if (!rho) { return rho.error(); }
            into.push_back(*rho);
            return {};
          },
          ""};
}

cli::FlagValue service_into(BenchLoadOptions& bench) {
  return {[&bench](const std::string& text) -> Result<void> {
            const auto service = sim::parse_distribution(text);
            if (!service) { return service.error(); }
            if (service->mean() < kServiceMinS || service->mean() > kServiceMaxS) {
              return Error{"must have a mean from " + cli::short_text(kServiceMinS) + " to " +
                           cli::short_text(kServiceMaxS) + " seconds"};
            }
            bench.service = *service;
            bench.service_text = text;
            return {};
          },
          bench.service_text};
}

void add_load_flags(cli::Options& options, BenchLoadOptions& bench,
                    std::optional<std::uint32_t>& fan_out) {
  options.add({"-n,--nodes", "N", "Number of nodes"},
              cli::integer_into(bench.nodes, 1, kLoadNodesMax));
  options.add({"-M,--layers", "N", "Layers of proposals"},
              cli::integer_into(bench.layers, 0, wire::kLayersMax));
  options.add({"-k,--fan-out", "N", "Other nodes asked in each layer; default: 3, or all others"},
              cli::integer_into(fan_out, 0, kLoadNodesMax - 1));
  options.add({"--service", "LAW",
               "Seconds per generation of scripted nodes: const:S, exp:S or lognormal:S:CV"},
              service_into(bench));
  options.add_list({"--rho", "LOAD", "Loads to test, separated by commas; default: 0.9,1.1"},
                   rho_into(bench.rhos), ',');
  options.add({"--horizon", "SECONDS", "Time for which users ask, at each load"},
              cli::seconds_into(bench.horizon));
  options.add({"--warmup", "SECONDS", "Time at the start that is left out of the results"},
              cli::seconds_into(bench.warmup, 0));
  options.add({"--seed", "N", "Seed for all random choices"},
              cli::integer_into(bench.seed, 0, std::numeric_limits<std::uint64_t>::max()));
  options.add({"--simulations", "N", "Number of simulated runs to compare with"},
              cli::integer_into(bench.simulations, 2, kSimulationsMax));
  options.add_list({"--model,--models", "FILE",
                    "GGUF models to run instead of scripts; the word bundled: the bundled models"},
                   cli::list_into(bench.models), ',');
  options.add_switch("--json", bench.json, "Print one JSON object instead of tables");
}

/// Checks combinations of flags.
Result<void> check(const BenchLoadOptions& bench) {
  if (bench.fan_out >= bench.nodes) {
    return Error{"--fan-out must be from 0 to " + std::to_string(bench.nodes - 1) +
                 ", with --nodes " + std::to_string(bench.nodes)};
  }
  if (bench.horizon < bench.warmup + kWindowMin) {
    const double least = to_seconds(bench.warmup + kWindowMin);
    return Error{"--horizon must be from " + cli::short_text(least) +
                 " to 86400 seconds, with --warmup " + cli::short_text(to_seconds(bench.warmup))};
  }
  return {};
}

}  // namespace

Result<BenchLoadOptions, cli::Stop> parse_bench_load(const cli::CommandLine& line) {
  BenchLoadOptions bench;
  std::optional<std::uint32_t> fan_out;
  cli::Options options(
      {"bench load",
       "Starts nodes on this machine and puts a given load on them, with prompts at random\n"
       "times. Shows whether their queues stay bounded, and compares them with the simulator.",
       "[FLAGS]", kBenchLoadExample});
  add_load_flags(options, bench, fan_out);

  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  bench.fan_out = fan_out.value_or(std::min(3U, bench.nodes - 1));
  if (bench.rhos.empty()) { bench.rhos = {0.9, 1.1}; }
  if (bench.models == std::vector<std::string>{"bundled"}) {
    bench.bundled = true;
    bench.models.clear();
  }
  if (const auto good = check(bench); !good) { return options.wrong_usage(good.error().message); }
  return bench;
}

}  // namespace murmur::study
