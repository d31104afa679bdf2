#include "cli/node/background_node.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

#include "base/trim.h"
#include "cli/ask/node_health.h"
#include "cli/models/installation.h"
#include "cli/node/stop_node.h"
#include "cli/terminal/live_block.h"
#include "cli/terminal/progress_line.h"
#include "cli/terminal/text_width.h"
#include "cli/terminal/ticker.h"
#include "cli/terminal/units.h"
#include "daemon/process/running_nodes.h"
#include "models/names.h"
#include "platform/file_lock.h"
#include "platform/private_folder.h"
#include "platform/read_file.h"

namespace murmur::cli {
namespace {

using Clock = std::chrono::steady_clock;

/// How long to wait for a node that another command has just started: a large model takes minutes
/// to load. A node that is started here reports its own failure.
constexpr Duration kOtherNodeMax = std::chrono::minutes(5);

/// A node in a session of its own, so that signals of this terminal do not reach it.
class BackgroundNode {
 public:
  BackgroundNode(std::string model_path, std::string log_path)
      : model_path_(std::move(model_path)),
        log_path_(std::move(log_path)) {}

  Result<void> start(const std::string& port, std::optional<std::uint32_t> context_tokens) {
    const std::string idle = std::to_string(kBackgroundIdle / std::chrono::seconds(1));
    const std::string program = own_program().string();
    std::vector<std::string> words{program,  "serve", "--model",          model_path_,
                                   "--port", port,    "--stop-when-idle", idle};
    if (context_tokens) { words.insert(words.end(), {"--ctx", std::to_string(*context_tokens)}); }
    std::vector<char*> argv;
    for (std::string& word : words) { argv.push_back(word.data()); }
    argv.push_back(nullptr);

    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, log_path_.c_str(),
                                       O_WRONLY | O_CREAT | O_TRUNC | O_APPEND, S_IRUSR | S_IWUSR);
    ::posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
    ::posix_spawnattr_init(&attributes);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
    const int error =
        ::posix_spawn(&pid_, program.c_str(), &files, &attributes, argv.data(), environ);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&files);
    if (error != 0) { return Error{"cannot start a node: " + std::string(std::strerror(error))}; }
    return {};
  }

  /// Returns whether it ended before it was ready.
  [[nodiscard]] bool has_ended() const { return ::waitpid(pid_, nullptr, WNOHANG) == pid_; }
  void terminate() const { ::kill(pid_, SIGTERM); }
  [[nodiscard]] std::string last_words() const {
    constexpr std::size_t kLogBytesMax = 16U << 20U;
    const Result<std::string> log = read_file(log_path_, kLogBytesMax);
    const std::string_view text = log ? trimmed(*log) : std::string_view();
    std::string line(text.substr(text.rfind('\n') + 1));
    if (constexpr std::string_view kPrefix = "murmur: "; line.starts_with(kPrefix)) {
      line.erase(0, kPrefix.size());
    }
    return line.empty() ? "it ended at once" : line;
  }

 private:
  std::string model_path_;
  std::string log_path_;
  pid_t pid_ = -1;
};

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
  const bool is_gone = ::kill(node->pid, 0) != 0;  // another command may have been faster
  return is_gone ? Result<void>() : stopped;
}

NodeHealth health_at(const std::string& url, AskPlace place) {
  const Result<NodeAddress> node = node_address({.url = url});
  return node ? fetch_health(place, *node) : NodeHealth();
}

void pause(AskPlace place) {
  bool over = false;
  boost::asio::steady_timer timer(place.context, kTickPeriod);
  timer.async_wait([&over](const boost::system::error_code&) { over = true; });
  while (!over) { place.context.run_one(); }
}

}  // namespace

Result<std::string> node_with(const std::string& model_path,
                              std::optional<std::uint32_t> context_tokens, AskPlace place) {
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
  std::optional<BackgroundNode> started;
  Output errors(STDERR_FILENO);
  ProgressLine progress(errors);
  for (const Clock::time_point began = Clock::now();; pause(place)) {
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
    const NodeHealth health = node ? health_at(node->url, place) : NodeHealth();
    if (health.status == "no_model" && !started) {
      return Error{"the node at " + node->url + " cannot run " + name +
                   " now: " + one_line(health.why_no_model)};
    }
    if (health.status == "ok") {
      return Result<std::string>(boost::system::in_place_value, node->url);
    }
    if (started ? started->has_ended() : !node && turn) {
      if (ports_to_try.empty()) {
        return Error{"could not start a node with " + name + ": " + started->last_words()};
      }
      started.emplace(source, *folder + "/" + name + ".log");
      if (const auto done = started->start(ports_to_try.back(), context_tokens); !done) {
        return done.error();
      }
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

}  // namespace murmur::cli
