#include <cstdint>
#include <string>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

constexpr std::uint64_t kAgentContext = 32'768;
/// A processor may read an agent's first prompt for an hour.
constexpr const char* kPatienceMs = "3600000";

struct Connection {
  std::string url;
  std::string key;
  std::uint64_t context_tokens = 0;
};

/// These two set the agent's variables, and return its arguments.
std::vector<std::string> prepare_codex(const Connection& node) {
  platform::set_variable("MURMUR_API_KEY", node.key);
  const std::string provider = "model_providers.murmur.";
  std::vector<std::string> arguments;
  for (const std::string& setting :
       {std::string("model=\"murmur\""), std::string("model_provider=\"murmur\""),
        "model_context_window=" + std::to_string(node.context_tokens), provider + "name=\"Murmur\"",
        provider + "base_url=\"" + node.url + "/v1\"", provider + "env_key=\"MURMUR_API_KEY\"",
        provider + "stream_idle_timeout_ms=" + kPatienceMs}) {
    arguments.insert(arguments.end(), {"-c", setting});
  }
  return arguments;
}

std::vector<std::string> prepare_claude(const Connection& node) {
  const std::vector<std::pair<const char*, std::string>> variables{
      {"ANTHROPIC_BASE_URL", node.url},
      {"ANTHROPIC_AUTH_TOKEN", node.key},
      {"ANTHROPIC_API_KEY", ""},
      {"ANTHROPIC_MODEL", "murmur"},
      {"ANTHROPIC_DEFAULT_HAIKU_MODEL", "murmur"},
      {"ANTHROPIC_DEFAULT_SONNET_MODEL", "murmur"},
      {"ANTHROPIC_DEFAULT_OPUS_MODEL", "murmur"},
      {"CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC", "1"},
      {"CLAUDE_CODE_MAX_CONTEXT_TOKENS", std::to_string(node.context_tokens)},
      {"CLAUDE_CODE_MAX_OUTPUT_TOKENS", std::to_string(node.context_tokens / 8)},
      {"CLAUDE_STREAM_IDLE_TIMEOUT_MS", kPatienceMs},
      {"API_TIMEOUT_MS", kPatienceMs}};
  for (const auto& [name, value] : variables) { platform::set_variable(name, value); }
  return {};
}

/// Returns the node's state afterwards. The error is the exit code, and was reported.
Result<NodeHealth, int> widen_context(const NodeAddress& node) {
  CommandContext command;
  NodeHealth health = fetch_health(command.place(), node);
  if (health.status.empty()) {
    return report("launch", "no node answers; start one with murmur up, or name it with --node URL",
                  kFailed);
  }
  if (health.context_tokens >= kAgentContext) { return health; }
  std::string why_not = "it is answering somebody now; try again later";
  if (health.jobs == 0) {
    net::HttpRequest request =
        owner_post("/murmur/context", R"({"tokens":)" + std::to_string(kAgentContext) + "}");
    net::HttpClient client =
        client_of(command.context, node, {.silence = std::chrono::minutes(15)});
    const auto widened = fetch_json(command.place(), client, with_key(std::move(request), node));
    if (command.interrupt.raised()) { return killed_by(command.interrupt.signal()); }
    why_not = widened ? "it was not trained for more" : std::string(widened.error().message);
    health = fetch_health(command.place(), node);
  }
  if (health.context_tokens < kAgentContext) {
    (void)report("launch",
                 "an agent should have a context of " + std::to_string(kAgentContext) +
                     " tokens, but the model keeps " + std::to_string(health.context_tokens) +
                     ": " + why_not,
                 kDone);
  }
  return health;
}

}  // namespace

int launch_command(const CommandLine& line) {
  NodeFlags flags;
  Options options(
      {"launch",
       "Starts Codex or Claude Code, which must be installed, with the running node as\n"
       "its model. Changes none of the agent's settings. The node loads its model with\n"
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
  const auto program = platform::find_on_path(agent);
  if (!program) {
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
  const Connection connection{url, node->api_key.empty() ? "none" : node->api_key,
                              health->context_tokens > 0 ? health->context_tokens : kAgentContext};
  std::vector<std::string> words = (agent == "codex" ? prepare_codex : prepare_claude)(connection);
  words.insert(words.end(), arguments->after_dashes.begin(), arguments->after_dashes.end());
  return report("launch",
                "cannot run " + *program + ": " + platform::become(*program, words).message,
                kFailed);
}

}  // namespace murmur::cli
