#include <memory>

#include "cli/ask/answer_json.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/report_text.h"
#include "cli/ask/unread_input.h"
#include "cli/ask/views.h"
#include "cli/command.h"
#include "cli/demo/demo_options.h"
#include "cli/demo/local_nodes.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/printable_json.h"
#include "cli/terminal/text_width.h"

namespace murmur::cli {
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
  const std::string alone = alone_line(answer);
  output.write((alone.empty() ? "" : "\n" + alone + "\n") + "\n" +
               report_table(answer, output.table_columns()) + summary_line(answer) + "\n");
}

Result<void> ask_first_node(CommandContext& command, const LocalNodes& nodes,
                            const DemoOptions& demo) {
  if (!demo.json) { command.output.write("\n" + without_controls(demo.question.prompt) + "\n\n"); }
  const std::unique_ptr<AnswerView> view = make_view(demo, command);
  const auto answer = ask_node({command.context, command.interrupt, command.output},
                               {nodes.endpoint(0)}, demo.question, *view);
  if (!answer) { return Error{"node-1: " + answer.error().message}; }
  show(*answer, demo, command.output);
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
