
#include <algorithm>
#include <string>

#include "base/text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/models/pull_model.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "models/names.h"
#include "platform/file.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

Result<http::PeerView> device_to_copy(const http::ClusterView& view, std::string wanted) {
  const auto self = std::ranges::find(view.members, true, &http::PeerView::is_self);
  if (self == view.members.end()) {
    return Error{"this node is in no cluster; murmur up or murmur join starts one that is"};
  }
  if (wanted.empty()) { wanted = self->copy_from; }
  std::string others;
  for (const http::PeerView& member : view.members) {
    if (member.is_self || member.state != "alive" || member.model.empty()) { continue; }
    if (!wanted.empty() && (member.name == wanted || member.display_name == wanted)) {
      return member;
    }
    others += (others.empty() ? "" : ", ") + member.display_name + " (" + member.model + ")";
  }
  if (others.empty()) { return Error{"no other device with a model is there now"}; }
  return Error{printable((wanted.empty() ? "no model is known to be better and to fit here"
                                         : "no other device with a model is called " + wanted) +
                         "; name one of these: " + others)};
}

}  // namespace

int copy_command(const CommandLine& line) {
  NodeFlags flags;
  std::string data_folder;
  std::string own_name;  // empty: the one that it has there
  std::string device;    // empty: the one that the node advises
  Options options({"copy",
                   "Copies the model of another device of the cluster, checks it, and makes this\n"
                   "device's node use it. Resumes an interrupted copy. Without a name, takes the\n"
                   "device that murmur peers advises.",
                   "[FLAGS] [DEVICE]", "murmur copy\nmurmur copy desk"});
  add_node_flags(options, flags);
  options.add({"--data", "FOLDER", "Data folder of the node; default: ~/.local/share/murmur"},
              text_into(data_folder));
  options.add({"--name", "NAME", "Name for the model on this device, if another has its name"},
              text_into(own_name));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return report(arguments.error()); }
  if (arguments->words.size() > 1) {
    return report(options.wrong_usage("give one device, in quotes if its name has spaces"));
  }
  if (!arguments->words.empty()) { device = arguments->words.front(); }
  const Result<std::string> folder = models_folder(data_folder);
  if (!folder) { return report("copy", folder.error().message, kUsage); }
  tell_whose_node("copy", flags);
  const Result<std::string, int> json = fetch_for("copy", flags, {.target = "/murmur/peers"});
  if (!json) { return json.error(); }
  const Result<http::ClusterView> view = http::read_cluster(*json);
  const Result<http::PeerView> from = view ? device_to_copy(*view, device) : view.error();
  if (!from) { return report("copy", from.error().message, kFailed); }

  for (const http::PeerView& it : view->members) {
    if (!it.is_self || it.adds.coded() == nullptr ||
        it.adds.coded()->wording->code != "adds_guesses") {
      continue;
    }
    Output(platform::kErrors)
        .write("note: with " + printable(it.model) +
               ", this device makes another one write faster. "
               "To keep that, start it with --guesser " +
               printable(it.model) + "\n");
  }
  const auto pulled = pull_model({.what = models::model_name(from->model) + "@" + from->name,
                                  .name = own_name,
                                  .command = "copy"},
                                 *folder);
  if (!pulled) { return pulled.error(); }
  const std::string& name = pulled->manifest.name;
  const auto used = fetch_for("copy", flags, owner_post("/murmur/models/use", "model", name));
  if (!used) { return used.error(); }
  Output(platform::kOutput).write("this device now runs " + name + "\n");
  return kDone;
}

}  // namespace murmur::cli
