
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

struct RenameOptions {
  NodeFlags node;
  http::Renaming wish;
  bool reset = false;
};

Result<RenameOptions, Stop> parse_rename(const CommandLine& line) {
  RenameOptions rename;
  Options options(
      {"rename",
       "Sets the name by which the page and murmur peers show a device of the cluster.\n"
       "It may be in any script. The device keeps its identity.",
       "NAME [FLAGS]", kRenameExample});
  add_node_flags(options, rename.node);
  options.add({"--member", "NAME", "The device to rename; default: the node's own"},
              text_into(rename.wish.member));
  options.add_switch("--reset", rename.reset, "Go back to the default name");
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (rename.reset) {
    if (!arguments->words.empty()) {
      return options.wrong_usage("give a name or --reset, not both");
    }
    return rename;
  }
  if (arguments->words.size() != 1 || arguments->words.front().empty()) {
    return options.wrong_usage("give one name, in quotes if it has spaces, or --reset");
  }
  rename.wish.display_name = arguments->words.front();
  return rename;
}

}  // namespace

int rename_command(const CommandLine& line) {
  const Result<RenameOptions, Stop> rename = parse_rename(line);
  if (!rename) { return report(rename.error()); }
  tell_whose_node("rename", rename->node);

  net::HttpRequest request = owner_post("/murmur/rename");
  request.body = to_json(rename->wish);
  const Result<std::string, int> json = fetch_for("rename", rename->node, std::move(request));
  if (!json) { return json.error(); }
  const Result<http::Renaming> done = http::read_renaming(*json);
  if (!done) { return report("rename", done.error().message, kFailed); }
  Output(platform::kOutput)
      .write(printable(done->member + " is shown as " + done->display_name) + "\n");
  return kDone;
}

}  // namespace murmur::cli
