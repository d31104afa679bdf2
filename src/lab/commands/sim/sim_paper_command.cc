#include <unistd.h>

#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "lab/commands/commands.h"
#include "lab/commands/progress.h"
#include "lab/commands/sim/sim_paper_options.h"
#include "lab/commands/sim/sim_paper_report.h"

namespace murmur::study {
namespace {

/// Returns the number of generations for a row's ten prompts, repeated for each seed.
std::size_t generations_in_pass(const sim::PaperRow& row, std::size_t repetitions) {
  return sim::kPaperPrompts * sim::jobs_per_prompt(row) * repetitions;
}

std::size_t all_generations(std::size_t repetitions) {
  std::size_t generations = 0;
  for (const sim::PaperRow& row : sim::kPaperRows) {
    generations += sim::kPassesPerRow * generations_in_pass(row, repetitions);
  }
  return generations;
}

std::vector<PaperResult> replay_all(const SimPaperOptions& asked) {
  const std::vector<std::uint64_t> seeds = sim::seeds_from(asked.seed, asked.repetitions);
  cli::Output errors(STDERR_FILENO);
  Progress progress(errors);
  progress.begin({.unit = " generations", .steps = all_generations(seeds.size())});
  std::size_t done = 0;
  std::vector<PaperResult> results;
  for (const sim::PaperRow& row : sim::kPaperRows) {
    PaperResult& result = results.emplace_back();
    result.alike = sim::replay_row(row, seeds, [&] {
      done += generations_in_pass(row, seeds.size());
      progress.show(done, "Table " + name_of(row));
    });
    if (row.table == 2) { result.unlike = sim::replay_unlike(row, seeds); }
  }
  return results;
}

}  // namespace

int sim_paper_command(const cli::CommandLine& line) {
  const Result<SimPaperOptions, cli::Stop> asked = parse_sim_paper(line);
  if (!asked) { return cli::report(asked.error()); }
  const std::vector<PaperResult> results = replay_all(*asked);
  cli::Output output(STDOUT_FILENO);
  output.write(asked->json ? paper_json(*asked, results) + "\n"
                           : paper_text(*asked, results, output.table_columns()));
  return output.closed() ? output.exit_code_of_closed() : cli::kDone;
}

}  // namespace murmur::study
