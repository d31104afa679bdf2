#include <unistd.h>

#include <optional>
#include <string>
#include <utility>

#include "cli/ask/talk.h"
#include "cli/ask/unread_input.h"
#include "cli/ask/unused_flag.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/models/models_folder.h"
#include "cli/node/background_node.h"
#include "cli/options/exit_code.h"
#include "cli/options/options.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "daemon/device/data_folder.h"
#include "models/rerankers.h"
#include "models/store.h"

namespace murmur::cli {
namespace {

const char* const kRunExample =
    "murmur run qwen3-0.6b\n"
    "murmur run qwen3-0.6b \"Why is the sky blue?\"\n"
    "murmur run Qwen/Qwen3-0.6B-GGUF:Q8_0 \"Summarise this:\" - <notes.txt";

struct RunOptions {
  std::string model;
  std::string data_folder;
  std::optional<std::uint32_t> context_tokens;
  AskOptions ask;  ///< without a prompt: chat
};

Result<RunOptions, Stop> parse_run(const CommandLine& line, bool stdin_is_terminal) {
  RunOptions run;
  Options options(
      {"run",
       "Chats with a model on this device. With a prompt, prints one answer and exits. Pulls\n"
       "the model first if it is not here, and starts a node in the background if no node runs\n"
       "the model yet. That node stops five minutes after the last question; murmur ps shows it,\n"
       "and murmur stop stops it. Other devices are asked only with --plan or one of its options.",
       "[FLAGS] MODEL [PROMPT]... [-]", kRunExample});
  options.add(
      {"--data", "FOLDER", "Data folder, which holds models/; default: ~/.local/share/murmur"},
      text_into(run.data_folder));
  options.add({"--ctx", "TOKENS",
               "Least context length, for long texts; a new node has " +
                   std::to_string(daemon::NodeConfig().context_tokens)},
              integer_into(run.context_tokens, 64, 1U << 20U));
  add_plan_flag(options, run.ask.question);
  add_document_flags(options, run.ask.question, run.ask.file_paths);
  add_question_flags(options, run.ask.question);
  options.add_switch("--trace", run.ask.trace,
                     "After each answer, show the proposals and how fast each node was");
  Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (arguments->words.empty()) {
    return options.wrong_usage(
        "name a model (murmur pull lists recommended ones, murmur list those on this device)");
  }
  run.model = arguments->words.front();
  run.ask.command = "run";
  arguments->words.erase(arguments->words.begin());
  take_prompt(*arguments, run.ask);
  // The user named a model. Its node may also be in a cluster.
  Question& question = run.ask.question;
  const bool asks_others = !question.plan.empty() || question.layers || question.fan_out ||
                           question.samples || !question.aggregator.empty() ||
                           !question.supervisor.empty() || !question.kind.empty();
  if (!asks_others) { question.layers = 0; }
  if (const auto good = check_plan_flags(question); !good) {
    return options.wrong_usage(good.error().message);
  }
  const bool has_prompt = !run.ask.question.prompt.empty() || run.ask.reads_stdin;
  if (has_piped_file(run.ask)) {
    const Result<void> good = settle_prompt(run.ask, stdin_is_terminal);
    if (!good) { return options.wrong_usage(good.error().message); }
  }
  if (!has_prompt && !stdin_is_terminal) { run.ask.reads_stdin = true; }
  return run;
}

/// Tells a person whose device is in a cluster that the other devices are not asked.
void mention_cluster(const std::string& data_folder) {
  const Result<std::string> folder = data_folder_or_default(data_folder);
  Output errors(STDERR_FILENO);
  if (!folder || !errors.is_terminal()) { return; }
  const Result<gossip::Keyring> keyring = daemon::keyring_in(*folder);
  if (!keyring || keyring->empty()) { return; }
  errors.write("(only this model answers; murmur chat asks your cluster while murmur up runs)\n");
}

}  // namespace

int run_command(const CommandLine& line) {
  Result<RunOptions, Stop> run = parse_run(line, ::isatty(STDIN_FILENO) == 1);
  if (!run) { return report(run.error()); }
  std::optional<UnreadInputNotice> unread;
  if (!run->ask.reads_stdin && !has_piped_file(run->ask)) { unread.emplace("run", kAddDash); }
  const Result<std::string, int> file = find_or_pull("run", run->model, run->data_folder);
  if (!file) { return file.error(); }
  if (models::is_reranker(*file)) {
    return report("run", models::cannot_chat(run->model).message, kUsage);
  }
  if (run->ask.question.layers == 0U) { mention_cluster(run->data_folder); }
  const Result<std::string> folder = models_folder(run->data_folder);
  const FindNode find_node = [&](AskPlace place) -> Result<NodeAddress> {
    const Result<std::string> url = node_with(*file, run->context_tokens, place);
    if (!url) { return url.error(); }
    // The model works, so from now on its name is enough.
    if (folder) { models::Store(*folder).link(*file); }
    return node_address({.url = *url});
  };
  const bool has_prompt = !run->ask.question.prompt.empty() || run->ask.reads_stdin;
  if (has_prompt) { return ask_once(std::move(run->ask), find_node); }
  return chat({.node = {},
               .question = std::move(run->ask.question),
               .trace = run->ask.trace,
               .file_paths = std::move(run->ask.file_paths)},
              find_node);
}

}  // namespace murmur::cli
