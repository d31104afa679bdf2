#include "lab/commands/sim/sim_paper_options.h"

#include <limits>

namespace murmur::study {

Result<SimPaperOptions, cli::Stop> parse_sim_paper(const cli::CommandLine& line) {
  SimPaperOptions paper;
  cli::Options options(
      {"sim paper",
       "Repeats the fourteen configurations of the paper's Tables I and II on virtual time.\n"
       "The service time of each is fitted to its mean latency in the paper. Prints the load,\n"
       "and the queue both as the paper's code counts it and as it really is.",
       "[FLAGS]", "murmur sim paper --seeds 1000"});
  options.add(
      {"--seeds", "N", "Number of repetitions of the ten prompts, each at other random times"},
      cli::integer_into(paper.repetitions, 1, 1'000'000));
  options.add({"--seed", "N", "Seed for all random choices"},
              cli::integer_into(paper.seed, 0, std::numeric_limits<std::uint64_t>::max()));
  options.add_switch("--json", paper.json, "Print one JSON object instead");

  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!arguments->words.empty() || !arguments->after_dashes.empty()) {
    return options.wrong_usage("takes flags only");
  }
  return paper;
}

}  // namespace murmur::study
