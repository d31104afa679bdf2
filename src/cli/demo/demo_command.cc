#include "cli/demo/demo_command.h"

#include <algorithm>
#include <memory>

#include "answers/run/strategy.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/reading_view.h"
#include "cli/ask/views.h"
#include "cli/command.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/flag_value.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/printable_json.h"

namespace murmur::cli {
namespace {

constexpr std::uint32_t kLocalNodesMax = 32;  // each is a process with a model in memory
const char* const kDemoExample =
    "murmur demo \"What is the capital of Norway?\"\n"
    "murmur demo --stay\n"
    "murmur demo --models a.gguf,b.gguf,c.gguf -M 2 -k 2 --json \"Why do rivers bend?\"";
// The first of the bundled models cannot sort; two of the others can.
const char* const kDefaultPrompt = "Sort from small to large: 52, 17, 88, 31.";
const char* const kRealPrompt = "A ticket costs 14.85 euros. How much do 37 tickets cost?";
const char* const kToysNotice =
    "\nThe bundled models are toys of 1 MB. They know a few exercises, such as sorting numbers,\n"
    "and answer anything else with nonsense. For a real model:\n"
    "  murmur pull smollm2-360m-instruct\n"
    "  murmur demo --nodes 2 --model smollm2-360m-instruct \"Name three rivers.\"\n";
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
    demo.question.prompt = demo.models.empty() ? kDefaultPrompt : kRealPrompt;
    if (!demo.question.seed) { demo.question.seed = kDefaultSeed; }
  }
  if (const auto good = check_prompt(demo.question.prompt); !good) {
    return options.wrong_usage(good.error().message);
  }
  return demo;
}

namespace {

std::unique_ptr<AnswerView> make_view(const DemoOptions& demo, CommandContext& command) {
  if (demo.json) { return std::make_unique<QuietView>(command.errors); }
  const std::uint32_t layers = demo.question.layers.value_or(1);
  if (command.output.is_terminal()) {
    return std::make_unique<LiveView>(command.output, layers, demo.seats());
  }
  return std::make_unique<PlainView>(command.output, layers, demo.seats());
}

void show(const Answer& answer, const DemoOptions& demo, Output& output) {
  if (demo.json) {
    const std::string json =
        answer_json(answer, {demo.question.layers, demo.question.fan_out, demo.nodes});
    output.write(printable_json(json) + "\n");
    return;
  }
  for (const Sentence& remark : remarks_on(answer)) {
    output.write("(" + one_line(remark) + ")\n");
  }
  const std::string alone = alone_line(answer);
  output.write((alone.empty() ? "" : "\n" + alone + "\n") + "\n" +
               report_table(answer, output.table_columns()) + summary_line(answer) + "\n");
}

Result<void> ask_first_node(CommandContext& command, const LocalNodes& nodes,
                            const DemoOptions& demo) {
  if (!demo.json) { command.output.write("\n" + without_controls(demo.question.prompt) + "\n\n"); }
  const std::unique_ptr<AnswerView> view = make_view(demo, command);
  const auto answer = ask_node(command.place(), {nodes.endpoint(0)}, demo.question, *view);
  if (!answer) { return Error{"node-1: " + answer.error().message}; }
  show(*answer, demo, command.output);
  if (demo.models.empty() && demo.scripts.empty()) { command.errors.write(kToysNotice); }
  return {};
}

/// Keeps the nodes until the user has seen enough.
void stay(CommandContext& command, const LocalNodes& nodes) {
  const net::Endpoint first = nodes.endpoint(0);
  command.errors.write(
      "\nThe nodes stay until you press Ctrl-C. Ask them in your browser:\n\n  http://" +
      first.host + ":" + std::to_string(first.port) + "\n");
  while (!command.broken_off() && nodes.failure().empty()) { command.context.run_one(); }
  command.interrupt.forget();
}

}  // namespace

int demo_command(const CommandLine& line) {
  const Result<DemoOptions, Stop> demo = parse_demo(line);
  if (!demo) { return report(demo.error()); }
  Result<LocalNodesPlan> plan = plan_local_nodes(demo->nodes, demo->models, demo->scripts);
  if (!plan) { return report("demo", plan.error().message, kUsage); }
  plan->seed = demo->question.seed;
  plan->gossips = true;
  const UnreadInputNotice unread("demo", "add \"$(cat FILE)\" after the prompt to append a file");

  CommandContext command;
  const auto nodes = LocalNodes::start(command.context, *plan);
  if (!nodes) { return report("demo", nodes.error().message, kUsage); }
  Result<void> done = wait_until_ready(command, **nodes);
  if (done) { done = wait_until_met(command, **nodes); }
  const bool came_up = done.has_value();
  if (came_up) { done = ask_first_node(command, **nodes, *demo); }
  if (done && demo->stays) { stay(command, **nodes); }
  end_nodes(command, **nodes);

  if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
  if (command.output.closed()) { return command.output.exit_code_of_closed(); }
  if (!done) { return report("demo", done.error().message, came_up ? kFailed : kUsage); }
  return kDone;
}

}  // namespace murmur::cli
