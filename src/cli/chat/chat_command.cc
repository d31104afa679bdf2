#include "cli/chat/chat_command.h"

#include <csignal>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/text_decoder.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_request.h"
#include "cli/ask/talk.h"
#include "cli/chat/chat_session.h"
#include "cli/chat/edited_lines.h"
#include "cli/chat/line_source.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

const char* const kChatExample =
    "murmur chat\n"
    "murmur chat --plan moa -k 3 --trace <questions.txt";

}  // namespace

Result<ChatOptions, Stop> parse_chat(const CommandLine& line) {
  ChatOptions chat;
  Options options(
      {"chat",
       "Chats with a node. Each question is sent with the conversation so far. /help lists the\n"
       "commands. If standard input is not a terminal, each of its lines is a question.",
       "[FLAGS]", kChatExample});
  add_node_flags(options, chat.node);
  add_plan_flag(options, chat.question);
  add_model_flag(options, chat.question);
  add_document_flags(options, chat.question, chat.file_paths);
  add_question_flags(options, chat.question);
  options.add_switch(
      "--trace", chat.trace,
      "After each answer, show the proposals and how fast each node was (also: /trace)");

  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  for (const auto& words : {arguments->words, arguments->after_dashes}) {
    if (!words.empty()) {
      return options.wrong_usage("unexpected argument \"" + words.front() +
                                 "\"; murmur ask takes a question, and murmur run a model");
    }
  }
  if (const auto good = settle_model(chat.question); !good) {
    return options.wrong_usage(good.error().message);
  }
  return chat;
}

namespace {

/// Reads standard input line by line, without a prompt, if it is not a terminal. Reports a line
/// that is not text, and returns an empty one in its place.
class PlainLines final : public LineSource {
 public:
  /// `input` must outlive this object.
  explicit PlainLines(StandardInput& input) : input_(input) {}

  [[nodiscard]] TypedLine next(bool /*goes_on*/) override {
    using enum TypedLine::Kind;
    for (;;) {
      if (auto line = decoder_.next_line()) { return {Text, text_of(*std::move(line))}; }
      if (has_ended_) { return {End, {}}; }
      std::string bytes;
      switch (input_.read(bytes)) {
        case StandardInput::Got::Bytes: decoder_.add(bytes); break;
        case StandardInput::Got::Interrupt: return {Interrupt, {}};
        case StandardInput::Got::End:
          decoder_.finish();
          has_ended_ = true;
          break;
      }
    }
  }

  /// Returns how many lines were not text.
  [[nodiscard]] std::size_t refused() const { return refused_; }

 private:
  static constexpr std::size_t kLineBytesMax = 32U << 20U;  // no node accepts that much

  std::string text_of(Result<std::string> line) {
    if (!line) {
      (void)report("chat", "standard input: " + line.error().message, kFailed);
      ++refused_;
      return {};
    }
    if (line->ends_with('\n')) { line->pop_back(); }
    return *std::move(line);
  }

  StandardInput& input_;
  TextDecoder decoder_{kLineBytesMax};
  bool has_ended_ = false;
  std::size_t refused_ = 0;
};

/// On a terminal, Ctrl-C stops an answer or clears a line; everything else ends the chat.
bool must_end(const CommandContext& here) {
  return here.output.closed() || (here.interrupt.raised() && here.interrupt.signal() != SIGINT);
}

int exit_code_of(const CommandContext& here) {
  return here.interrupt.raised() ? killed_by(here.interrupt.signal())
                                 : here.output.exit_code_of_closed();
}

int exit_code_without_files(const CommandContext& here) {
  return here.broken_off() ? exit_code_of(here) : kFailed;
}

int talk_by_lines(CommandContext& here, ChatSession& session) {
  StandardInput input(here.context, here.interrupt);
  PlainLines lines(input);
  for (;;) {
    const std::size_t refused = lines.refused();
    const TypedLine line = next_input(lines);
    const bool has_gap = lines.refused() > refused;
    const bool goes_on = line.kind == TypedLine::Kind::Text && (has_gap || session.take(line.text));
    if (must_end(here) || here.interrupt.raised()) { return exit_code_of(here); }
    if (!goes_on) { return session.has_failed() || lines.refused() > 0 ? kFailed : kDone; }
  }
}

/// Returns whether this Ctrl-C ends the chat: the one before it had nothing to clear either.
bool leaves(const std::string& cleared, bool& warned, Output& output) {
  if (!cleared.empty()) { return warned = false; }
  if (warned) { return true; }
  output.write("(press Ctrl-C again, or Ctrl-D, to quit)\n");
  warned = true;
  return false;
}

int talk_on_terminal(CommandContext& here, ChatSession& session, EditedLines& lines) {
  here.output.write("(/help lists the commands; Ctrl-D quits)\n");
  for (bool warned = false;;) {
    if (const std::string problem = lines.take_history_problem(); !problem.empty()) {
      (void)report("chat", "the input history is not saved: " + problem, kDone);
    }
    const TypedLine line = next_input(lines);
    if (must_end(here)) { return exit_code_of(here); }
    if (line.kind == TypedLine::Kind::End) { return kDone; }
    if (line.kind == TypedLine::Kind::Interrupt) {
      if (leaves(line.text, warned, here.output)) { return kDone; }
    } else {
      warned = false;
      lines.remember(line.text);
      if (!session.take(line.text)) { return kDone; }
      if (must_end(here)) { return exit_code_of(here); }
      here.output.write("\n");
    }
    here.interrupt.forget();
  }
}

}  // namespace

int chat_command(const CommandLine& line) {
  Result<ChatOptions, Stop> options = parse_chat(line);
  if (!options) { return report(options.error()); }
  const Result<NodeAddress> node = node_address(options->node);
  if (!node) { return report("chat", node.error().message, kUsage); }
  tell_whose_node("chat", options->node);  // files may be attached at any time
  return chat(*std::move(options), [&node](AskPlace) { return node; });
}

int chat(ChatOptions options, const FindNode& find_node) {
  CommandContext here;
  const std::vector<std::string> paths = options.file_paths;
  const bool is_typed = platform::is_terminal(platform::kInput);
  if (!is_typed || !here.output.is_terminal()) {
    if (is_typed) { here.errors.write("(each line is a question; Ctrl-D leaves)\n"); }
    ChatSession session(here.place(),
                        {.answers = here.output, .notes = here.errors, .is_live = false}, find_node,
                        std::move(options));
    if (!session.attach(paths)) { return exit_code_without_files(here); }
    return talk_by_lines(here, session);
  }
  const std::string folder = state_folder();
  const auto lines = EditedLines::open(here.context, here.interrupt, here.output,
                                       folder.empty() ? "" : folder + "/chat_history");
  if (!lines) { return report("chat", lines.error().message, kUsage); }
  Output notes(platform::kOutput);
  ChatSession session(here.place(), {.answers = here.output, .notes = notes, .is_live = true},
                      find_node, std::move(options));
  if (!session.attach(paths)) { return exit_code_without_files(here); }
  return talk_on_terminal(here, session, **lines);
}

}  // namespace murmur::cli
