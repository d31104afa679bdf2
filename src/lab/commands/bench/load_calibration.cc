#include "lab/commands/bench/load_calibration.h"

#include <string>
#include <utility>

#include "base/assert.h"
#include "cli/terminal/ticker.h"
#include "net/task_group.h"

namespace murmur::study {
namespace {

/// The results of all nodes' users.
struct Findings {
  std::vector<std::vector<double>> service_s;
  std::string failure;
  std::size_t answered = 0;
};

boost::asio::awaitable<void> ask_in_turn(LoadUsers& users, std::size_t node, std::size_t prompts,
                                         Findings& found) {
  for (std::size_t i = 0; i < prompts && found.failure.empty(); ++i) {
    const PromptEnd end = co_await users.ask(node);
    if (end.how == PromptEnd::How::BrokenOff) { co_return; }
    if (end.how != PromptEnd::How::Answered) {
      found.failure = "node-" + std::to_string(node + 1) + ": " +
                      (end.failure.empty() ? "the queue is full" : end.failure);
      co_return;
    }
    ++found.answered;
    for (const auto& [by, seconds] : end.services) { found.service_s[by].push_back(seconds); }
  }
}

}  // namespace

Result<std::vector<std::vector<double>>> measure_service(
    cli::CommandContext& command, const cli::LocalNodes& nodes, const sim::LoadPlan& plan,
    std::size_t prompts, const LoadQuestions& questions, Progress& progress) {
  LoadUsers users(command, nodes, plan, questions);
  Findings found;
  found.service_s.resize(nodes.size());
  net::TaskGroup tasks(command.context.get_executor(), net::stop_for_bug);
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    tasks.spawn(ask_in_turn(users, node, prompts, found));
  }
  const cli::Ticker ticker(command.context, cli::kTickPeriod,
                           [&] { progress.show(found.answered); });
  while (tasks.size() > 0) {
    command.context.run_one();
    if (command.broken_off() || !found.failure.empty()) { users.break_off(); }
  }
  progress.end();
  if (command.broken_off()) { return Error{"interrupted"}; }
  if (!found.failure.empty()) { return Error{found.failure}; }
  return std::move(found.service_s);
}

}  // namespace murmur::study
