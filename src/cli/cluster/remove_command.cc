#include <unistd.h>

#include <string>

#include "base/printable.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "cli/terminal/output.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

const char* const kRemoveExample =
    "murmur peers\n"
    "murmur remove old-laptop";

struct RemoveOptions {
  NodeFlags node;
  std::string member;
};

Result<RemoveOptions, Stop> parse_remove(const CommandLine& line) {
  RemoveOptions remove;
  Options options(
      {"remove",
       "Takes another device out of the cluster for good, for example one that was sold\n"
       "or stolen. All other members get a new key, which that device never sees. Old\n"
       "join tokens no longer work. Devices that are switched off now need to be\n"
       "admitted again. NAME is the device's name for people, or its id.",
       "NAME [FLAGS]", kRemoveExample});
  add_node_flags(options, remove.node);
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (arguments->words.size() != 1) {
    return options.wrong_usage("name one member; murmur peers lists them");
  }
  remove.member = arguments->words.front();
  return remove;
}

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
  const Result<RemoveOptions, Stop> remove = parse_remove(line);
  if (!remove) { return report(remove.error()); }

  const Result<std::string, int> json =
      fetch_for("remove", remove->node, owner_post("/murmur/remove", "member", remove->member));
  if (!json) { return json.error(); }
  Output output(STDOUT_FILENO);
  const Result<http::Removal> removal = http::read_removal(*json);
  if (!removal) { return report("remove", removal.error().message, kFailed); }
  output.write(removal_text(*removal));
  if (removal->failures.empty()) { return kDone; }
  std::string lost = "these members did not get the new key and have to join again";
  for (const std::string& failure : removal->failures) { lost += "; " + printable(failure); }
  return report("remove", lost, kFailed);
}

}  // namespace murmur::cli
