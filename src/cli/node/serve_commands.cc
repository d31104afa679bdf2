#include <cstdio>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/mime.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/models/model_advice.h"
#include "cli/node/nearby_cluster.h"
#include "cli/node/nodes_commands.h"
#include "cli/node/serve_options.h"
#include "cli/options/options.h"
#include "cluster/gossip/join_token.h"
#include "daemon/cluster/lan_discovery.h"
#include "daemon/cluster/network_watch.h"
#include "daemon/device/page_start.h"
#include "daemon/process/run_node.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/start.h"
#include "engine/gguf_check.h"
#include "models/rerankers.h"
#include "models/store.h"
#include "net/own_address.h"
#include "platform/desktop.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

/// The time for Avahi's query to the network, which usually takes a second.
constexpr Duration kBrowseMax = std::chrono::seconds(3);

std::vector<std::string> in_figures(const std::vector<net::OwnAddress>& addresses) {
  std::vector<std::string> figures;
  for (const net::OwnAddress& each : addresses) { figures.push_back(each.address); }
  return figures;
}

/// Says which of several addresses was chosen, and how to choose another.
void tell_of_choice(const char* command, const std::string& taken,
                    const std::vector<net::OwnAddress>& addresses) {
  std::string others;
  std::string interface;
  for (const net::OwnAddress& each : addresses) {
    const std::string shown = each.address + " (" + each.interface + ")";
    if (each.address == taken) {
      interface = each.interface;
    } else {
      others += (others.empty() ? "" : ", ") + shown;
    }
  }
  if (interface.empty() || others.empty()) { return; }
  std::fprintf(
      stderr,
      "murmur %s: other nodes reach this one at %s (%s); --gossip selects another address: %s\n",
      command, taken.c_str(), interface.c_str(), others.c_str());
}

/// Gets the model if it is not here. The error is the exit code, and was reported.
Result<void, int> get_model(const std::string& command, daemon::NodeConfig& config,
                            const models::PullWatch& watch = {}) {
  if (config.model_path.empty()) { return {}; }
  Result<std::string, int> file =
      find_or_pull(command, config.model_path, config.cluster.data_folder, watch);
  if (!file) { return file.error(); }
  config.model_path = *std::move(file);
  if (models::is_reranker(config.model_path)) {
    const std::string why = models::cannot_chat(config.model_path).message;
    if (command != "serve") { return report(command, why, kUsage); }
    std::fprintf(stderr, "murmur serve: this node answers only /v1/rerank; %s\n", why.c_str());
  }
  // As with `murmur run`, its name is enough from now on. `serve` has no data folder.
  const Result<std::string> folder = models_folder(config.cluster.data_folder);
  if (command == "serve" || !folder) { return {}; }
  const auto summary = engine::check_gguf(config.model_path);
  if (summary && summary->accessory.empty()) { models::Store(*folder).link(config.model_path); }
  return {};
}

bool must_be_pulled(const daemon::NodeConfig& config) {
  if (config.model_path.empty()) { return false; }
  const Result<std::string> file = find_model(config.model_path, config.cluster.data_folder);
  return file && file->empty();
}

/// Says what this start keeps of the last one, and warns of what it lacks.
void tell_of_last_start(const std::string& command, const daemon::NodeConfig& config) {
  for (std::string_view lines = config.kept_lines; !lines.empty();) {
    (void)report(command, std::string(take_before(lines, "\n")), kDone);
  }
  if (!config.missing_model.empty()) {
    (void)report(command, daemon::missing_model_text(config.missing_model), kDone);
  }
  const std::string keys = daemon::last_start_in(config.cluster.data_folder).api_key_path;
  if (config.cluster.enabled && config.api_key_path.empty() && !keys.empty()) {
    (void)report(command, "clients need no key now; the last start had --api-key-file " + keys,
                 kDone);
  }
}

/// Takes the model out of `config`, for the node to get it once it can ask its members.
daemon::FirstPull put_off_pull(const std::string& command, daemon::NodeConfig& config) {
  const auto get = [command, wanted = config](const std::string& name,
                                              const models::PullWatch& watch) {
    using Path = Result<std::string, int>;
    daemon::NodeConfig found = wanted;
    found.model_path = name;
    const Result<void, int> got = get_model(command, found, watch);
    return got ? Path(boost::system::in_place_value, found.model_path) : Path(got.error());
  };
  config.has_no_model = true;
  return {std::exchange(config.model_path, {}), get};
}

/// Runs the node, in place of an idle one of `murmur run` at its port.
int run_in_place(const std::string& command, daemon::NodeConfig config,
                 daemon::PageStart* page = nullptr) {
  daemon::FirstPull first_pull;
  tell_of_last_start(command, config);
  const bool is_default = config.offers_arrangement;
  config.offers_arrangement = is_default && platform::is_in_foreground();
  if (config.offers_arrangement || (must_be_pulled(config) && config.cluster.enabled)) {
    first_pull = put_off_pull(command, config);
    first_pull.is_default = is_default;
  }
  if (const auto got = get_model(command, config); !got) { return got.error(); }
  if (const auto got = get_guesser(command, config); !got) { return got.error(); }
  if (const auto got = get_reranker(command, config); !got) { return got.error(); }
  if (const auto came = daemon::wait_for_host_address(config); !came) {
    return report(command, came.error().message, kFailed);
  }
  const std::vector<net::OwnAddress> addresses = net::own_addresses();
  daemon::choose_first_address(config.cluster, addresses);
  if (command != "serve") { tell_of_choice(command.c_str(), config.cluster.address, addresses); }
  return daemon::run_node(config, config.idle_max ? daemon::MakeRoom() : make_room,
                          std::move(first_pull), page);
}

bool has_cluster(const daemon::NodeConfig& config) {
  const Result<gossip::Keyring> keys = daemon::keyring_in(config.cluster.data_folder);
  return !keys || !keys->empty();  // the node says what is wrong with damaged ones
}

void show_page(const std::string& url) {
  const char* const how =
      platform::open_in_browser(url) ? "your browser opens" : "open in a browser:";
  std::printf("%s %s\n", how, url.c_str());
  (void)std::fflush(stdout);
}

/// Returns the address of the node that has this data folder, or is still choosing at this port.
std::optional<std::string> running_page(const daemon::NodeConfig& config) {
  for (const auto& node : own_nodes()) {
    std::error_code missing;
    const bool is_choosing =
        node.source == daemon::kNoModel && node.url.ends_with(":" + std::to_string(config.port));
    const bool is_it =
        std::filesystem::equivalent(node.data_folder, config.cluster.data_folder, missing);
    if ((is_it || is_choosing) && !node.stopping) { return node.url; }
  }
  return std::nullopt;
}

/// Returns the node that shows the page while the device has no cluster.
daemon::NodeConfig choosing_node(const daemon::NodeConfig& coming) {
  daemon::NodeConfig config;
  config.name = coming.name.empty() ? daemon::host_name() : coming.name;
  config.port = coming.port;
  config.log_level = coming.log_level;
  config.api_key_path = coming.api_key_path;
  config.tls_certificate_path = coming.tls_certificate_path;
  config.tls_key_path = coming.tls_key_path;
  config.cluster.data_folder = coming.cluster.data_folder;
  config.has_no_model = config.temporary_store = true;
  return config;
}

/// Runs the nodes of `murmur open`, one after another: after a choice comes the member, and after
/// its page has made it leave, the choice. `start` names the command that `line` was typed for.
int run_for_page(const CommandLine& line, daemon::ClusterConfig::Start start,
                 daemon::PageStart page = {}) {
  for (bool has_chosen = false;; has_chosen = page.coming.has_value()) {
    Result<daemon::NodeConfig, Stop> config =
        parse_open(line, in_figures(net::own_addresses()), start);
    if (!config) { return report(config.error()); }
    if (const auto url = page.port ? std::nullopt : running_page(*config)) {
      return show_page(*url), kDone;
    }
    config->port = page.port.value_or(config->port);
    page.on_listening = [is_open = page.port.has_value()](const std::string& url) {
      if (!is_open) { show_page(url); }
    };
    if (page.token) {
      config->cluster.start = daemon::ClusterConfig::Start::Join;
      for (const gossip::Endpoint& seed : page.token->seeds) {
        config->cluster.seeds.push_back(to_string(seed));
      }
      config->cluster.token = std::exchange(page.token, {});
    }
    const bool is_member = has_chosen || has_cluster(*config);
    page.coming = is_member ? std::nullopt : std::optional(*config);
    page.goes_on = false;
    const int code = is_member ? run_in_place("open", *config, &page)
                               : daemon::run_node(choosing_node(*config), make_room, {}, &page);
    if (code != kDone || !page.goes_on) { return code; }
  }
}

/// Runs a member. If its page makes it leave, goes on as `murmur open` does.
int run_member(const std::string& command, const CommandLine& line,
               const daemon::NodeConfig& config) {
  daemon::PageStart page;
  const int code = run_in_place(command, config, &page);
  return code == kDone && page.goes_on ? run_for_page(line, config.cluster.start, page) : code;
}

}  // namespace

int open_command(const CommandLine& line) {
  return run_for_page(line, daemon::ClusterConfig::Start::Up);
}

int serve_command(const CommandLine& line) {
  Result<daemon::NodeConfig, Stop> config = parse_serve(line);
  if (!config) { return report(config.error()); }
  return run_in_place("serve", *std::move(config));
}

int up_command(const CommandLine& line) {
  const std::vector<net::OwnAddress> addresses = net::own_addresses();
  Result<daemon::NodeConfig, Stop> config = parse_up(line, in_figures(addresses));
  if (!config) { return report(config.error()); }
  return run_member("up", line, *config);
}

int join_command(const CommandLine& line) {
  const std::vector<net::OwnAddress> addresses = net::own_addresses();
  Result<daemon::NodeConfig, Stop> config = parse_join(line, in_figures(addresses));
  if (!config) { return report(config.error()); }
  if (!config->cluster.token) {
    // Before a person is asked to admit a device that then cannot start.
    if (const Result<void> ready = check_ready_to_join(*config); !ready) {
      return report("join", ready.error().message, kUsage);
    }
    const auto got = must_be_pulled(*config) ? Result<void, int>() : get_model("join", *config);
    if (!got) { return got.error(); }
    const Result<gossip::JoinToken, int> token = token_from_nearby(*config);
    if (!token) { return token.error(); }
    CommandLine with_token{to_text(*token)};
    with_token.insert(with_token.end(), line.begin(), line.end());
    return join_command(with_token);
  }
  if (config->cluster.seeds.empty() && !config->cluster.is_for_loopback()) {
    config->cluster.seeds = daemon::browse_lan(kBrowseMax);
  }
  return run_member("join", line, *config);
}

}  // namespace murmur::cli
