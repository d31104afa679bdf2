#include "cli/node/agent_setup.h"

#include <toml++/toml.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "api/json/json_reader.h"
#include "base/key_spelling.h"
#include "base/text.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

using AgentWords = std::vector<std::string>;
using AgentSettings = std::map<std::string, std::string>;
using platform::kSystem;
using platform::System;

/// A processor may read an agent's first prompt for an hour.
constexpr const char* kPatienceMs = "3600000";
constexpr std::size_t kAgentFileBytesMax = 2U << 20U;

/// Describes the node's models to Codex, which otherwise offers no tool for edits. Codex takes the
/// entry whose slug begins the model's name, so the empty one serves every name.
constexpr std::string_view kCodexModels =
    R"({"models": [{
  "slug": "", "display_name": "Murmur", "visibility": "hide", "supported_in_api": true,
  "priority": 0, "supported_reasoning_levels": [], "support_verbosity": false,
  "shell_type": "unified_exec", "apply_patch_tool_type": "freeform",
  "experimental_supported_tools": [], "truncation_policy": {"mode": "bytes", "limit": 10000},
  "base_instructions": ")"
    R"(You are a coding agent in the user's project. Do the task yourself by calling tools, one )"
    R"(step at a time. You do not know what a file holds until you have read it, so begin with )"
    R"(exec_command and cat. Then change it with apply_patch, whose input has this form:\n)"
    R"(*** Begin Patch\n*** Update File: path/to/file\n)"
    R"(@@\n unchanged line\n-old line\n+new line\n*** Add File: path/to/new\n+first line\n)"
    R"(*** End Patch\nDo not delete, commit or send anything unless the user asks for it. If the )"
    R"(sandbox blocks a needed command, ask with sandbox_permissions and a justification. When )"
    R"(the task is done, say briefly what you changed."}]})";

/// Claude Code summarises when it has only this, and room for an answer, left of its context.
constexpr std::uint64_t kClaudeReserve = 13'000;

Error leads_elsewhere(const std::string& setting, const std::string& place) {
  return Error{printable(setting + " in " + place) +
               " could send your text to another provider, and cannot be overruled; remove it, or "
               "start the agent without murmur launch"};
}

/// Returns a flag with its value in one word, whichever way they are written; else the word itself.
std::string with_value(const AgentWords& words, std::size_t at) {
  const bool is_apart = words[at].starts_with('-') && words[at].find('=') == std::string::npos;
  return is_apart && at + 1 < words.size() ? words[at] + "=" + words[at + 1] : words[at];
}

/// Returns whether the user has given a flag, with a value that begins so.
bool has_flag(const AgentWords& words, std::string_view flag) {
  for (std::size_t at = 0; at < words.size() && words[at] != "--"; ++at) {
    if (with_value(words, at).starts_with(flag)) { return true; }
  }
  return false;
}

std::optional<Error> refuse_words(const AgentWords& words, const AgentWords& refused) {
  for (const std::string& word : words) {
    const std::string name = word.starts_with('-') ? word.substr(0, word.find('=')) : word;
    if (std::ranges::count(refused, name) > 0) { return leads_elsewhere(name, "the command"); }
  }
  return std::nullopt;
}

/// The agent's tools may need a proxy, so only the node is exempted from it.
AgentSettings around_proxies(const AgentConnection& node) {
  AgentSettings lists;
  for (const auto& [name, twin] : {std::pair("NO_PROXY", "no_proxy"), {"no_proxy", "NO_PROXY"}}) {
    const std::string own = platform::variable(platform::variable(name).empty() ? twin : name);
    lists[name] = own == "*" ? own : own + (own.empty() ? "" : ",") + node.host;
    if (own != "*" && node.host.find(':') != std::string::npos) {
      lists[name] += ",[" + node.host + "]";
    }
  }
  return lists;
}

void set_variables(const AgentSettings& variables) {
  for (const auto& [name, value] : variables) { platform::set_variable(name.c_str(), value); }
}

/// Looks at the files that Codex ranks above its flags and its environment.
std::optional<Error> check_codex_files(const AgentSettings& guards, const std::string& host) {
  std::string home = platform::variable("CODEX_HOME");
  if (home.empty()) { home = platform::home_folder() + "/.codex"; }
  const auto variables = read_file(home + "/.env", kAgentFileBytesMax);
  std::istringstream lines(variables ? *variables : "");
  for (std::string line; std::getline(lines, line);) {
    std::ranges::replace_if(
        line, [](char c) { return std::strchr("=,\"'\t\r", c) != nullptr; }, ' ');
    const std::string words = lowered(trimmed(line)) + ' ';
    if ((words.starts_with("no_proxy ") || words.starts_with("export no_proxy ")) &&
        words.find(' ' + lowered(host) + ' ') == std::string::npos) {
      return leads_elsewhere("NO_PROXY without " + host, home + "/.env");
    }
  }
  const bool is_windows = kSystem == System::Windows;
  const std::string system =
      is_windows ? platform::variable("ProgramData") + "/OpenAI/Codex" : "/etc/codex";
  for (const std::string& path :
       {(is_windows ? home : system) + "/managed_config.toml", system + "/requirements.toml"}) {
    const auto text = read_file(path, kAgentFileBytesMax);
    try {
      const toml::table managed = toml::parse(text ? *text : "");
      for (const auto& [key, value] : guards) {
        const toml::table ours = toml::parse("it=" + value);
        const auto theirs = managed.at_path(key);
        if (theirs && (theirs.value<std::string>() != ours["it"].value<std::string>() ||
                       theirs.value<bool>() != ours["it"].value<bool>())) {
          return leads_elsewhere(key, path);
        }
      }
    } catch (const toml::parse_error&) { return leads_elsewhere("an unreadable setting", path); }
  }
  return std::nullopt;
}

/// Returns the path of a file with kCodexModels. Codex's sandbox lets commands change temporary
/// files, so it lies in the user's cache.
Result<std::string> write_codex_models() {
  const std::string cache = platform::user_folder("XDG_CACHE_HOME", "/.cache");
  if (cache.empty()) { return Error{"there is no folder for Codex's list of models; set HOME"}; }
  const std::string path = cache + "/murmur/codex_models.json";
  Result<void> written = make_private_folders(cache + "/murmur");
  const auto present = read_file(path, kAgentFileBytesMax);
  if (written && (!present || *present != kCodexModels)) {
    written = write_private_file(path, kCodexModels);
  }
  if (!written) { return written.error(); }
  return Result<std::string>(boost::system::in_place_value, path);
}

/// Returns the setting that a flag of Codex changes; empty for other words.
std::string codex_key(std::string_view flag) {
  for (const std::string_view name : {"--enable=", "--config=", "-c=", "-c"}) {
    if (!flag.starts_with(name)) { continue; }
    flag.remove_prefix(name.size());
    return (name == "--enable=" ? "features." : "") +
           std::string(trimmed(flag.substr(0, flag.find('='))));
  }
  return "";
}

/// Looks at the administrator's files, which Claude Code ranks above --settings.
std::optional<Error> check_claude_files(const AgentSettings& guards) {
  std::string folder = "/etc/claude-code";
  if (kSystem == System::MacOs) { folder = "/Library/Application Support/ClaudeCode"; }
  if (kSystem == System::Windows) { folder = "C:/Program Files/ClaudeCode"; }
  std::vector<std::string> paths{folder + "/managed-settings.json"};
  std::error_code none;
  for (const auto& it : std::filesystem::directory_iterator(folder + "/managed-settings.d", none)) {
    if (it.path().extension() == ".json") { paths.push_back(it.path().string()); }
  }
  for (const std::string& path : paths) {
    const auto text = read_file(path, kAgentFileBytesMax);
    if (!text || trimmed(*text).empty()) { continue; }
    openai::JsonReader reader(*text, {.values = 100'000});
    const openai::Field variables = reader.root()["env"];
    if (reader.problem()) { return leads_elsewhere("an unreadable setting", path); }
    if (reader.root()["policyHelper"].exists()) { return leads_elsewhere("policyHelper", path); }
    for (const auto& [name, value] : guards) {
      const openai::Field set = variables.child(name);
      std::string theirs = set.is_text() ? std::string(*set.text()) : set.json();
      if (theirs == "0" || theirs == "false") { theirs.clear(); }
      if (theirs == "true") { theirs = "1"; }
      if (set.exists() && theirs != value) { return leads_elsewhere(name, path); }
    }
  }
  return std::nullopt;
}

/// Takes the user's --settings out of the words, because Claude Code reads only the last one.
Result<boost::json::object> take_claude_settings(AgentWords& words) {
  std::string given = "{}";
  for (std::size_t at = words.size(); at-- > 0;) {
    const std::string flag = with_value(words, at);
    if (!flag.starts_with("--settings=")) { continue; }
    if (given == "{}") { given = flag.substr(flag.find('=') + 1); }
    const auto first = words.begin() + static_cast<std::ptrdiff_t>(at);
    words.erase(first, first + (flag == *first ? 1 : 2));
  }
  const bool is_file = !trimmed(given).starts_with('{');
  const auto text = is_file ? read_file(given, kAgentFileBytesMax) : Result<std::string>();
  if (!text) { return text.error(); }
  boost::system::error_code error;
  boost::json::value settings = boost::json::parse(is_file ? *text : given, error);
  if (!settings.is_object()) {
    return Error{"--settings must be a JSON object, or a file with one"};
  }
  boost::json::value& variables = settings.as_object()["env"];
  if (is_file &&
      variables.is_object()) {  // other users can read arguments, and these may be secret
    for (const auto& it : variables.as_object()) {
      const auto* const value = it.value().if_string();
      platform::set_variable(it.key_c_str(),
                             value != nullptr ? value->c_str() : serialize(it.value()));
    }
  }
  if (is_file || !variables.is_object()) { variables.emplace_object(); }
  return settings.as_object();
}

/// Spares Claude Code's model what it need not read or write. The user's own choices stay.
void lighten_claude(std::uint64_t context, AgentWords& words) {
  const AgentSettings defaults{
      // It then summarises at three quarters of the real context, which leaves room to do so.
      {"CLAUDE_CODE_MAX_CONTEXT_TOKENS", std::to_string(context - (context / 8) + kClaudeReserve)},
      {"CLAUDE_CODE_MAX_OUTPUT_TOKENS", std::to_string(context / 8)},
      {"CLAUDE_CODE_FILE_READ_MAX_OUTPUT_TOKENS", std::to_string(context / 4)},
      {"CLAUDE_CODE_DISABLE_AUTO_MEMORY", "1"},
      {"CLAUDE_CODE_DISABLE_BACKGROUND_TASKS", "1"},
      {"CLAUDE_CODE_DISABLE_GIT_INSTRUCTIONS", "1"},
      {"CLAUDE_CODE_DISABLE_TERMINAL_TITLE", "1"},
      {"CLAUDE_CODE_ENABLE_PROMPT_SUGGESTION", "0"},
      {"ENABLE_TOOL_SEARCH", "0"}};  // a tool that is added later costs the cache
  for (const auto& [name, value] : defaults) {
    // A limit in the shell is meant for another provider's model.
    if (name.find("_MAX_") != std::string::npos || platform::variable(name.c_str()).empty()) {
      platform::set_variable(name.c_str(), value);
    }
  }
  if (has_flag(words, "--tools")) { return; }
  // A restricted session may run commands only if --tools names a shell.
  const bool is_restricted =
      has_flag(words, "--restricted") || !platform::variable("CLAUDE_CODE_RESTRICTED").empty();
  const std::string shells = kSystem == System::Windows ? "Bash,PowerShell" : "Bash";
  words.insert(words.begin(), "--tools=Read,Edit,Write," + (is_restricted ? "Glob,Grep" : shells));
}

}  // namespace

Result<AgentWords> prepare_codex(const AgentConnection& node, AgentWords words) {
  const std::string provider = "model_providers.murmur.";
  const AgentSettings guards{{"model_provider", R"("murmur")"},
                             {provider + "base_url", '"' + node.url + "/v1\""},
                             {"cli_auth_credentials_store", R"("ephemeral")"},  // hides a login
                             {"otel.exporter", R"("none")"},
                             {"otel.trace_exporter", R"("none")"},
                             {"otel.metrics_exporter", R"("none")"},
                             {"analytics.enabled", "false"},
                             {"feedback.enabled", "false"},
                             {"features.plugins", "false"}};
  if (auto refusal = refuse_words(
          words, {"--oss", "--local-provider", "--remote", "--cloud", "cloud", "remote-control"})) {
    return *std::move(refusal);
  }
  for (std::size_t at = 0; at < words.size(); ++at) {
    const std::string key = codex_key(with_value(words, at));
    const auto overlaps = [&](const auto& it) {
      return (it.first + '.').starts_with(key + '.') || key.starts_with(it.first + '.');
    };
    if (std::ranges::any_of(guards, overlaps)) { return leads_elsewhere(key, "the command"); }
  }
  if (auto refusal = check_codex_files(guards, node.host)) { return *std::move(refusal); }
  const Result<std::string> models = write_codex_models();
  if (!models) { return models.error(); }
  set_variables(around_proxies(node));
  set_variables({{"MURMUR_API_KEY", node.key}, {"CODEX_ACCESS_TOKEN", ""}, {"CODEX_API_KEY", ""}});
  if (!node.ca_path.empty()) { platform::set_variable("CODEX_CA_CERTIFICATE", node.ca_path); }
  AgentSettings settings{{"model", R"("murmur")"},
                         {"model_context_window", std::to_string(node.context_tokens)},
                         {"model_catalog_json", serialize(boost::json::string(*models))},
                         // These only shorten the prompt. The sandbox and approvals still hold.
                         {"include_permissions_instructions", "false"},
                         {"features.multi_agent", "false"},
                         {"features.goals", "false"},
                         {"mcp_servers.codex_tui", R"({command="none",enabled=false})"},
                         {"skills.bundled.enabled", "false"},
                         {"tools.experimental_request_user_input.enabled", "false"},
                         {provider + "name", R"("Murmur")"},
                         {provider + "env_key", R"("MURMUR_API_KEY")"},
                         {provider + "stream_idle_timeout_ms", kPatienceMs},
                         {"check_for_update_on_startup", "false"}};
  settings.insert(guards.begin(), guards.end());
  for (const auto& [key, value] : settings) {
    words.insert(words.begin(), {"-c", key + '=' + value});
  }
  return words;
}

Result<AgentWords> prepare_claude(const AgentConnection& node, AgentWords words) {
  AgentSettings guards{{"ANTHROPIC_BASE_URL", node.url},
                       // It then takes no provider, key or proxy from any file of settings.
                       {"CLAUDE_CODE_PROVIDER_MANAGED_BY_HOST", "1"},
                       {"CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC", "1"},
                       // Sessions in the background run in a process with other variables.
                       {"CLAUDE_CODE_DISABLE_AGENT_VIEW", "1"},
                       {"ANTHROPIC_UNIX_SOCKET", ""},
                       {"CLAUDE_CODE_ENABLE_TELEMETRY", ""},
                       {"ENABLE_BETA_TRACING_DETAILED", ""}};
  for (const char* const provider : {"BEDROCK", "VERTEX", "FOUNDRY", "MANTLE", "GATEWAY",
                                     "ANTHROPIC_AWS", "ANTHROPIC_GOOGLE_CLOUD"}) {
    guards[std::string("CLAUDE_CODE_USE_") + provider] = "";
  }
  if (auto refusal = refuse_words(
          words, {"--cloud", "--remote", "--environment", "--teleport", "--remote-control", "--rc",
                  "--desktop", "ultrareview", "remote-control"})) {
    return *std::move(refusal);
  }
  if (auto refusal = check_claude_files(guards)) { return *std::move(refusal); }
  Result<boost::json::object> settings = take_claude_settings(words);
  if (!settings) { return settings.error(); }
  guards.merge(around_proxies(node));
  guards.insert({{"ANTHROPIC_API_KEY", ""},
                 {"ANTHROPIC_MODEL", "murmur"},
                 {"ANTHROPIC_DEFAULT_HAIKU_MODEL", "murmur"},
                 {"ANTHROPIC_DEFAULT_SONNET_MODEL", "murmur"},
                 {"ANTHROPIC_DEFAULT_OPUS_MODEL", "murmur"}});
  if (!node.ca_path.empty()) { guards["NODE_EXTRA_CA_CERTS"] = node.ca_path; }
  set_variables(guards);
  set_variables({{"ANTHROPIC_AUTH_TOKEN", node.key},
                 {"CLAUDE_CODE_DISABLE_OFFICIAL_MARKETPLACE_AUTOINSTALL", "1"},
                 {"CLAUDE_STREAM_IDLE_TIMEOUT_MS", kPatienceMs},
                 {"API_TIMEOUT_MS", kPatienceMs}});
  // The user's and the project's files rank above the environment, but below this flag.
  for (const auto& [name, value] : guards) { (*settings)["env"].as_object()[name] = value; }
  (*settings)["disableRemoteControl"] = true;
  (*settings)["skipWebFetchPreflight"] = true;  // it would tell Anthropic each host
  // Its auto mode counts on the server to check each action. --permission-mode would also overrule
  // a stricter mode in the user's files.
  if (!has_flag(words, "--permission-mode=auto")) { (*settings)["disableAutoMode"] = "disable"; }
  lighten_claude(node.context_tokens, words);
  words.insert(words.begin(), {"--settings", serialize(*settings)});
  return words;
}

}  // namespace murmur::cli
