#include "lab/commands/eval/eval_options.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "cli/demo/demo_command.h"
#include "cli/options/flag_value.h"
#include "lab/eval/replay.h"
#include "node/wire/headers.h"

namespace murmur::study {
namespace {

constexpr std::uint32_t kRepeatsMax = 100;
constexpr std::size_t kQuestionsMax = 100'000'000;
const char* const kEvalExample =
    "murmur eval --dataset data/skills/test.jsonl --limit 100\n"
    "murmur eval --dataset questions.jsonl --models a.gguf,b.gguf --plan moa\n"
    "            --sweep \"M=0,k=0;M=1,k=1\" --repeats 3 --json\n"
    "murmur eval --dataset questions.jsonl --plan moa,self-moa --samples 4,8\n"
    "            --aggregator own,strongest\n"
    "murmur eval --dataset questions.jsonl --models a.gguf,b.gguf --sweep M=0,k=0\n"
    "            --record answers.jsonl\n"
    "murmur eval --recorded answers.jsonl --plan fast,best";

/// Returns the paper's settings, as far as there are enough nodes.
std::string default_shapes(std::uint32_t nodes) {
  switch (nodes) {
    case 1: return "M=0,k=0";
    case 2: return "M=0,k=0;M=1,k=1;M=2,k=1";
    case 3: return "M=0,k=0;M=1,k=1;M=1,k=2;M=2,k=2";
    default: return "M=0,k=0;M=1,k=1;M=1,k=3;M=2,k=3";
  }
}

template <class Value>
void add_once(const Value& value, std::vector<Value>& into) {
  if (std::ranges::find(into, value) == into.end()) { into.push_back(value); }
}

cli::FlagValue sample_counts_into(std::vector<std::uint32_t>& into) {
  return {[&into](const std::string& text) -> Result<void> {
            const auto samples = cli::parse_integer(text, 1, moa::kSamplesMax);
            if (!samples) { return samples.error(); }
            add_once(static_cast<std::uint32_t>(*samples), into);
            return {};
          },
          std::to_string(moa::Plan().samples)};
}

cli::FlagValue aggregators_into(std::vector<moa::Aggregator>& into) {
  return {[&into](const std::string& name) -> Result<void> {
            const auto aggregator = moa::aggregator_from(name);
            if (!aggregator) { return Error{"must be own or strongest"}; }
            add_once(*aggregator, into);
            return {};
          },
          std::string(to_string(moa::Plan().aggregator))};
}

/// Refuses the flags that none of the plans takes.
Result<void> check_variants(const SweepOptions& sweep, const eval::SettingLimits& limits) {
  if (!sweep.samples.empty() && std::ranges::none_of(sweep.plans, &moa::Strategy::takes_samples)) {
    return Error{
        "--samples has no effect with these plans; add self-moa or self-moa-seq to --plan"};
  }
  for (const moa::Strategy& plan : sweep.plans) {
    if (sweep.samples.empty() || std::ranges::max(sweep.samples) <= plan.samples_max) { continue; }
    return Error{"--samples must be at most " + std::to_string(plan.samples_max) +
                 " with the plan " + std::string(plan.name) + "; the plan self-moa-seq joins more"};
  }
  if (!sweep.aggregators.empty() &&
      std::ranges::none_of(sweep.plans, &moa::Strategy::takes_aggregator)) {
    return Error{"--aggregator has no effect with these plans; add moa to --plan"};
  }
  const auto shapes = eval::parse_sweep(sweep.shapes, {moa::Strategy::kAuto}, limits);
  if (shapes && std::ranges::any_of(*shapes, &eval::Setting::layers) &&
      std::ranges::all_of(sweep.plans, &moa::Strategy::takes_samples)) {
    return Error{"--sweep: M and k have no effect with these plans; use --samples"};
  }
  return {};
}

/// Adds each plan once.
cli::FlagValue plans_into(std::vector<moa::Strategy>& into) {
  return {[&into](const std::string& name) -> Result<void> {
            const auto plan = moa::strategy_from(name);
            if (!plan) { return Error{"must be " + cli::alternatives(cli::plan_names())}; }
            add_once(*plan, into);
            return {};
          },
          ""};
}

/// The flags of `murmur eval`, and which of them are given.
class EvalFlags {
 public:
  EvalFlags()
      : options_({"eval",
                  "Starts nodes on this machine, asks them the questions of a dataset in several\n"
                  "settings, and compares accuracy, latency, queue and traffic. With --recorded,\n"
                  "uses answers from files instead of nodes: thousands in a second. With --ruler,\n"
                  "measures how long a text may be; murmur eval --ruler --help has its flags.",
                  "--dataset FILE [FLAGS] | --recorded FILE... [FLAGS] | --ruler [FLAGS]",
                  kEvalExample}) {
    add_question_flags();
    cli::add_nodes_flags(options_, nodes_, eval_.models, eval_.scripts);
    add_setting_flags();
    add_recording_flags();
    add({"--out", "FOLDER",
         "Folder for the results; the same command resumes an interrupted run from it. With "
         "--recorded, results are written only if it is given"},
        cli::text_into(eval_.folder), Use::Both);
    options_.add_switch("--json", eval_.json, "Print one JSON object instead of tables");
  }

  Result<EvalOptions, cli::Stop> parse(const cli::CommandLine& line) {
    Result<cli::Arguments, cli::Stop> arguments = options_.parse(line);
    if (!arguments) { return arguments.error(); }
    if (eval_.recordings.empty() && !arguments->words.empty()) {
      return options_.wrong_usage("unexpected argument \"" + arguments->words.front() + "\"");
    }
    if (eval_.sweep.plans.empty()) { eval_.sweep.plans.push_back(moa::Strategy::kAuto); }
    const Result<void> good = eval_.recordings.empty() ? check_live() : check_recorded(*arguments);
    if (!good) { return options_.wrong_usage(good.error().message); }
    return std::move(eval_);
  }

 private:
  enum class Use { Both, OnlyLive, OnlyRecorded };

  /// Adds a flag and notes when it is given.
  void add(const cli::Flag& flag, cli::FlagValue value, Use use, char separator = '\0') {
    value.set = [this, name = flag.names, use, set = value.set](const std::string& text) {
      given_.push_back({name, use});
      return set(text);
    };
    if (separator == '\0') {
      options_.add(flag, value);
    } else {
      options_.add_list(flag, value, separator);
    }
  }

  void add_question_flags() {
    add({"--dataset", "FILE",
         "JSON lines, CSV or TSV, with a prompt, instruction or question, and an answer"},
        cli::text_into(eval_.dataset), Use::OnlyLive);
    add({"--limit", "N", "Use only the first N questions"},
        cli::integer_into(eval_.limit, 1, kQuestionsMax), Use::OnlyLive);
    add({"--repeats", "N", "Ask each question N times, each time with another seed"},
        cli::integer_into(eval_.repeats, 1, kRepeatsMax), Use::OnlyLive);
    add({"--seed", "N",
         "Seed for sampling and for the choice of peers; with --recorded, for the order of the "
         "questions"},
        cli::integer_into(eval_.sampling.seed, 0, 1'000'000'000), Use::Both);
    add({"--temperature", "T", "Temperature of all texts; at 0.7, deciding ones are drawn at 0"},
        cli::real_into(eval_.sampling.temperature, 0, 2), Use::OnlyLive);
    add({"--max-tokens", "N", "Maximum length of each proposal and of the answer"},
        cli::integer_into(eval_.sampling.max_tokens, 1, 1'000'000), Use::OnlyLive);
  }

  void add_setting_flags() {
    add({"--plan", "NAME",
         cli::alternatives(cli::plan_names()) + "; several separated by commas; default: auto"},
        plans_into(eval_.sweep.plans), Use::Both, ',');
    add({"--sweep", "SETTINGS",
         "Values of M and k to compare; default with 4 nodes: M=0,k=0;M=1,k=1;M=1,k=3;M=2,k=3"},
        cli::text_into(eval_.sweep.shapes), Use::Both);
    const std::string several = "; several separated by commas";
    add({"--samples", "N", cli::kSamplesHelp + several}, sample_counts_into(eval_.sweep.samples),
        Use::OnlyLive, ',');
    add({"--aggregator", "WHO", cli::kAggregatorHelp + several},
        aggregators_into(eval_.sweep.aggregators), Use::OnlyLive, ',');
  }

  void add_recording_flags() {
    add({"--record", "FILE", "Write the answers of each model alone to this file, for --recorded"},
        cli::text_into(eval_.record), Use::OnlyLive);
    options_.add_list(
        {"--recorded", "FILE",
         "Replay recorded answers instead of starting nodes; several files are one dataset"},
        cli::list_into(eval_.recordings));
    options_.add_list({"--exam", "FILE",
                       "With --recorded: other questions that the same models have answered, which "
                       "the nodes use as their exam; repeatable"},
                      cli::list_into(eval_.exams));
    add({"--learn", "N",
         "With --recorded: questions at the start from which the nodes learn, and which do not "
         "count"},
        cli::integer_into(eval_.learn, 0, kQuestionsMax), Use::OnlyRecorded);
  }

  [[nodiscard]] Result<std::vector<eval::Setting>> settings_for(std::uint32_t nodes) const {
    return eval_.sweep.settings(default_shapes(nodes), {wire::kLayersMax, nodes - 1});
  }

  /// Returns one node for each model, or the usual four if the sweep or the folder needs them.
  [[nodiscard]] std::uint32_t nodes_without_flag() const {
    const std::uint32_t usual = cli::default_nodes(0);
    const std::uint32_t one_each = cli::default_nodes(eval_.models.size() + eval_.scripts.size());
    const bool folder_has_usual = eval_.stored && eval_.stored->nodes == usual;
    if (one_each < usual) { return folder_has_usual || !settings_for(one_each) ? usual : one_each; }
    // Evaluations of format 1 had four nodes, however many models were named.
    const bool is_format1 =
        folder_has_usual && eval_.stored->format == eval::FolderFormat::SubjectInTrials;
    return is_format1 ? usual : one_each;
  }

  Result<void> check_live() {
    for (const Given& flag : given_) {
      if (flag.use == Use::OnlyRecorded) { return Error{flag.name + " needs --recorded"}; }
    }
    if (!eval_.exams.empty()) { return Error{"--exam needs --recorded"}; }
    if (eval_.dataset.empty()) { return Error{"a dataset is needed: --dataset FILE"}; }
    if (!eval_.models.empty() && !eval_.scripts.empty()) {
      return Error{"give --model or --script, not both"};
    }
    eval_.stored = eval::stored_evaluation(eval_.folder);
    eval_.nodes = nodes_ ? *nodes_ : nodes_without_flag();
    auto settings = settings_for(eval_.nodes);
    if (!settings) { return settings.error(); }
    eval_.settings = *std::move(settings);
    return {};
  }

  Result<void> check_recorded(const cli::Arguments& arguments) {
    if (nodes_) { given_.push_back({"--nodes", Use::OnlyLive}); }
    if (!eval_.models.empty()) { given_.push_back({"--model", Use::OnlyLive}); }
    if (!eval_.scripts.empty()) { given_.push_back({"--script", Use::OnlyLive}); }
    for (const Given& flag : given_) {
      // Variables such as MURMUR_MODEL may be there for other commands.
      const bool by_environment = std::ranges::any_of(
          arguments.from_environment,
          [&flag](const std::string& word) { return word.starts_with(flag.name + "="); });
      if (flag.use == Use::OnlyLive && !by_environment) {
        return Error{flag.name + " does not apply to --recorded, which asks no model"};
      }
      eval_.writes_files |= flag.name == "--out";
    }
    for (const moa::Strategy& plan : eval_.sweep.plans) {
      if (eval::can_replay(plan)) { continue; }
      return Error{"--plan: " + std::string(plan.name) +
                   " has a model write something new from the answers, which --recorded cannot do"};
    }
    eval_.recordings.insert(eval_.recordings.end(), arguments.words.begin(), arguments.words.end());
    return {};
  }

  struct Given {
    std::string name;
    Use use;
  };
  EvalOptions eval_;
  std::optional<std::uint32_t> nodes_;
  std::vector<Given> given_;
  cli::Options options_;
};

}  // namespace

Result<std::vector<eval::Setting>> SweepOptions::settings(const std::string& usual_shapes,
                                                          const eval::SettingLimits& limits) const {
  if (const auto good = check_variants(*this, limits); !good) { return good.error(); }
  eval::Variants variants;
  if (!samples.empty()) { variants.samples = samples; }
  if (!aggregators.empty()) { variants.aggregators = aggregators; }
  auto all = eval::parse_sweep(shapes.empty() ? usual_shapes : shapes, plans, limits, variants);
  if (!all) { return Error{"--sweep: " + all.error().message}; }
  return all;
}

Result<EvalOptions, cli::Stop> parse_eval(const cli::CommandLine& line) {
  return EvalFlags().parse(line);
}

}  // namespace murmur::study
