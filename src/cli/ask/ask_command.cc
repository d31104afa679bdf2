#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <memory>
#include <optional>

#include "cli/ask/absent_member.h"
#include "cli/ask/answer_json.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_request.h"
#include "cli/ask/report_text.h"
#include "cli/ask/talk.h"
#include "cli/ask/unread_input.h"
#include "cli/ask/views.h"
#include "cli/command.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/printable_json.h"
#include "files/read_text.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kStdinBytesMax = 32U << 20U;

Result<void> append_stdin(std::string& prompt) {
  const Result<std::string> text = read_text(STDIN_FILENO, "standard input", kStdinBytesMax);
  if (!text) { return text.error(); }
  prompt += (prompt.empty() ? "" : "\n\n") + *text;
  return check_prompt(prompt);
}

std::unique_ptr<AnswerView> make_view(const AskOptions& ask, Output& output, Output& errors) {
  if (ask.json) { return std::make_unique<QuietView>(errors); }
  if (output.is_terminal()) { return std::make_unique<LiveView>(output, 0, 0); }
  return std::make_unique<PlainView>(output, 0, 0);
}

void show(const Answer& answer, const AskOptions& ask, Output& output, Output& errors) {
  if (ask.json) {
    const std::string json =
        answer_json(answer, {.layers = {}, .fan_out = ask.question.fan_out, .nodes = {}});
    output.write(printable_json(json) + "\n");
    return;
  }
  if (!ask.trace) { return; }
  // If the answer goes into a file or a pipe, the trace must not.
  Output& place = output.is_terminal() ? output : errors;
  place.write("\n" + trace_text(answer, place.table_columns()));
}

}  // namespace

int ask_command(const CommandLine& line) {
  Result<AskOptions, Stop> ask = parse_ask(line, ::isatty(STDIN_FILENO) == 1);
  if (!ask) { return report(ask.error()); }
  const Result<NodeAddress> node = node_address(ask->node);
  if (!node) { return report("ask", node.error().message, kUsage); }
  std::optional<UnreadInputNotice> unread;
  if (!ask->reads_stdin) { unread.emplace("ask", kAddDash); }
  return ask_once(*std::move(ask), [&node](AskPlace) { return node; });
}

int ask_once(AskOptions ask, const FindNode& find_node) {
  if (ask.reads_stdin) {
    const Result<void> read = append_stdin(ask.question.prompt);
    if (!read) { return report(ask.command, read.error().message, kUsage); }
  }

  boost::asio::io_context context;
  const Interrupt interrupt(context);
  Output output(STDOUT_FILENO);
  Output errors(STDERR_FILENO);
  ask.question.trace = trace_for(ask, output.is_terminal());
  const std::unique_ptr<AnswerView> view = make_view(ask, output, errors);
  const AskPlace place{context, interrupt, output};
  const Result<NodeAddress> node = find_node(place);
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (!node) { return report(ask.command, node.error().message, kFailed); }
  const auto answer = ask_node(place, *node, ask.question, *view);
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (output.closed()) { return output.exit_code_of_closed(); }
  if (!answer) { return report(ask.command, answer.error()); }
  show(*answer, ask, output, errors);
  const std::string continued = continued_line(*answer);
  if (!continued.empty()) { errors.write("(" + continued + ")\n"); }
  if (errors.is_terminal()) {
    const std::string absence = fetch_absence_note(place, *node, ask.question);
    if (!absence.empty()) { errors.write("(" + absence + ")\n"); }
  }
  if (is_cut_off(*answer, ask.question)) { errors.write("(" + std::string(kCutOff) + ")\n"); }
  return output.closed() ? output.exit_code_of_closed() : kDone;
}

}  // namespace murmur::cli
