#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/node/agent_setup.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "platform/npm_commands.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

constexpr std::uint64_t kAgentContext = 32'768;

/// Asks for an agent's context on this node, and on the member that would write in its place.
/// Returns the node's state with the longer one, which plans take when a chat needs it. The error
/// is the exit code, and was reported.
Result<NodeHealth, int> widen_context(const NodeAddress& node) {
  CommandContext command;
  NodeHealth health = fetch_health(command.place(), node);
  if (health.status.empty()) {
    return report("launch", "no node answers; start one with murmur up, or name it with --node URL",
                  kFailed);
  }
  const auto widen = [&](bool writer) {
    const boost::json::object body{{"tokens", kAgentContext}, {"writer", writer}};
    net::HttpClient client =
        client_of(command.context, node, {.silence = std::chrono::minutes(15)});
    return fetch_json(command.place(), client,
                      with_key(owner_post("/murmur/context", serialize(body)), node));
  };
  std::string why_not = "it is answering somebody now; try again later";
  if (health.context_tokens < kAgentContext && health.jobs == 0) {
    const auto widened = widen(false);
    why_not = widened ? "it was not trained for more" : std::string(widened.error().message);
    health = fetch_health(command.place(), node);
  }
  std::string model = "the model";
  std::uint64_t kept = health.context_tokens;
  if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
  const auto answer = widen(true);
  if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
  if (const auto writer = parse_object(answer ? *answer : "");
      writer && count_at(*writer, "context_tokens") > 0) {
    model += " of " + text_at(*writer, "writer");
    kept = count_at(*writer, "context_tokens");
    why_not = text_at(*writer, "why_not");
  }
  if (kept < kAgentContext) {
    (void)report(
        "launch",
        printable("an agent should have a context of " + std::to_string(kAgentContext) +
                  " tokens, but " + model + " keeps " + std::to_string(kept) + ": " + why_not),
        kDone);
  }
  health.context_tokens = std::max(kept, health.context_tokens);
  return health;
}

/// Returns the agent's program, and any script for it; nothing if it is not installed.
std::vector<std::string> find_agent(const std::string& agent) {
  if (const auto program = platform::find_on_path(agent)) { return {*program}; }
  if (platform::kSystem != platform::System::Windows) { return {}; }
  return platform::find_npm_command(agent, platform::variable("PATH"));
}

}  // namespace

int launch_command(const CommandLine& line) {
  NodeFlags flags;
  Options options(
      {"launch",
       "Starts Codex or Claude Code, which must be installed, with the running node as\n"
       "its only provider. Changes none of the agent's files. The device that writes gets\n"
       "a context of 32,768 tokens, if that fits and it was started without --ctx.",
       "[FLAGS] codex|claude [-- FLAGS OF THE AGENT]",
       "murmur launch codex\nmurmur launch claude -- -p \"Explain main.c\""});
  add_node_flags(options, flags);
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  const std::string agent = arguments->words.size() == 1 ? arguments->words[0] : "";
  if (agent != "codex" && agent != "claude") {
    return report(options.wrong_usage("name codex or claude; the agent's own words go after --"));
  }
  const std::vector<std::string> start = find_agent(agent);
  if (start.empty()) {
    return report("launch",
                  agent + " is not in PATH; install it with npm install -g " +
                      (agent == "codex" ? "@openai/codex" : "@anthropic-ai/claude-code"),
                  kUsage);
  }
  if (flags.url.empty()) {
    const Result<daemon::RunningNode> usual = find_usual_node();
    if (!usual) { return report("launch", usual.error().message, kUsage); }
    tell_whose_node("launch", flags);
    flags.url = usual->url;
  }
  const Result<NodeAddress> node = node_address(flags);
  if (!node) { return report("launch", node.error().message, kUsage); }
  const Result<NodeHealth, int> health = widen_context(*node);
  if (!health) { return health.error(); }
  std::string url = full_url(flags.url);
  while (url.ends_with('/') || url.ends_with("/v1")) { url.resize(url.rfind('/')); }
  const AgentConnection connection{
      url, node->endpoint.host, node->api_key.empty() ? "none" : node->api_key,
      flags.ca_path.empty() ? "" : std::filesystem::absolute(flags.ca_path).string(),
      health->context_tokens > 0 ? health->context_tokens : kAgentContext};
  auto words =
      (agent == "codex" ? prepare_codex : prepare_claude)(connection, arguments->after_dashes);
  if (!words) { return report("launch", words.error().message, kUsage); }
  words->insert(words->begin(), start.begin() + 1, start.end());
  return report("launch",
                "cannot run " + start[0] + ": " + platform::become(start[0], *words).message,
                kFailed);
}

}  // namespace murmur::cli
