#include "cli/ask/usual_node.h"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <csignal>
#include <filesystem>
#include <functional>
#include <string_view>
#include <utility>

#include "daemon/device/data_folder.h"
#include "models/names.h"

namespace murmur::cli {
namespace {

/// Returns whether the node accepts connections at the default address. One that listens on all
/// addresses does, too.
bool is_at_default(const daemon::RunningNode& node) {
  const std::string_view all = kDefaultNode;
  return node.url.ends_with(all.substr(all.rfind(':')));
}

enum class Likelihood { IdleSoon, Stays, InCluster, OfDevice };

Likelihood likelihood(const daemon::RunningNode& node, const std::string& device_folder) {
  if (node.stops_when_idle) { return Likelihood::IdleSoon; }
  if (node.data_folder.empty()) { return Likelihood::Stays; }
  const auto normal = [](const std::string& path) {
    return std::filesystem::path(path).lexically_normal();
  };
  return normal(node.data_folder) == normal(device_folder) ? Likelihood::OfDevice
                                                           : Likelihood::InCluster;
}

/// Gives `look` a place from which it can ask nodes. Ctrl-C meanwhile ends the command.
void look_around(const std::function<void(AskPlace)>& look) {
  int signal = 0;
  {
    boost::asio::io_context context;
    const Interrupt interrupt(context);
    const Output output(STDOUT_FILENO);
    look({context, interrupt, output});
    signal = interrupt.signal();
  }
  if (signal != 0) { (void)std::raise(signal); }  // nothing catches it any more
}

}  // namespace

std::vector<daemon::RunningNode> nodes_here(AskPlace place) {
  const Result<std::string> folder = daemon::running_nodes_folder();
  std::vector<daemon::RunningNode> nodes;
  if (folder) { nodes = daemon::running_nodes(*folder); }
  if (std::any_of(nodes.begin(), nodes.end(), is_at_default)) { return nodes; }
  const Result<NodeAddress> usual = node_address({.url = kDefaultNode});
  if (!usual) { return nodes; }  // MURMUR_API_KEY is wrong, which the command itself will say
  const NodeHealth health = fetch_health(place, *usual);
  if (!health.status.empty()) { nodes.push_back({0, kDefaultNode, health.model, 0}); }
  return nodes;
}

std::string listed(const std::vector<daemon::RunningNode>& nodes) {
  std::string text;
  for (const daemon::RunningNode& node : nodes) {
    text += (text.empty() ? "" : ", ") + models::stem_of(models::base_name(node.source)) + " (" +
            node.url + ")";
  }
  return text;
}

Result<daemon::RunningNode> choose_usual_node(std::vector<daemon::RunningNode> nodes,
                                              const std::string& device_folder) {
  std::erase_if(nodes, [](const daemon::RunningNode& node) { return node.stopping; });
  Likelihood best = Likelihood::IdleSoon;
  for (const auto& node : nodes) { best = std::max(best, likelihood(node, device_folder)); }
  std::erase_if(nodes, [&](const daemon::RunningNode& node) {
    return likelihood(node, device_folder) != best;
  });
  if (nodes.empty()) { return daemon::RunningNode{.pid = 0, .url = kDefaultNode, .source = {}}; }
  const auto usual = std::find_if(nodes.begin(), nodes.end(), is_at_default);
  if (usual != nodes.end()) { return *usual; }
  if (nodes.size() == 1) { return nodes.front(); }
  return Error{"several nodes run on this device; choose one with --node URL: " + listed(nodes)};
}

std::vector<daemon::RunningNode> nodes_here() {
  std::vector<daemon::RunningNode> nodes;
  look_around([&](AskPlace place) { nodes = nodes_here(place); });
  return nodes;
}

Result<daemon::RunningNode> find_usual_node() {
  const Result<std::string> device_folder = daemon::default_data_folder();
  return choose_usual_node(nodes_here(), device_folder ? *device_folder : "");
}

NodeHealth health_of(AskPlace place, const daemon::RunningNode& node) {
  const Result<NodeAddress> address = node_address({.url = node.url});
  return address ? fetch_health(place, *address) : NodeHealth();
}

std::vector<daemon::RunningNode> nodes_named(const std::string& name) {
  std::vector<daemon::RunningNode> nodes;
  look_around([&](AskPlace place) {
    nodes = nodes_here(place);
    std::erase_if(nodes, [&](const auto& node) { return health_of(place, node).name != name; });
  });
  return nodes;
}

}  // namespace murmur::cli
