#include "cli/chat/chat_options.h"

#include "cli/ask/ask_options.h"
#include "cli/ask/unused_flag.h"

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
  if (const auto good = check_plan_flags(chat.question); !good) {
    return options.wrong_usage(good.error().message);
  }
  return chat;
}

}  // namespace murmur::cli
