#include <set>
#include <string>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "engine/state_folder.h"
#include "platform/file.h"

namespace murmur::cli {

namespace {

/// Has a node pass the erasure on, and prints what it could not reach. Returns an exit code.
int erase_through(const NodeFlags& flags) {
  const auto done = fetch_for("forget", flags, owner_post("/murmur/chats", R"({"erase":true})"));
  if (!done) { return done.error(); }
  Output(platform::kOutput).write(remains_in(*done));
  return kDone;
}

}  // namespace

int forget_command(const CommandLine& line) {
  NodeFlags flags;
  std::string data_folder;
  Options options({"forget",
                   "Erases all chats that the models of this device have read, and this device's\n"
                   "chats on the other members, from memory and from the disk. A model then reads\n"
                   "each chat again. The chats in your browser stay.",
                   "[FLAGS]", "murmur forget"});
  add_node_flags(options, flags);
  options.add({"--data", "FOLDER", "A further data folder, whose node does not run"},
              text_into(data_folder));
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  std::set<std::string> idle{data_folder};
  if (const Result<std::string> usual = data_folder_or_default("")) { idle.insert(*usual); }
  std::set<std::string> folders = idle;
  std::vector<NodeFlags> own;
  bool asks_other = !flags.url.empty();
  for (const daemon::RunningNode& node : nodes_here()) {
    folders.insert(node.data_folder);
    idle.erase(node.data_folder);
    asks_other = asks_other || node.pid == 0;  // its folder is another account's
    if (node.pid != 0 && flags.url.empty()) { own.emplace_back(flags).url = node.url; }
  }
  folders.erase("");
  for (const std::string& folder : folders) {
    const auto erased = engine::erase_states(folder + engine::kStatesFolder, std::nullopt);
    if (!erased) { return report("forget", erased.error().message, kFailed); }
  }
  if (asks_other && flags.url.empty() && !may_destroy("forget", flags)) { return kFailed; }
  if (const int status = asks_other ? erase_through(flags) : kDone; status != kDone) {
    return status;
  }
  Output out(platform::kOutput);
  for (const NodeFlags& node : own) {
    if (erase_through(node) == kDone) { continue; }
    out.write("The members of " + node.url + ", and a server behind it, may keep its chats.\n");
  }
  for (const std::string& folder : flags.url.empty() ? idle : std::set<std::string>()) {
    if (folder.empty() || !platform::status_of(folder + "/keyring.json")) { continue; }
    out.write("The other members were not told: start the node, and repeat this command.\n");
  }
  out.write("Murmur's prompt cache on this device is erased");
  out.write(asks_other || !own.empty() ? ", and so are its chats on the members that it reached\n"
                                       : "\n");
  return kDone;
}

}  // namespace murmur::cli
