#include "lab/commands/ruler/ruler_command.h"

#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/hash.h"
#include "cli/ask/node_health.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/printable_json.h"
#include "lab/commands/eval/result_files.h"
#include "lab/commands/ruler/ruler_options.h"
#include "lab/commands/ruler/ruler_report.h"
#include "lab/commands/ruler/ruler_runner.h"
#include "platform/read_text.h"

namespace murmur::study {
namespace {

constexpr std::size_t kPassagesBytesMax = 256U << 20U;

/// Everything that is known before a node is asked.
struct RulerJob {
  RulerOptions options;
  std::vector<eval::RulerPassage> passages = {};
  std::string subject = {};  ///< without the asked node's model
  cli::LocalNodesPlan nodes = {};
  cli::NodeAddress node = {};  ///< if no nodes are started
};

Result<void> load_passages(RulerJob& job) {
  const std::string& path = job.options.questions;
  const Result<std::string> text = read_text_file(path, kPassagesBytesMax);
  if (!text) { return text.error(); }
  auto passages = eval::parse_ruler_passages(*text);
  if (!passages) { return Error{path + ": " + passages.error().message}; }
  job.passages = *std::move(passages);
  TraceHash hash;
  hash.add(*text);
  job.subject += ", questions " + std::to_string(hash.value());
  return {};
}

Result<void> plan_ruler_nodes(RulerJob& job) {
  const RulerOptions& options = job.options;
  const auto one_each = static_cast<std::uint32_t>(options.models.size() + options.scripts.size());
  auto plan =
      cli::plan_local_nodes(options.nodes.value_or(one_each), options.models, options.scripts);
  if (!plan) { return plan.error(); }
  job.nodes = *std::move(plan);
  job.nodes.seed = options.seed;
  job.nodes.flags = {"--layer-deadline", "86400"};  // a slow machine must not lose a reader
  if (options.context_tokens) {
    job.nodes.flags.push_back("--ctx=" + std::to_string(*options.context_tokens));
  }
  for (std::uint32_t node = 1; node < job.nodes.nodes; ++node) {
    const std::filesystem::path source = job.nodes.sources[node % job.nodes.sources.size()];
    job.subject += (node == 1 ? ", peers " : " and ") + source.stem().string();
  }
  return {};
}

Result<RulerJob> prepare_ruler(const RulerOptions& options) {
  RulerJob job{.options = options, .subject = "seed " + std::to_string(options.seed)};
  if (!options.questions.empty()) {
    if (const Result<void> loaded = load_passages(job); !loaded) { return loaded.error(); }
  }
  if (options.starts_nodes()) {
    if (const Result<void> planned = plan_ruler_nodes(job); !planned) { return planned.error(); }
    return job;
  }
  Result<cli::NodeAddress> node = cli::node_address(options.node);
  if (!node) { return node.error(); }
  job.node = *std::move(node);
  return job;
}

Result<void> publish_ruler(cli::CommandContext& command, const RulerOptions& options,
                           const RulerReport& report) {
  const std::string json = ruler_json(report);
  Result<void> written = replace_file(options.folder + "/ruler.json", json + "\n");
  if (written) {
    written = replace_file(options.folder + "/ruler.svg", to_svg(ruler_plot(report.systems)));
  }
  if (!written) { return written; }
  command.output.write(options.json ? cli::printable_json(json) + "\n"
                                    : ruler_tables(report, command.output.table_columns()));
  command.errors.write("wrote " + options.folder + "\n");
  return {};
}

Result<void> measure_at(cli::CommandContext& command, const RulerJob& job,
                        const cli::NodeAddress& node) {
  const RulerOptions& options = job.options;
  const cli::NodeHealth health =
      cli::fetch_health({command.context, command.interrupt, command.output}, node);
  if (health.status.empty()) {
    return Error{"no node answers; start one with murmur up, or give --node URL or --model FILE"};
  }
  if (health.status != "ok") { return Error{"the node is not ready: " + health.status}; }
  const std::string subject =
      health.model + ", context " + std::to_string(health.context_tokens) + ", " + job.subject;
  std::error_code error;
  std::filesystem::create_directories(options.folder, error);
  if (error) { return Error{"cannot make the folder " + options.folder + ": " + error.message()}; }
  Result<eval::RulerJournal> journal = eval::RulerJournal::open(options.folder, subject);
  if (!journal) { return journal.error(); }
  Result<void> ran =
      run_ruler(command, node, {options.design, options.seed, job.passages}, *journal);
  if (ran) {
    return publish_ruler(
        command, options,
        {subject, options.design, summarise_ruler(options.design, journal->trials())});
  }
  if (!journal->trials().empty()) {
    command.errors.write("stopped with " + std::to_string(journal->trials().size()) +
                         " answers in " + options.folder +
                         "; the same command continues from there\n");
  }
  return ran;
}

Result<void> measure_on_new_nodes(cli::CommandContext& command, const RulerJob& job) {
  const auto nodes = cli::LocalNodes::start(command.context, job.nodes);
  if (!nodes) { return nodes.error(); }
  Result<void> done = cli::wait_until_ready(command, **nodes);
  if (done) { done = measure_at(command, job, {(*nodes)->endpoint(0)}); }
  cli::end_nodes(command, **nodes);
  return done;
}

}  // namespace

int ruler_command(const cli::CommandLine& line) {
  const Result<RulerOptions, cli::Stop> options = parse_ruler(line);
  if (!options) { return cli::report(options.error()); }
  const Result<RulerJob> job = prepare_ruler(*options);
  if (!job) { return cli::report("eval", job.error().message, cli::kUsage); }
  cli::CommandContext command;
  const Result<void> done = options->starts_nodes() ? measure_on_new_nodes(command, *job)
                                                    : measure_at(command, *job, job->node);
  if (command.interrupt.raised()) { return cli::killed_by(command.interrupt.signal()); }
  if (command.output.closed()) { return command.output.exit_code_of_closed(); }
  return done ? cli::kDone : cli::report("eval", done.error().message, cli::kFailed);
}

}  // namespace murmur::study
