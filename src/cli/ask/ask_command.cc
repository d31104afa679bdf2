
#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <memory>
#include <optional>
#include <vector>

#include "cli/ask/ask_input.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_request.h"
#include "cli/ask/reading_view.h"
#include "cli/ask/talk.h"
#include "cli/ask/upload.h"
#include "cli/ask/views.h"
#include "cli/batch/batch_input.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/printable_json.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

std::unique_ptr<AnswerView> make_view(const AskOptions& ask, Output& output, Output& errors) {
  if (ask.json) { return std::make_unique<QuietView>(errors); }
  // Broken lines would not be JSON.
  if (output.is_terminal() && ask.schema_path.empty()) {
    return std::make_unique<LiveView>(output, 0, 0);
  }
  return std::make_unique<PlainView>(output, 0, 0);
}

/// Asks `ask.question`, which then has the ids of its files.
Result<Answer, AskFailure> ask_shown(AskPlace place, const NodeAddress& node, AskOptions& ask,
                                     Output& output, Output& errors) {
  Question& question = ask.question;
  question.trace = trace_for(ask, output.is_terminal());
  if (shows_reading(question) && errors.is_terminal()) { question.trace = Question::Trace::Stream; }
  const std::unique_ptr<AnswerView> inner = make_view(ask, output, errors);
  ReadingView view(*inner, errors, !question.files.empty());
  return ask_with_files(place, node, question, view, errors);
}

void show_sources(const moa::ReadingReport& report, const AskOptions& ask, Output& output,
                  Output& errors) {
  // A file or a pipe gets only the answer.
  Output& place =
      output.is_terminal() && !errors.is_terminal() && ask.schema_path.empty() ? output : errors;
  const std::string text = reading_text(report, place.table_columns(), place.is_terminal());
  if (!text.empty()) { place.write("\n" + text); }
  if (errors.is_terminal() && misses_reranker(report)) {
    errors.write("(" + std::string(kRerankerHint) + ")\n");
  }
}

void show(const Answer& answer, const AskOptions& ask, Output& output, Output& errors) {
  if (ask.json) {
    const std::string json =
        answer_json(answer, {.layers = {}, .fan_out = ask.question.fan_out, .nodes = {}});
    output.write(printable_json(json) + "\n");
    return;
  }
  if (answer.reading && ask.question.sources_apart) {
    show_sources(answer.reading->report, ask, output, errors);
  }
  if (!ask.trace) { return; }
  // If the answer goes into a file or a pipe, the trace must not.
  Output& place = output.is_terminal() ? output : errors;
  place.write("\n" + trace_text(answer, place.table_columns()));
}

/// Fails before the work, which may take long.
Result<void> check_out_path(const AskOptions& ask) {
  if (ask.out_path.empty()) { return {}; }
  std::error_code missing;
  const std::filesystem::path path = std::filesystem::absolute(ask.out_path, missing);
  for (const AttachedFile& file : ask.question.files) {
    if (std::filesystem::equivalent(file.path, path, missing)) {
      return Error{"--out " + ask.out_path + " would replace the original; name another file"};
    }
  }
  const std::filesystem::path written =
      std::filesystem::exists(path, missing) ? path : path.parent_path();
  if (std::filesystem::is_directory(path, missing) || !platform::may_write(written.string())) {
    return Error{"--out " + ask.out_path + " cannot be written; name a file in a folder of yours"};
  }
  return {};
}

Result<void> save_answer(const Answer& answer, const std::string& path) {
  if (path.empty() || answer.text.empty()) { return {}; }
  Result<LargeFile> file = LargeFile::temporary();
  if (!file) { return file.error(); }
  const Result<void> written =
      file->append(answer.text + (answer.text.ends_with('\n') ? "" : "\n"));
  return written ? file->copy_to(path) : written;
}

}  // namespace

int ask_command(const CommandLine& line) {
  Result<AskOptions, Stop> ask = parse_ask(line, platform::is_terminal(platform::kInput));
  if (!ask) { return report(ask.error()); }
  const Result<NodeAddress> node = node_address(ask->node);
  if (!node) { return report("ask", node.error().message, kUsage); }
  if (!ask->file_paths.empty()) { tell_whose_node("ask", ask->node); }
  std::optional<UnreadInputNotice> unread;
  if (!ask->reads_stdin && !has_piped_file(*ask)) { unread.emplace("ask", kAddDash); }
  return ask_once(*std::move(ask), [&node](AskPlace) { return node; });
}

int ask_once(AskOptions ask, const FindNode& find_node) {
  Output errors(platform::kErrors);
  Result<AskInput> input = read_ask_input(ask, errors);
  if (!input) { return report(ask.command, input.error().message, kUsage); }
  ask.question = std::move(input->question);
  if (const Result<void> fit = check_out_path(ask); !fit) {
    return report(ask.command, fit.error().message, kUsage);
  }

  boost::asio::io_context context;
  const Interrupt interrupt(context);
  Output output(platform::kOutput);
  const AskPlace place{context, interrupt, output};
  const Result<NodeAddress> node = find_node(place);
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (!node) { return report(ask.command, node.error().message, kFailed); }
  if (errors.is_terminal()) { errors.rename_devices(names_for_people(place, *node)); }
  auto answer = ask_shown(place, *node, ask, output, errors);
  if (!answer && input->if_too_long && is_too_long(answer.error())) {
    ask.question = *std::move(input->if_too_long);
    answer = ask_shown(place, *node, ask, output, errors);
  }
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (output.closed()) { return output.exit_code_of_closed(); }
  if (!answer) { return report(ask.command, answer.error()); }
  show(*answer, ask, output, errors);
  if (const Result<void> saved = save_answer(*answer, ask.out_path); !saved) {
    return report(ask.command, saved.error().message, kFailed);
  }
  if (const std::string vote = vote_line(*answer); !vote.empty() && errors.is_terminal()) {
    errors.write("(" + vote + ")\n");
  }
  std::vector<Sentence> remarks = remarks_on(*answer);
  if (errors.is_terminal() && is_shut_out(place, *node, *answer)) {
    remarks.emplace_back(kShutOut);
  }
  for (const Sentence& remark : remarks) { errors.write("(" + one_line(remark) + ")\n"); }
  if (answer->text.empty() && !answer->reasoning.empty()) {
    return report(ask.command, why_empty(*answer), kFailed);
  }
  if (answer->text.empty()) {
    errors.write("(" + why_empty(*answer) + ")\n");
  } else if (is_cut_off(*answer, ask.question)) {
    errors.write("(" + std::string(kCutOff) + ")\n");
  } else if (answer->finish_reason == "length" && errors.is_terminal()) {
    errors.write("(cut at the token limit)\n");
  }
  return output.closed() ? output.exit_code_of_closed() : kDone;
}

}  // namespace murmur::cli
