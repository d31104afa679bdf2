#include "lab/commands/bench/bench_calibrate_options.h"

#include "cli/options/flag_value.h"

namespace murmur::study {
namespace {

constexpr std::uint32_t kSlotsMax = 256;
constexpr std::uint32_t kPromptTokensMin = 1;     // a prompt has at least the chat template
constexpr std::uint32_t kPromptTokensMax = 4096;  // a node's usual context
constexpr std::uint32_t kAnswerTokensMin = 8;
// So that it fits with the prompt into a node's usual context.
constexpr std::uint32_t kAnswerTokensMax = 1024;
constexpr std::uint32_t kRoundsMax = 1'000'000;
const char* const kBenchCalibrateExample =
    "murmur bench calibrate --model tiny.gguf --out laptop.toml\n"
    "murmur sim --service tokens:laptop.toml --slots 4 --rate 0.05 --horizon 600";

void add_calibrate_flags(cli::Options& options, BenchCalibrateOptions& bench) {
  options.add({"--model", "FILE", "GGUF file to measure; default: the first bundled model"},
              cli::text_into(bench.model));
  options.add({"--slots", "N", "Measure 1 to N jobs at a time"},
              cli::integer_into(bench.slots, 1, kSlotsMax));
  options.add({"--threads", "N", "Engine threads; 0: one for each core"},
              cli::integer_into(bench.threads, 0, 1024));
  options.add({"--prompt-tokens", "N", "Approximate length of a prompt"},
              cli::integer_into(bench.prompt_tokens, kPromptTokensMin, kPromptTokensMax));
  options.add({"--answer-tokens", "N", "Length of an answer"},
              cli::integer_into(bench.answer_tokens, kAnswerTokensMin, kAnswerTokensMax));
  options.add({"--rounds", "N", "Number of measurements; each speed is their median"},
              cli::integer_into(bench.rounds, 1, kRoundsMax));
  options.add({"--out", "FILE", "Write the profile to this file; default: standard output"},
              cli::text_into(bench.out));
  options.add_switch("--json", bench.json, "Print one JSON object instead of the profile");
}

/// Returns the shortest possible answer. Jobs read their prompts one after the other and write
/// meanwhile; the first one must not end before the last one begins to write.
std::uint32_t answer_tokens_least(const BenchCalibrateOptions& bench) {
  constexpr std::uint32_t kReadAtOnce = 256;  // engine/launch.cc
  const std::uint32_t steps = (bench.prompt_tokens + kReadAtOnce - 1) / kReadAtOnce;
  return kAnswerTokensMin + (bench.slots - 1) * steps;
}

}  // namespace

Result<BenchCalibrateOptions, cli::Stop> parse_bench_calibrate(const cli::CommandLine& line) {
  BenchCalibrateOptions bench;
  cli::Options options(
      {"bench calibrate",
       "Measures how fast this device reads prompts and writes answers, with 1 to --slots jobs\n"
       "at a time, and writes the profile that murmur sim reads.",
       "[FLAGS]", kBenchCalibrateExample});
  add_calibrate_flags(options, bench);
  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  const std::uint32_t least = answer_tokens_least(bench);
  if (bench.answer_tokens < least) {
    return options.wrong_usage("--answer-tokens must be from " + std::to_string(least) + " to " +
                               std::to_string(kAnswerTokensMax) + ", with --slots " +
                               std::to_string(bench.slots) + " and --prompt-tokens " +
                               std::to_string(bench.prompt_tokens));
  }
  return bench;
}

}  // namespace murmur::study
