#include "lab/commands/ruler/ruler_options.h"

#include <algorithm>
#include <string_view>

#include "cli/ask/ask_options.h"

namespace murmur::study {
namespace {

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

}  // namespace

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

}  // namespace murmur::study
