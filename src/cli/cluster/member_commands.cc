
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/output.h"
#include "daemon/settings/data_folder.h"
#include "platform/file.h"
#include "platform/process.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

const char* const kAdmitExample =
    "murmur admit\n"
    "murmur admit 123456";

std::string waiting_text(const http::ClusterView& view) {
  if (view.join_requests.empty()) {
    return "no device is waiting; run murmur join on the one that you want to add\n";
  }
  std::string text;
  for (const http::JoinRequestView& device : view.join_requests) {
    // The name comes last, because the device chooses it.
    text += "murmur admit " + device.digits +
            "   if the device shows these digits: " + device.name + "\n";
  }
  return text;
}

}  // namespace

int admit_command(const CommandLine& line) {
  NodeFlags flags;
  Options options(
      {"admit",
       "Lets a device into the cluster that runs murmur join without a token. Give the\n"
       "digits that it shows. Without digits, lists the devices that wait.",
       "[DIGITS] [FLAGS]", kAdmitExample});
  add_node_flags(options, flags);
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  std::string digits;  // empty: only show who waits
  for (const std::string& word : arguments->words) { digits += word; }  // 123 456

  if (!digits.empty() && !may_destroy("admit", flags)) { return kFailed; }
  net::HttpRequest request{.target = "/murmur/peers"};
  if (!digits.empty()) { request = owner_post("/murmur/admit", "digits", digits); }
  const Result<std::string, int> json = fetch_for("admit", flags, std::move(request));
  if (!json) { return json.error(); }
  Output output(platform::kOutput);
  if (!digits.empty()) {
    output.write("admitted; the device joins as soon as its user confirms the digits there\n");
    return kDone;
  }
  const Result<http::ClusterView> view = http::read_cluster(*json);
  if (!view) { return report("admit", view.error().message, kFailed); }
  output.write(waiting_text(*view));
  return kDone;
}

namespace {

const char* const kRemoveExample =
    "murmur peers\n"
    "murmur remove old-laptop";

std::string removal_text(const http::Removal& removal) {
  std::string text = printable(removal.removed) + " was removed; " +
                     std::to_string(removal.members) +
                     (removal.members == 1 ? " member has" : " members have") + " a new key\n";
  for (const std::string& name : removal.away) {
    text += printable(name) + " is away: to come back it runs murmur leave, then murmur join\n";
  }
  return text;
}

}  // namespace

int remove_command(const CommandLine& line) {
  NodeFlags flags;
  Options options(
      {"remove",
       "Takes another device out of the cluster for good, for example one that was sold\n"
       "or stolen. All other members get a new key, which that device never sees. Old\n"
       "join tokens no longer work. Devices that are switched off now need to be\n"
       "admitted again. NAME is the device's name for people, or its id.",
       "NAME [FLAGS]", kRemoveExample});
  add_node_flags(options, flags);
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  if (arguments->words.size() != 1) {
    return report(options.wrong_usage("name one member; murmur peers lists them"));
  }
  const std::string& member = arguments->words.front();
  if (!may_destroy("remove", flags)) { return kFailed; }

  const Result<std::string, int> json =
      fetch_for("remove", flags, owner_post("/murmur/remove", "member", member));
  if (!json) { return json.error(); }
  Output output(platform::kOutput);
  const Result<http::Removal> removal = http::read_removal(*json);
  if (!removal) { return report("remove", removal.error().message, kFailed); }
  output.write(removal_text(*removal));
  if (removal->failures.empty()) { return kDone; }
  std::string lost = "these members did not get the new key and have to join again";
  for (const std::string& failure : removal->failures) { lost += "; " + printable(failure); }
  return report("remove", lost, kFailed);
}

namespace {

const char* const kLeaveExample =
    "murmur leave\n"
    "murmur leave --node http://127.0.0.1:8421\n"
    "murmur leave --data ~/other-node";

/// Deletes the cluster from a data folder and returns the message about it. Does not create a
/// missing folder.
Result<std::string> forget_in(const std::string& path) {
  std::error_code ec;
  if (!std::filesystem::is_directory(path, ec)) { return Error{"there is no folder " + path}; }
  if (daemon::in_use(path)) {
    return Error{"a running node uses " + path + "; make it leave with --node URL"};
  }
  auto folder = daemon::DataFolder::open(path);
  if (!folder) { return folder.error(); }
  const auto keyring = folder->keyring();  // a damaged one is deleted too
  const auto members = folder->known_members();
  const bool has_cluster = !keyring || !keyring->empty() || !members || !members->empty();
  if (!has_cluster) { return Error{folder->path() + " belongs to no cluster"}; }
  if (const auto forgotten = folder->forget_cluster(); !forgotten) { return forgotten.error(); }
  return Result<std::string>(boost::system::in_place_value,
                             "removed the cluster's key from " + folder->path());
}

int leave_folder(const std::string& path, const std::string& why) {
  const Result<std::string> said = forget_in(path);
  if (!said) { return report("leave", why + said.error().message, kFailed); }
  Output(platform::kOutput).write(*said + "\n");
  return kDone;
}

Result<void, AskFailure> leave_node(const NodeAddress& node, int& signal) {
  CommandContext here;
  net::HttpClient client = client_of(here.context, node, {.silence = kOperationPatience});
  const Result<std::string, AskFailure> answer =
      fetch_json(here.place(), client, with_key(owner_post("/murmur/leave"), node));
  signal = here.interrupt.signal();
  if (!answer) { return answer.error(); }
  return {};
}

/// Waits for the end of this user's node at a port, so that `murmur join` finds the port free.
void wait_for_end(std::uint16_t port) {
  for (const daemon::RunningNode& node : own_nodes()) {
    if (node.stopping && node.url.ends_with(":" + std::to_string(port))) {
      (void)platform::ends_within(node.pid, std::chrono::minutes(1));
    }
  }
}

/// Returns the running nodes that have this data folder; if it is empty, those that have any.
std::vector<daemon::RunningNode> members_here(const std::string& folder) {
  std::vector<daemon::RunningNode> nodes = nodes_here();
  std::erase_if(nodes, [&](const daemon::RunningNode& node) {
    std::error_code ec;
    return node.stopping || node.data_folder.empty() ||
           (!folder.empty() && !std::filesystem::equivalent(node.data_folder, folder, ec));
  });
  return nodes;
}

/// Returns the data folder of this user's only member, running or in the default folder; empty if
/// there is none. Fails if there are several: a restart does not undo a wrong guess.
Result<std::string> only_cluster_folder() {
  std::set<std::string> folders;
  for (const daemon::RunningNode& node : members_here("")) { folders.insert(node.data_folder); }
  if (const auto usual = daemon::default_data_folder(); usual && !daemon::in_use(*usual)) {
    const auto keys = daemon::keyring_in(*usual);
    if (!keys || !keys->empty()) { folders.insert(*usual); }
  }
  if (folders.size() < 2) {
    return Result<std::string>(boost::system::in_place_value,
                               folders.empty() ? "" : *folders.begin());
  }
  std::string choices;
  for (const std::string& folder : folders) {
    choices += (choices.empty() ? "--data " : " or --data ") + folder;
  }
  return Error{"this device has several nodes; choose the one that leaves with " + choices};
}

}  // namespace

int leave_command(const CommandLine& line) {
  NodeFlags flags;
  std::string data_folder;  // empty: not given
  Options options(
      {"leave",
       "Tells the running node to leave its cluster, forget the cluster's key, and stop. If it\n"
       "is not running, removes the key from its data folder instead. The node keeps its\n"
       "identity. If several nodes run on this device, name one with --node or --data.",
       "[FLAGS]", kLeaveExample});
  add_node_flags(options, flags);
  options.add({"--data", "FOLDER",
               "Data folder of the node; with --node, used only if that node "
               "does not answer; default: ~/.local/share/murmur"},
              text_into(data_folder));
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  const bool names_node = !flags.url.empty();
  if (!names_node && data_folder.empty()) {
    const Result<std::string> only = only_cluster_folder();
    if (!only) { return report("leave", only.error().message, kUsage); }
    data_folder = *only;
  }
  const bool names_folder = !data_folder.empty();
  if (names_folder && !names_node) {
    const std::vector<daemon::RunningNode> users = members_here(data_folder);
    if (users.empty()) { return leave_folder(data_folder, ""); }
    flags.url = users.front().url;
  } else if (!names_node) {
    const Result<daemon::RunningNode> usual = find_usual_node();
    if (!usual) { return report("leave", usual.error().message, kFailed); }
    const bool is_outside = usual->pid != 0 && usual->data_folder.empty();
    const Result<std::string> folder = daemon::default_data_folder();
    if (is_outside && folder) {
      return leave_folder(*folder, "no running node is in a cluster, and ");
    }
    if (!may_destroy("leave", flags)) { return kFailed; }
    flags.url = usual->url;
  }
  const Result<NodeAddress> node = node_address(flags);
  if (!node) { return report("leave", node.error().message, kUsage); }

  int signal = 0;
  const Result<void, AskFailure> left = leave_node(*node, signal);
  if (signal != 0) { return killed_by(signal); }
  if (left) {
    Output(platform::kOutput)
        .write("the node at " + flags.url +
               " has left its cluster and is stopping; murmur join brings it back\n");
    wait_for_end(node->endpoint.port);
    return kDone;
  }
  const Result<std::string> folder =
      names_folder ? Result<std::string>(boost::system::in_place_value, data_folder)
                   : daemon::default_data_folder();
  // Use the folder only if folder and node were both given, or both defaulted.
  const bool tries_folder = left.error().unreachable && names_folder == names_node && folder;
  if (!tries_folder) { return report("leave", left.error()); }
  return leave_folder(*folder, "no node answers at " + flags.url + ", and ");
}

}  // namespace murmur::cli
