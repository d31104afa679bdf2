#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_writer.h"
#include "base/hash.h"
#include "base/result.h"
#include "base/version/version.h"
#include "cli/command.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/text_width.h"
#include "daemon/device/model_hash.h"
#include "engine/gguf_check.h"
#include "lab/commands/commands.h"
#include "lab/commands/eval/eval_options.h"
#include "lab/commands/eval/eval_table.h"
#include "lab/commands/eval/hardware.h"
#include "lab/commands/eval/recorded_eval.h"
#include "lab/commands/eval/result_files.h"
#include "lab/commands/eval/trial_runner.h"
#include "lab/commands/eval/ungraded_text.h"
#include "lab/commands/ruler/ruler_command.h"
#include "lab/eval/dataset.h"
#include "lab/eval/journal.h"
#include "lab/eval/journal_recording.h"
#include "lab/eval/records.h"
#include "lab/eval/report.h"
#include "lab/eval/setting.h"
#include "lab/eval/summary.h"

namespace murmur::study {
namespace {

namespace fs = std::filesystem;

/// Everything that is prepared before the first node starts.
struct Preparation {
  cli::LocalNodesPlan nodes;
  eval::Design design;
  std::vector<eval::Question> questions;
  std::vector<eval::Question> beyond_limit;
  std::uint64_t dataset = 0;  ///< hash of all its questions, those beyond --limit too
};

std::uint64_t hash_of(const std::vector<eval::Question>& questions) {
  TraceHash hash;
  for (const eval::Question& question : questions) {
    hash.add(question.id);
    hash.add(question.prompt);
  }
  return hash.value();
}

Result<Preparation> prepare(const EvalOptions& options) {
  Preparation ready;
  auto nodes = cli::plan_local_nodes(options.nodes, options.models, options.scripts);
  if (!nodes) { return nodes.error(); }
  ready.nodes = *std::move(nodes);
  ready.nodes.seed = options.sampling.seed;
  ready.nodes.repeatable = true;
  auto questions = eval::load_dataset(options.dataset);
  if (!questions) { return questions.error(); }
  ready.questions = *std::move(questions);
  if (options.stored && options.stored->format != eval::FolderFormat::Current) {
    for (eval::Question& question : ready.questions) {
      question.id = question.exact_id;
      question.skill = question.exact_skill;
    }
  }
  ready.dataset = hash_of(ready.questions);
  if (options.limit && *options.limit < ready.questions.size()) {
    ready.beyond_limit.assign(ready.questions.begin() + static_cast<std::ptrdiff_t>(*options.limit),
                              ready.questions.end());
    ready.questions.resize(*options.limit);
  }
  const bool can_be_judged = std::ranges::any_of(ready.questions, &eval::Question::is_graded);
  if (!options.record.empty() && !can_be_judged) {
    return Error{"--record: no question in " + options.dataset + " has an answer to compare with"};
  }
  ready.design.settings = options.settings;
  ready.design.repeats = options.repeats;
  ready.design.seed = options.sampling.seed;
  ready.design.hardware = hardware();
  for (std::uint32_t node = 0; node < options.nodes; ++node) {
    const std::string& source = ready.nodes.sources[node % ready.nodes.sources.size()];
    ready.design.models.push_back(fs::path(source).stem().string());
    // A model that was trained again counts as another one. If it cannot be read, the nodes report
    // why.
    const auto hash = daemon::model_hash(source);
    ready.design.hashes.push_back(hash ? *hash : "");
    const auto summary = engine::check_gguf(source);
    if (!hash || !summary) { continue; }
    ready.design.parameters[*hash] = summary->parameters;
    if (!summary->aggregate_template.empty()) { ready.design.aggregators.insert(*hash); }
  }
  return ready;
}

/// Returns a JSON object with everything that all trials depend on. It does not contain the
/// settings and the limit: further settings or more questions can continue with the same records.
std::string subject_of(const EvalOptions& options, const Preparation& ready) {
  openai::JsonWriter out;
  out.begin_object().member("version", build_version());
  out.member("format", static_cast<std::uint32_t>(eval::FolderFormat::Current));
  out.member("dataset_hash", std::to_string(ready.dataset));  // JSON's numbers are too short for it
  out.member("seed", options.sampling.seed).member("temperature", options.sampling.temperature);
  out.member("max_tokens", options.sampling.max_tokens).key("models").begin_array();
  for (std::uint32_t node = 0; node < options.nodes; ++node) {
    out.begin_object().member("model", ready.design.models[node]);
    out.member("hash", ready.design.hash_of(node)).end_object();
  }
  out.end_array().end_object();
  return out.take();
}

Result<void> write_alpaca_files(const EvalOptions& options, const Preparation& ready,
                                const eval::Journal& journal) {
  const std::string dataset = fs::path(options.dataset).stem().string();
  for (const eval::Setting& setting : options.settings) {
    const std::string name = "/alpaca_eval." + file_name_of(setting) + ".json";
    auto written =
        replace_file(options.folder + name,
                     alpaca_json(ready.design, setting, ready.questions, journal, dataset) + "\n");
    if (!written) { return written; }
  }
  return {};
}

Result<eval::Journal> open_journal(const EvalOptions& options, const Preparation& ready) {
  std::error_code error;
  fs::create_directories(options.folder, error);
  if (error) { return Error{"cannot make the folder " + options.folder + ": " + error.message()}; }
  return eval::Journal::open(options.folder, subject_of(options, ready));
}

Result<void> conclude(cli::CommandContext& command, const EvalOptions& options,
                      const Preparation& ready, const eval::Journal& journal) {
  const eval::Summary summary = summarise(ready.design, ready.questions, journal);
  auto written = write_result_files(options.folder, summary,
                                    records_of(ready.design, ready.questions, journal));
  if (written) { written = write_alpaca_files(options, ready, journal); }
  if (written && !options.record.empty()) {
    written = replace_file(options.record,
                           to_json_lines(recording_of(ready.design, ready.questions, journal)));
  }
  if (!written) { return written; }
  command.output.write(options.json ? cli::printable_json(to_json(summary)) + "\n"
                                    : eval_table(summary, command.output.table_columns()));
  const std::string recording = options.record.empty() ? "" : " and " + options.record;
  command.errors.write("wrote " + options.folder + recording + "\n");
  return {};
}

/// Returns "37 answers in murmur-eval".
std::string recorded_answers(const EvalOptions& options, const eval::Journal& journal) {
  return std::to_string(journal.trials().size()) + " answers in " + options.folder;
}

/// Says before the first question is asked what the result will lack or mix.
void warn_before_trials(cli::Output& errors, const EvalOptions& options, const Preparation& ready) {
  const std::vector<eval::Ungraded> ungraded = eval::ungraded_among(ready.questions);
  errors.write(ungraded_text(ungraded, ready.questions.size() - ungraded.size()));
  if (options.stored && options.stored->version != build_version()) {
    errors.write("murmur " + cli::one_line(options.stored->version) +
                 " began this evaluation; for the answers of one version, choose another folder\n");
  }
}

/// Sets `came_up` to whether the nodes started.
Result<void> run_missing(cli::CommandContext& command, const EvalOptions& options,
                         const Preparation& ready, eval::Journal& journal, bool& came_up) {
  if (!journal.trials().empty()) {
    command.errors.write("continuing after the " + recorded_answers(options, journal) + "\n");
  }
  warn_before_trials(command.errors, options, ready);
  std::vector<eval::Question> all = ready.questions;
  all.insert(all.end(), ready.beyond_limit.begin(), ready.beyond_limit.end());
  if (auto migrated = journal.migrate(all); !migrated) { return migrated; }
  const auto nodes = cli::LocalNodes::start(command.context, ready.nodes);
  Result<void> done = nodes ? cli::wait_until_ready(command, **nodes) : nodes.error();
  came_up = done.has_value();
  if (came_up) {
    done = run_trials(command, **nodes, ready.design, ready.questions, options.sampling, journal,
                      !options.record.empty());
  }
  if (nodes) { cli::end_nodes(command, **nodes); }
  return done;
}

}  // namespace

int eval_command(const cli::CommandLine& line) {
  if (std::ranges::find(line, "--ruler") != line.end()) { return ruler_command(line); }
  const Result<EvalOptions, cli::Stop> options = parse_eval(line);
  if (!options) { return cli::report(options.error()); }
  if (!options->recordings.empty()) {
    cli::Output output(STDOUT_FILENO);
    const Result<void> done = evaluate_recordings(*options, output);
    if (!done) { return cli::report("eval", done.error().message, cli::kUsage); }
    return output.closed() ? output.exit_code_of_closed() : cli::kDone;
  }
  const Result<Preparation> ready = prepare(*options);
  if (!ready) { return cli::report("eval", ready.error().message, cli::kUsage); }
  Result<eval::Journal> journal = open_journal(*options, *ready);
  if (!journal) { return cli::report("eval", journal.error().message, cli::kUsage); }

  cli::CommandContext command;
  bool came_up = true;
  Result<void> done;
  if (!has_all_trials(ready->design, ready->questions, *journal)) {
    done = run_missing(command, *options, *ready, *journal, came_up);
  }
  if (done) { done = conclude(command, *options, *ready, *journal); }

  if (command.interrupt.raised()) {
    command.errors.write("stopped with " + recorded_answers(*options, *journal) +
                         "; the same command continues from there\n");
    return cli::killed_by(command.interrupt.signal());
  }
  if (command.output.closed()) { return command.output.exit_code_of_closed(); }
  if (!done) {
    return cli::report("eval", done.error().message, came_up ? cli::kFailed : cli::kUsage);
  }
  return cli::kDone;
}

}  // namespace murmur::study
