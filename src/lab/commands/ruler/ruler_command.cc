#include "lab/commands/ruler/ruler_command.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "base/hash.h"
#include "base/result.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_address.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/units.h"
#include "lab/commands/eval/eval_command.h"
#include "lab/commands/ruler/ruler_runner.h"
#include "lab/eval/ruler/ruler_summary.h"
#include "platform/text_files.h"

namespace murmur::study {
namespace {

/// The options of `murmur eval --ruler`.
struct RulerOptions {
  eval::RulerDesign design;
  std::uint32_t seed = 1;
  std::string questions;  ///< a file for qa_1; empty: generated ones
  std::string folder = "murmur-ruler";
  bool json = false;

  cli::NodeFlags node;  ///< a running one, unless there are models or scripts
  std::vector<std::string> models;
  std::vector<std::string> scripts;
  std::optional<std::uint32_t> nodes;
  std::optional<std::uint32_t> context_tokens;

  [[nodiscard]] bool starts_nodes() const {
    return node.url.empty() && !(models.empty() && scripts.empty());
  }
};

constexpr std::uint32_t kRulerSamplesMax = 10'000;
constexpr std::uint32_t kRulerLengthMin = 256;
const char* const kRulerExample =
    "murmur eval --ruler --tasks needles --lengths 2k,32k --samples 3\n"
    "murmur eval --ruler --models a.gguf,b.gguf --plan local,auto,minions --json";

template <class Value>
void append_new(const Value& value, std::vector<Value>& values) {
  if (std::ranges::find(values, value) == values.end()) { values.push_back(value); }
}

cli::FlagValue ruler_tasks_into(std::vector<const eval::RulerTask*>& into) {
  return {[&into](const std::string& name) -> Result<void> {
            bool is_known = false;
            std::string names;
            for (const eval::RulerTask& task : eval::ruler_tasks()) {
              names.append(", ").append(task.name);
              if (task.name != name && task.family != name) { continue; }
              append_new(&task, into);
              is_known = true;
            }
            if (is_known) { return {}; }
            return Error{"must be one of needles, tracking, words, questions" + names};
          },
          ""};
}

cli::FlagValue ruler_lengths_into(std::vector<std::uint32_t>& into) {
  return {[&into](const std::string& text) -> Result<void> {
            const bool has_k = text.ends_with('k') || text.ends_with('K');
            const std::uint32_t unit = has_k ? 1024 : 1;
            const auto number =
                cli::parse_integer(text.substr(0, text.size() - (has_k ? 1 : 0)),
                                   has_k ? 1 : kRulerLengthMin, eval::kRulerLengthMax / unit);
            if (!number) { return Error{"must be numbers of tokens from 256 to 512k"}; }
            append_new(static_cast<std::uint32_t>(*number) * unit, into);
            return {};
          },
          "4k,8k,16k,32k"};
}

cli::FlagValue ruler_systems_into(std::vector<std::string>& into) {
  return {[&into](const std::string& name) -> Result<void> {
            cli::Question question;
            Result<void> known = cli::plan_into(question).set(name);
            if (known) { append_new(question.plan, into); }
            return known;
          },
          "local,auto"};
}

void add_design_flags(cli::Options& options, RulerOptions& ruler) {
  options.add_list({"--tasks", "NAMES",
                    "Families (needles, tracking, words, questions) or single tasks, such as "
                    "niah_single_1; default: all 13"},
                   ruler_tasks_into(ruler.design.tasks), ',');
  options.add_list({"--lengths", "TOKENS", "Lengths by the model's tokenizer; k is 1,024"},
                   ruler_lengths_into(ruler.design.lengths), ',');
  options.add({"--samples", "N", "Samples of each task at each length"},
              cli::integer_into(ruler.design.samples, 1, kRulerSamplesMax));
  options.add_list({"--plan", "NAMES", "Plans to compare; local is the asked node's model alone"},
                   ruler_systems_into(ruler.design.systems), ',');
  options.add({"--seed", "N", "Seed for the texts"},
              cli::integer_into(ruler.seed, 0, 1'000'000'000));
  options.add({"--questions", "FILE", "For qa_1: JSON lines with context, question and answers"},
              cli::text_into(ruler.questions));
}

void fill_defaults(eval::RulerDesign& design) {
  if (design.systems.empty()) { design.systems = {"local", "auto"}; }
  if (design.lengths.empty()) { design.lengths = {4096, 8192, 16384, 32768}; }
  std::ranges::sort(design.lengths);
  if (!design.tasks.empty()) { return; }
  for (const eval::RulerTask& task : eval::ruler_tasks()) { design.tasks.push_back(&task); }
}

Result<void> check_ruler(const RulerOptions& ruler, const cli::Arguments& arguments) {
  for (const auto& words : {arguments.words, arguments.after_dashes}) {
    if (!words.empty()) { return Error{"unexpected argument \"" + words.front() + "\""}; }
  }
  if (!ruler.models.empty() && !ruler.scripts.empty()) {
    return Error{"give --model or --script, not both"};
  }
  if (!ruler.node.url.empty() && !(ruler.models.empty() && ruler.scripts.empty())) {
    return Error{"--node asks a running node, and --model starts new ones; give only one"};
  }
  if (!ruler.starts_nodes() && (ruler.nodes || ruler.context_tokens)) {
    return Error{"--nodes and --ctx need --model; a running node has its own settings"};
  }
  const auto is_qa = [](const eval::RulerTask* task) { return task->name == "qa_1"; };
  if (!ruler.questions.empty() && std::ranges::none_of(ruler.design.tasks, is_qa)) {
    return Error{"--questions has no effect without the task qa_1"};
  }
  return {};
}

Result<RulerOptions, cli::Stop> parse_ruler(const cli::CommandLine& line) {
  RulerOptions ruler;
  ruler.design.samples = 5;
  cli::Options options(
      {"eval",
       "Measures up to which length one model and a cluster can use a text, with the tasks of\n"
       "RULER. Asks a running node, or with --model starts nodes on this machine and asks the\n"
       "first.",
       "--ruler [FLAGS]", kRulerExample});
  bool is_ruler = false;
  options.add_switch("--ruler", is_ruler, "Generate RULER's tasks instead of reading a dataset");
  add_design_flags(options, ruler);
  cli::add_node_flags(options, ruler.node);
  options.add_list({"--model,--models", "FILE|NAME", "Start a node for each of these models"},
                   cli::list_into(ruler.models), ',');
  options.add_list({"--script", "FILE", "Prepared answers instead of a model, for tests"},
                   cli::list_into(ruler.scripts));
  options.add({"--nodes", "N", "Start so many nodes, which get the models in turn"},
              cli::integer_into(ruler.nodes, 1, 32));
  options.add({"--ctx", "TOKENS", "Context length of the started nodes; default: 4096"},
              cli::integer_into(ruler.context_tokens, 64, 1U << 20U));
  options.add({"--out", "FOLDER", "Folder for the results; the same command resumes from it"},
              cli::text_into(ruler.folder));
  options.add_switch("--json", ruler.json, "Print one JSON object instead of tables");

  const Result<cli::Arguments, cli::Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  fill_defaults(ruler.design);
  if (const Result<void> good = check_ruler(ruler, *arguments); !good) {
    return options.wrong_usage(good.error().message);
  }
  return ruler;
}

/// The results of `murmur eval --ruler`.
struct RulerReport {
  std::string subject;
  eval::RulerDesign design;
  std::vector<eval::RulerSystem> systems;
};

using Align = cli::Table::Align;

std::string ruler_points(double share, int digits = 1) { return cli::decimal(100 * share, digits); }

std::string length_table(const RulerReport& report, std::size_t columns) {
  cli::Table table({{"system"},
                    {"tokens", Align::Right},
                    {"score", Align::Right},
                    {"95% interval", Align::Right},
                    {"time", Align::Right},
                    {"refused", Align::Right},
                    {"failed", Align::Right}});
  for (const eval::RulerSystem& system : report.systems) {
    for (const eval::RulerRow& row : system.rows) {
      table.add({eval::ruler_label(system.name), std::to_string(row.length),
                 ruler_points(row.score.mean),
                 ruler_points(row.score.low) + " .. " + ruler_points(row.score.high),
                 row.seconds > 0 ? cli::seconds_text(from_seconds(row.seconds)) : "-",
                 std::to_string(row.refused), std::to_string(row.failed)});
    }
  }
  return table.render(columns);
}

std::string task_table(const eval::RulerDesign& design, const eval::RulerSystem& system,
                       std::size_t columns) {
  std::vector<cli::Table::Column> headings{{eval::ruler_label(system.name)}};
  for (const std::uint32_t length : design.lengths) {
    headings.push_back({std::to_string(length), Align::Right});
  }
  cli::Table table(headings);
  for (std::size_t task = 0; task < design.tasks.size(); ++task) {
    std::vector<std::string> cells{std::string(design.tasks[task]->name)};
    for (const eval::RulerRow& row : system.rows) {
      cells.push_back(ruler_points(row.by_task[task].mean, 0));
    }
    table.add(cells);
  }
  return table.render(columns);
}

std::string effective_text(const eval::RulerSystem& system) {
  if (!system.effective_length) { return "none of these lengths"; }
  const bool is_longest = system.effective_length == system.rows.back().length;
  return std::to_string(*system.effective_length) + " tokens" + (is_longest ? " or more" : "");
}

void write_ruler_score(openai::JsonWriter& out, const Interval& score) {
  out.member("score", score.mean).member("ci_low", score.low).member("ci_high", score.high);
}

void write_ruler_row(openai::JsonWriter& out, const eval::RulerDesign& design,
                     const eval::RulerRow& row) {
  out.begin_object().member("length", row.length);
  write_ruler_score(out, row.score);
  out.key("latency_mean_s");
  row.seconds > 0 ? out.value(row.seconds) : out.null();
  out.member("refused", std::uint64_t{row.refused}).member("failed", std::uint64_t{row.failed});
  out.key("by_task").begin_object();
  for (std::size_t task = 0; task < design.tasks.size(); ++task) {
    write_ruler_score(out.key(design.tasks[task]->name).begin_object(), row.by_task[task]);
    out.end_object();
  }
  out.end_object().end_object();
}

/// Returns the scores by length and by task, and the effective lengths.
std::string ruler_tables(const RulerReport& report, std::size_t columns) {
  std::string text = cli::one_line("RULER with " + report.subject) +
                     "; samples of each task: " + std::to_string(report.design.samples) + "\n\n";
  for (const eval::RulerSystem& system : report.systems) {
    text += task_table(report.design, system, columns) + "\n";
  }
  text += length_table(report, columns) + "\n";
  text += "A text beyond the model's context is refused, not truncated, and scores 0.\n";
  text += "Effective length, the largest with a score above " +
          ruler_points(eval::kRulerThreshold) + ":\n";
  for (const eval::RulerSystem& system : report.systems) {
    text += "  " + eval::ruler_label(system.name) + ": " + effective_text(system) + "\n";
  }
  return text;
}

/// Returns the same as one object; docs/research/evaluation.md lists its members.
std::string ruler_json(const RulerReport& report) {
  openai::JsonWriter out;
  out.begin_object().member("subject", report.subject).member("samples", report.design.samples);
  out.member("threshold", eval::kRulerThreshold).key("systems").begin_array();
  for (const eval::RulerSystem& system : report.systems) {
    out.begin_object().member("plan", system.name).key("effective_length");
    system.effective_length ? out.value(*system.effective_length) : out.null();
    out.key("lengths").begin_array();
    for (const eval::RulerRow& row : system.rows) { write_ruler_row(out, report.design, row); }
    out.end_array().end_object();
  }
  out.end_array().end_object();
  return out.take();
}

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
