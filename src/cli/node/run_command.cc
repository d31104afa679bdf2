
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/text.h"
#include "base/time.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_request.h"
#include "cli/ask/talk.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/node/nodes_commands.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "models/names.h"
#include "models/rerankers.h"
#include "models/store.h"
#include "platform/files.h"
#include "platform/process.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

/// How long a node of `murmur run` waits for another question before it stops.
inline constexpr Duration kBackgroundIdle = std::chrono::minutes(5);

using Clock = std::chrono::steady_clock;

/// How long to wait for a node that another command has just started: a large model takes minutes
/// to load. A node that is started here reports its own failure.
constexpr Duration kOtherNodeMax = std::chrono::minutes(5);

/// Starts a node in a session of its own, so that signals of this terminal do not reach it.
Result<platform::Child> start_in_background(const std::string& model_path, const std::string& port,
                                            std::optional<std::uint32_t> context_tokens,
                                            const std::string& log_path) {
  const std::string idle = std::to_string(kBackgroundIdle / std::chrono::seconds(1));
  std::vector<std::string> words{"serve", "--model",          model_path, "--port",
                                 port,    "--stop-when-idle", idle};
  if (context_tokens) { words.insert(words.end(), {"--ctx", std::to_string(*context_tokens)}); }
  platform::remove_file(log_path);  // an earlier node may still write to it
  const auto log = platform::File::open(log_path, platform::File::kWrite | platform::File::kCreate);
  if (!log) { return Error{std::generic_category().message(errno)}; }
  return platform::Child::start({.program = platform::own_program().string(),
                                 .arguments = std::move(words),
                                 .niceness = 0,
                                 .starts_at_once = true,
                                 .output = log.descriptor(),
                                 .errors = log.descriptor(),
                                 .outlives_us = true});
}

std::string last_words_in(const std::string& log_path) {
  constexpr std::size_t kLogBytesMax = 16U << 20U;
  const Result<std::string> log = read_file(log_path, kLogBytesMax);
  const std::string_view text = log ? trimmed(*log) : std::string_view();
  std::string line(text.substr(text.rfind('\n') + 1));
  if (constexpr std::string_view kPrefix = "murmur: "; line.starts_with(kPrefix)) {
    line.erase(0, kPrefix.size());
  }
  return line.empty() ? "it ended at once" : line;
}

/// Returns a running node with this source and at least this context. Ignores nodes with HTTPS,
/// because it is unknown which authority signed their certificates.
std::optional<daemon::RunningNode> running_node_with(const std::string& source,
                                                     std::uint32_t context_tokens,
                                                     const std::string& folder) {
  for (const daemon::RunningNode& node : daemon::running_nodes(folder)) {
    std::error_code ignored;
    const bool is_same =
        node.source == source || std::filesystem::equivalent(node.source, source, ignored);
    const bool will_do = node.context_tokens >= context_tokens && node.url.starts_with("http://");
    if (is_same && will_do) { return node; }
  }
  return std::nullopt;
}

/// Stops a background node with this source if no node has enough context.
Result<void> stop_if_too_short(const std::string& source, std::uint32_t context_tokens,
                               const std::string& folder) {
  const auto node = running_node_with(source, 0, folder);
  if (!node || running_node_with(source, context_tokens, folder)) { return {}; }
  if (!node->stops_when_idle) {
    return Error{"the node at " + node->url +
                 " runs this model with a shorter context; start it again with --ctx " +
                 std::to_string(context_tokens)};
  }
  const Result<void> stopped = stop_node(*node);
  const bool is_gone =
      platform::ends_within(node->pid, {});  // another command may have been faster
  return is_gone ? Result<void>() : stopped;
}

/// Returns the address of a ready node on this device that runs the model file. If there is none,
/// starts one in the background, at the usual port, or at any free one if that is taken; it
/// outlives this process. Shows on the terminal that it waits. The error says why there is no node,
/// or that the user cancelled.
///
/// With `context_tokens`, a background node that has fewer is replaced after its answers are done.
/// Any other node that has fewer is an error. The node stays for as long as `hold` lives.
Result<std::string> node_with(const std::string& model_path,
                              std::optional<std::uint32_t> context_tokens, AskPlace place,
                              std::optional<FileLock>& hold) {
  const Result<std::string> folder = daemon::running_nodes_folder();
  if (!folder) { return folder.error(); }
  if (const auto made = make_private_folders(*folder); !made) { return made.error(); }
  const std::string source = std::filesystem::absolute(model_path).string();
  const std::string name = models::stem_of(models::base_name(source));
  const std::uint32_t context_min = context_tokens.value_or(0);
  if (const auto done = stop_if_too_short(source, context_min, *folder); !done) {
    return done.error();
  }
  // Of several commands that start at once, the one with this lock starts the node for all.
  std::optional<FileLock> turn;
  std::vector<std::string> ports_to_try{"0", "8411"};  // the last one is tried first
  std::optional<platform::Child> started;
  Output errors(platform::kErrors);
  ProgressLine progress(errors);
  for (const Clock::time_point began = Clock::now();; pause(place, kTickPeriod)) {
    const Duration waited = Clock::now() - began;
    if (place.interrupt.raised() || place.output.closed()) {
      if (started) { started->terminate(); }
      return Error{"stopped"};
    }
    if (!turn) {
      auto taken = FileLock::take(*folder + "/" + name + ".start");
      if (!taken) { return taken.error(); }
      turn = *std::move(taken);
    }
    const auto node = running_node_with(source, context_min, *folder);
    const NodeHealth health = node ? health_of(place, *node) : NodeHealth();
    if (health.status == "no_model" && !started) {
      return Error{"the node at " + node->url + " cannot run " + name +
                   " now: " + one_line(health.why_no_model)};
    }
    if (health.status == "ok") {
      hold.reset();
      hold = daemon::hold_node(*folder, node->pid);
      return Result<std::string>(boost::system::in_place_value, node->url);
    }
    if (started ? started->has_ended() : !node && turn) {
      const std::string log_path = *folder + "/" + name + ".log";
      if (ports_to_try.empty()) {
        return Error{"could not start a node with " + name + ": " + last_words_in(log_path)};
      }
      const auto child = start_in_background(source, ports_to_try.back(), context_tokens, log_path);
      if (!child) { return Error{"cannot start a node: " + child.error().message}; }
      started = *child;
      ports_to_try.pop_back();
    }
    const bool is_another = node && !started;
    if (is_another && waited > kOtherNodeMax) {
      return Error{"the node at " + node->url + " has " + name +
                   " but is not ready; stop it with `murmur stop`, or see its log"};
    }
    if (errors.is_terminal()) {
      const std::string what =
          is_another ? " waiting for the node at " + node->url + ", " : " starting " + name + ", ";
      progress.show(spinner_frame(to_seconds(waited)) + what + seconds_text(waited));
    }
  }
}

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
       "the model yet. Five minutes after the last question, that node stops, or only unloads\n"
       "the model if a chat is open. murmur ps shows it, and murmur stop stops it.\n"
       "Other devices are asked only with --plan or one of its options.\n"
       "Add --plan auto to have code check the model's arithmetic.",
       "[FLAGS] MODEL [PROMPT]... [-]", kRunExample});
  options.add({"--data", "FOLDER", kDataHelp}, text_into(run.data_folder));
  options.add({"--ctx", "TOKENS",
               "Least context length, for long texts; a new node has at least " +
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
  Output errors(platform::kErrors);
  if (!folder || !errors.is_terminal()) { return; }
  const Result<gossip::Keyring> keyring = daemon::keyring_in(*folder);
  if (!keyring || keyring->empty()) { return; }
  errors.write("(only this model answers; murmur chat asks your cluster while murmur up runs)\n");
}

}  // namespace

int run_command(const CommandLine& line) {
  Result<RunOptions, Stop> run = parse_run(line, platform::is_terminal(platform::kInput));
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
  std::optional<FileLock> hold;
  const FindNode find_node = [&](AskPlace place) -> Result<NodeAddress> {
    const Result<std::string> url = node_with(*file, run->context_tokens, place, hold);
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
