#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/key_spelling.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/node/owner_options.h"
#include "cli/options/flat_toml.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "platform/desktop.h"
#include "platform/process.h"

namespace murmur::cli {
namespace {

/// Returns the flags that give the service the access of the last start, except those that its
/// settings have. Adds a line about that access to `told`.
Result<std::vector<std::string>> access_flags(const daemon::LastStart& last,
                                              const std::string& settings, std::string& told) {
  const Result<std::vector<Setting>> given = read_settings(settings);
  if (!given) { return Error{"--settings " + settings + ": " + given.error().message}; }
  const auto is_given = [&](const char* key) {
    return std::ranges::any_of(*given, [&](const Setting& it) { return is_same_key(it.key, key); });
  };
  std::vector<std::string> flags;
  const auto keep = [&](const char* key, const std::string& value) {
    if (value.empty() || is_given(key)) { return; }
    flags.insert(flags.end(), {std::string("--") + key, value});
    told += "it keeps --" + std::string(key) + " " + value + " of the last start\n";
  };
  keep("host", last.host);
  for (const auto& [key, path] : {std::pair("api-key-file", last.api_key_path),
                                  {"tls-cert", last.tls_certificate_path},
                                  {"tls-key", last.tls_key_path}}) {
    if (daemon::is_missing(path) && !is_given(key)) {
      return Error{"the last start had --" + std::string(key) + " " + path +
                   ", which is gone; start the node once as the service should run"};
    }
    keep(key, path);
  }
  for (const std::string& name : last.host_names) { keep("host-name", name); }
  for (const std::string& origin : last.allowed_origins) { keep("allow-origin", origin); }
  if (last.host.empty() && !last.api_address.empty() && !is_given("host")) {
    told +=
        "it drops --host " + last.api_address + ", whose keys an earlier release has not noted\n";
  }
  if (last.api_key_path.empty() && last.tls_key_path.empty() && settings.empty()) {
    told += "it has no API keys and no certificate; --settings FILE can give it those\n";
  }
  return flags;
}

/// Returns the command of the service. It gets neither this shell's folder nor its variables.
Result<std::vector<std::string>> service_line(const std::string& data_folder,
                                              const std::string& settings, std::string& told) {
  const Result<std::string> folder = data_folder_or_default(data_folder);
  if (!folder) { return folder.error(); }
  if (const auto keys = daemon::keyring_in(*folder); keys && keys->empty()) {
    return Error{
        "this device is in no cluster yet; run murmur open, up or join once, then stop it"};
  }
  if (daemon::in_use(*folder)) {
    return Error{"its node runs now; stop that first with murmur stop"};
  }
  std::error_code error;
  std::vector<std::string> words{platform::own_program().string(), "up", "--data",
                                 std::filesystem::absolute(*folder, error).string(),
                                 "--existing-data"};
  if (!settings.empty()) {
    words.insert(words.end(), {"--config", std::filesystem::canonical(settings, error).string()});
    if (error) { return Error{"--settings " + settings + ": " + error.message()}; }
  }
  const auto access = access_flags(daemon::last_start_in(*folder), settings, told);
  if (!access) { return access.error(); }
  words.insert(words.end(), access->begin(), access->end());
  return words;
}

/// Says where the node listens once it does, and what it does not get from this shell.
int await_node(const std::string& data_folder) {
  for (const char* const name :
       {"HTTPS_PROXY", "https_proxy", "SSL_CERT_FILE", "HF_ENDPOINT", "HF_TOKEN"}) {
    if (platform::variable(name).empty()) { continue; }
    (void)report(
        "service",
        "the node may not get " + std::string(name) + "; download its models with murmur pull",
        kDone);
  }
  const Result<std::string> entries = daemon::running_nodes_folder();
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (entries && std::chrono::steady_clock::now() < end) {
    for (const daemon::RunningNode& node : daemon::running_nodes(*entries)) {
      std::error_code missing;
      if (!std::filesystem::equivalent(node.data_folder, data_folder, missing)) { continue; }
      Output(platform::kOutput).write("its page: " + node.url + "\n");
      return kDone;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return report("service",
                "it is installed, but no node has appeared; see its log, or run murmur up",
                kFailed);
}

}  // namespace

int service_command(const CommandLine& line) {
  Options options(
      {"service",
       "Makes this device's node start by itself, as murmur up does, with the model, name,\n"
       "limits, address, keys and certificate of its last start. On Linux it starts with the\n"
       "machine; on macOS and Windows, when you log in. It needs no administrator. uninstall\n"
       "keeps the cluster, the models and all other data.",
       "install|uninstall [FLAGS]", "murmur service install\nmurmur service uninstall"});
  std::string data_folder;
  std::string settings;
  options.add({"--data", "FOLDER", "The node's data folder; default: the usual one"},
              text_into(data_folder));
  options.add({"--settings", "FILE", "A file for the node's --config"}, text_into(settings));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  const std::string verb = arguments->words.size() == 1 ? arguments->words.front() : "";
  if (verb != "install" && verb != "uninstall") {
    return report(options.wrong_usage("say install or uninstall"));
  }
  std::string told;
  const auto words =
      verb == "install" ? service_line(data_folder, settings, told) : std::vector<std::string>();
  if (!words) { return report("service", words.error().message, kUsage); }
  const Result<std::string> done =
      words->empty() ? platform::uninstall_service() : platform::install_service(*words);
  if (!done) { return report("service", done.error().message, kFailed); }
  Output(platform::kOutput).write(*done + told);
  return words->empty() ? kDone : await_node(words->at(3));
}

}  // namespace murmur::cli
