#include "cli/node/nodes_commands.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/node_config.h"
#include "models/names.h"
#include "platform/file.h"
#include "platform/process.h"

namespace murmur::cli {

Result<void> stop_node(const daemon::RunningNode& node) {
  if (node.pid == 0) {
    return Error{"the node at " + node.url +
                 " belongs to another user; to stop the system's node: sudo systemctl stop murmur"};
  }
  if (const Result<void> asked = platform::ask_to_stop(node.pid); !asked) {
    return Error{"process " + std::to_string(node.pid) +
                 " cannot be stopped: " + asked.error().message};
  }
  if (platform::ends_within(node.pid, std::chrono::seconds(2))) { return {}; }
  Output(platform::kErrors).write("waiting for the node to finish its answers\n");
  while (!platform::ends_within(node.pid, std::chrono::hours(1))) {}
  return {};
}

bool make_room(std::uint16_t port) {
  for (const daemon::RunningNode& node : own_nodes()) {
    if (!node.stops_when_idle || !node.url.ends_with(":" + std::to_string(port))) { continue; }
    CommandContext here;
    const NodeHealth health = health_of(here.place(), node);
    // A node that is still loading has a user who waits for it.
    const bool is_idle = health.status == "ok" && health.jobs == 0;
    if (!is_idle) { return false; }
    here.output.write("stopping the idle node of murmur run with " +
                      models::stem_of(models::base_name(node.source)) + ", which has port " +
                      std::to_string(port) + "\n");
    return stop_node(node).has_value();
  }
  return false;
}

namespace {

std::string model_name(const daemon::RunningNode& node) {
  return models::stem_of(models::base_name(node.source));
}

std::string since_text(const daemon::RunningNode& node) {
  if (node.since_s == 0) { return "-"; }
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return seconds_text(now - std::chrono::seconds(node.since_s));
}

std::string state_text(const daemon::RunningNode& node, const NodeHealth& health) {
  if (node.stopping || health.status == "draining") { return "stopping"; }
  if (health.status.empty()) { return "does not answer"; }
  if (health.status != "ok") { return health.status; }
  return health.jobs == 0 ? "idle" : "busy (" + std::to_string(health.jobs) + ")";
}

/// Returns the node with this model, address or name, or the only one if `wanted` is empty.
Result<daemon::RunningNode> choose_node(const std::vector<daemon::RunningNode>& nodes,
                                        const std::string& wanted) {
  std::vector<daemon::RunningNode> found;
  std::copy_if(nodes.begin(), nodes.end(), std::back_inserter(found), [&](const auto& node) {
    return wanted.empty() || node.url == wanted || models::is_same_name(model_name(node), wanted);
  });
  if (found.empty()) { found = nodes_named(wanted); }
  if (found.size() == 1) { return found.front(); }
  if (found.empty()) {
    return Error{"no node is called '" + wanted + "'; running: " + listed(nodes)};
  }
  return Error{
      "name one node, by its model, address or name (see murmur ps), or use --all; running: " +
      listed(found)};
}

}  // namespace

int ps_command(const CommandLine& line) {
  Options options({"ps", "Lists the nodes that run on this device.", "", "murmur ps"});
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  CommandContext here;
  Table table({{"model"}, {"address"}, {"context"}, {"runs for"}, {"state"}, {"name"}});
  for (const daemon::RunningNode& node : nodes_here(here.place())) {
    const NodeHealth health = health_of(here.place(), node);
    const std::string tokens =
        health.context_tokens > 0 ? std::to_string(health.context_tokens) : "-";
    table.add({model_name(node), node.url, tokens, since_text(node), state_text(node, health),
               health.name});
  }
  if (here.interrupt.raised()) { return killed_by(here.interrupt.signal()); }
  here.output.write(table.render(here.output.table_columns()));
  return kDone;
}

int stop_command(const CommandLine& line) {
  Options options(
      {"stop",
       "Stops a node on this device once it has answered the requests that it accepted. If\n"
       "several are running, give its model, address or name (see murmur ps).",
       "[--all] [MODEL|ADDRESS|NAME]", "murmur stop\nmurmur stop qwen3-0.6b\nmurmur stop --all"});
  bool all = false;
  options.add_switch("--all", all, "Stop all nodes on this device");
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  if (arguments->words.size() > (all ? 0U : 1U)) {
    return report(options.wrong_usage("unexpected argument \"" + arguments->words.back() + "\""));
  }
  const std::string wanted = arguments->words.empty() ? "" : arguments->words.front();
  std::vector<daemon::RunningNode> nodes = nodes_here();
  if (nodes.empty()) { return report("stop", "no node runs on this device", kFailed); }
  if (!all) {
    const auto chosen = choose_node(nodes, wanted);
    if (!chosen) { return report("stop", chosen.error().message, kFailed); }
    nodes = {*chosen};
  }
  for (const daemon::RunningNode& node : nodes) {
    if (const Result<void> stopped = stop_node(node); !stopped) {
      return report("stop", stopped.error().message, kFailed);
    }
    Output(platform::kOutput)
        .write("the node with " +
               (node.source == daemon::kNoModel ? "no model" : model_name(node)) +
               " has stopped (" + node.url + ")\n");
  }
  return kDone;
}

}  // namespace murmur::cli
