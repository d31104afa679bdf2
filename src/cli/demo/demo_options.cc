#include "cli/demo/demo_options.h"

#include <algorithm>

#include "answers/run/plan.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/unused_flag.h"
#include "cli/options/plan_names.h"

namespace murmur::cli {
namespace {

constexpr std::uint32_t kLocalNodesMax = 32;  // each is a process with a model in memory
const char* const kDemoExample =
    "murmur demo \"What is the capital of Norway?\"\n"
    "murmur demo --stay\n"
    "murmur demo --models a.gguf,b.gguf,c.gguf -M 2 -k 2 --json \"Why do rivers bend?\"";
// The first of the bundled models cannot sort; two of the others can.
const char* const kDefaultPrompt = "Sort from small to large: 52, 17, 88, 31.";
constexpr std::uint32_t kDefaultSeed = 1;  // makes every demonstration the same

void join_words(const std::vector<std::string>& words, std::string& prompt) {
  for (const std::string& word : words) { prompt += (prompt.empty() ? "" : " ") + word; }
}

/// Sets how many texts the plan asks for, so that the display has a line for each from the start.
void complete_plan(Question& question) {
  const moa::Plan usual;
  if (!moa::strategy_from(question.plan).value_or(usual.strategy).takes_samples) {
    question.fan_out = question.fan_out.value_or(usual.fan_out);
  } else if (question.layers != 0U) {
    question.samples = question.samples.value_or(usual.samples);
  }
}

}  // namespace

void add_nodes_flags(Options& options, std::optional<std::uint32_t>& nodes,
                     std::vector<std::string>& models, std::vector<std::string>& scripts) {
  options.add(
      {"--nodes", "N", "Number of nodes; default: 4, or one for each if you name several models"},
      integer_into(nodes, 1, kLocalNodesMax));
  options.add_list({"--model,--models", "FILE|NAME",
                    "GGUF files or pulled models, given to the nodes in turn; repeatable, or "
                    "separated by commas; default: the bundled models"},
                   list_into(models), ',');
  options.add_list({"--script", "FILE",
                    "JSON file with prepared answers instead of a model, for tests; repeatable"},
                   list_into(scripts));
}

std::uint32_t default_nodes(std::size_t sources) {
  constexpr std::uint32_t kDefault = 4;
  return sources < 2 ? kDefault
                     : static_cast<std::uint32_t>(std::min<std::size_t>(sources, kLocalNodesMax));
}

std::size_t DemoOptions::seats() const {
  if (question.layers.value_or(1) == 0) { return 0; }
  if (question.samples) { return *question.samples; }
  return std::min<std::size_t>(question.fan_out.value_or(0), nodes - 1) + 1;
}

Result<DemoOptions, Stop> parse_demo(const CommandLine& line) {
  DemoOptions demo;
  demo.question.layers = 1;
  demo.question.fan_out = moa::Plan().fan_out;
  demo.question.plan = "auto";
  demo.question.trace = Question::Trace::Stream;
  Options options(
      {"demo",
       "Starts a few nodes on this machine, each with its own model, lets them answer one\n"
       "prompt together, and stops them.",
       "[FLAGS] [PROMPT]...", kDemoExample});
  std::optional<std::uint32_t> nodes;
  add_nodes_flags(options, nodes, demo.models, demo.scripts);
  options.add({"--plan", "NAME", plan_summaries()}, choice_into(demo.question.plan, plan_names()));
  add_question_flags(options, demo.question);
  demo.question.fan_out.reset();  // the help shows the default; only some plans get it
  options.add_switch("--json", demo.json,
                     "Print one JSON object instead: answer, path, proposals, ...");
  options.add_switch("--stay", demo.stays,
                     "Keep the nodes until Ctrl-C, and print the address of their web page");

  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (!demo.models.empty() && !demo.scripts.empty()) {
    return options.wrong_usage("give --model or --script, not both");
  }
  if (const auto good = check_plan_flags(demo.question); !good) {
    return options.wrong_usage(good.error().message);
  }
  complete_plan(demo.question);
  demo.nodes = nodes.value_or(default_nodes(demo.models.size() + demo.scripts.size()));
  join_words(arguments->words, demo.question.prompt);
  join_words(arguments->after_dashes, demo.question.prompt);
  if (demo.question.prompt.empty()) {
    demo.question.prompt = kDefaultPrompt;
    if (!demo.question.seed) { demo.question.seed = kDefaultSeed; }
  }
  if (const auto good = check_prompt(demo.question.prompt); !good) {
    return options.wrong_usage(good.error().message);
  }
  return demo;
}

}  // namespace murmur::cli
