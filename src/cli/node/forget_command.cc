#include <set>
#include <string>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "engine/state_folder.h"
#include "platform/file.h"

namespace murmur::cli {

int forget_command(const CommandLine& line) {
  NodeFlags flags;
  std::string data_folder;
  Options options({"forget",
                   "Erases all chats that the models of this device have read, from memory and\n"
                   "from the disk. A model then reads each chat again. The chats in your browser,\n"
                   "and those on other devices, stay.",
                   "[FLAGS]", "murmur forget"});
  add_node_flags(options, flags);
  options.add({"--data", "FOLDER", "A further data folder, whose node does not run"},
              text_into(data_folder));
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  std::set<std::string> folders{data_folder};
  if (const Result<std::string> usual = data_folder_or_default("")) { folders.insert(*usual); }
  bool asks_node = !flags.url.empty();
  for (const daemon::RunningNode& node : nodes_here()) {
    folders.insert(node.data_folder);
    asks_node = asks_node || node.pid == 0;  // its folder is another account's
  }
  folders.erase("");
  for (const std::string& folder : folders) {
    const auto erased = erase_states(folder + engine::kStatesFolder, engine::Erasure::All);
    if (!erased) { return report("forget", erased.error().message, kFailed); }
  }
  if (asks_node) {
    if (flags.url.empty() && !may_destroy("forget", flags)) { return kFailed; }
    const auto done = fetch_for("forget", flags, owner_post("/murmur/chats", R"({"erase":true})"));
    if (!done) { return done.error(); }
  }
  Output(platform::kOutput).write("the models of this device have forgotten all chats\n");
  return kDone;
}

}  // namespace murmur::cli
