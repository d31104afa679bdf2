#include "cli/node/owner_options.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/text.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/peer_option.h"
#include "daemon/settings/start.h"

namespace murmur::cli {
namespace {

bool is_named_peer(const daemon::NodeConfig& config, const std::string& name) {
  return std::ranges::any_of(config.peers, [&](const std::string& text) {
    const auto peer = daemon::parse_peer_option(text);
    return peer && peer->name == name;
  });
}

Result<void> check_reader(const daemon::NodeConfig& config, const std::string& name) {
  const std::string flag = "--share-with \"" + printable(name) + "\"";
  if (name == daemon::kShareWithAll || name == daemon::kShareWithNone) {
    if (config.share_with.size() == 1) { return {}; }
    return Error{flag + " cannot be combined with other values; give only it, or only names"};
  }
  if (const Result<void> good = daemon::check_name(name); !good) {
    return Error{flag + ": a name " + good.error().message.text()};
  }
  if (name.find(',') != std::string::npos) { return Error{flag + ": give each name by itself"}; }
  if (config.cluster.enabled || name == config.name || is_named_peer(config, name)) { return {}; }
  return Error{flag + ": no peer has this name; give it one with --peer NAME=URL"};
}

}  // namespace

void add_owner_flags(Options& options, daemon::NodeConfig& config) {
  options.add({"--work-for", "WHOM",
               "all: take the work of other nodes; self: answer only this node's own users; "
               "default: all; in a cluster, that of the last start"},
              choice_into(config.work_for, {"all", std::string(daemon::kWorkForSelf)}));
  options.add_list({"--share-with", "NAME",
                    "Device that may see this node's prompts, by its id in murmur peers; "
                    "repeatable; or all, or none; default: all; in a cluster, those of the last "
                    "start"},
                   list_into(config.share_with), ',');
  options.add_list({"--withhold", "MODEL",
                    "Model of this device that is not offered by name; repeatable; or all, or "
                    "none; default: none; in a cluster, those of the last start"},
                   list_into(config.withheld), ',');
}

Result<void> apply_owner_flags(daemon::NodeConfig& config) {
  if (config.cluster.enabled) {
    const daemon::LastStart last = daemon::last_start_in(config.cluster.data_folder);
    if (config.work_for.empty()) { config.work_for = last.work_for; }
    if (config.share_with.empty()) { config.share_with = last.share_with; }
    if (config.withheld.empty()) { config.withheld = last.withheld; }
  }
  for (std::string& name : config.share_with) {
    name = std::string(trimmed(name));
    if (const Result<void> good = check_reader(config, name); !good) { return good; }
  }
  return {};
}

}  // namespace murmur::cli
