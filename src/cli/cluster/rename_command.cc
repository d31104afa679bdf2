
#include <string>

#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "platform/file.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

const char* const kRenameExample =
    "murmur rename \"Kitchen laptop\"\n"
    "murmur rename Kitchen --member raspberrypi\n"
    "murmur rename --reset";

}  // namespace

int rename_command(const CommandLine& line) {
  NodeFlags flags;
  http::Renaming wish;
  bool reset = false;
  Options options(
      {"rename",
       "Sets the name by which the page and murmur peers show a device of the cluster.\n"
       "It may be in any script. The device keeps its identity.",
       "NAME [FLAGS]", kRenameExample});
  add_node_flags(options, flags);
  options.add({"--member", "NAME", "The device to rename; default: the node's own"},
              text_into(wish.member));
  options.add_switch("--reset", reset, "Go back to the default name");
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  if (reset && !arguments->words.empty()) {
    return report(options.wrong_usage("give a name or --reset, not both"));
  }
  if (!reset && (arguments->words.size() != 1 || arguments->words.front().empty())) {
    return report(options.wrong_usage("give one name, in quotes if it has spaces, or --reset"));
  }
  if (!reset) { wish.display_name = arguments->words.front(); }
  tell_whose_node("rename", flags);

  const auto json = fetch_for("rename", flags, owner_post("/murmur/rename", to_json(wish)));
  if (!json) { return json.error(); }
  const Result<http::Renaming> done = http::read_renaming(*json);
  if (!done) { return report("rename", done.error().message, kFailed); }
  Output(platform::kOutput)
      .write(printable(done->member + " is shown as " + done->display_name) + "\n");
  return kDone;
}

}  // namespace murmur::cli
