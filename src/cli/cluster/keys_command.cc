#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/ask/usual_node.h"
#include "cli/cluster/keys_text.h"
#include "cli/cluster/new_token.h"
#include "cli/command.h"
#include "cli/models/models_folder.h"
#include "cli/options/exit_code.h"
#include "cli/options/nearest_name.h"
#include "cli/options/stop.h"
#include "daemon/process/running_nodes.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

const char* const kKeysExample =
    "murmur keys list\n"
    "murmur keys rotate\n"
    "murmur keys token >token.txt";

struct KeysOptions {
  std::string word;  ///< list, rotate or token
  NodeFlags node;
  std::string data_folder;
};

Result<KeysOptions, Stop> parse_keys(const CommandLine& line) {
  const std::vector<std::string> words{"list", "rotate", "token"};
  KeysOptions keys;
  Options options(
      {"keys",
       "list shows which keys the members of the cluster hold, by fingerprint.\n"
       "rotate replaces the key. It installs a new one on all members, then switches to it,\n"
       "and removes the old ones once all members use the new one. Old join tokens then no\n"
       "longer work. This does not shut out somebody who has an old token and is listening: to\n"
       "do that, make a new cluster (murmur leave, murmur up).\n"
       "token prints a join token with the current key.",
       "list|rotate|token [FLAGS]", kKeysExample});
  add_node_flags(options, keys.node);
  options.add({"--data", "FOLDER", "Data folder of the node; default: ~/.local/share/murmur"},
              text_into(keys.data_folder));
  const Result<Arguments, Stop> arguments = options.parse(line);
  if (!arguments) { return arguments.error(); }
  if (arguments->words.size() != 1) {
    return options.wrong_usage("name one of list, rotate and token");
  }
  keys.word = arguments->words.front();
  if (std::find(words.begin(), words.end(), keys.word) == words.end()) {
    return options.wrong_usage("there is no command keys " + keys.word +
                               did_you_mean(keys.word, words));
  }
  return keys;
}

/// Fills in the node's address if only its data folder is given, and the other way round.
Result<void> complete(KeysOptions& keys) {
  if (keys.node.url.empty() && keys.data_folder.empty()) {
    const Result<daemon::RunningNode> usual = find_usual_node();
    if (!usual) { return usual.error(); }
    keys.node.url = usual->url;
    keys.data_folder = usual->data_folder;
    return {};
  }
  const Result<std::string> list = daemon::running_nodes_folder();
  for (const auto& node :
       list ? daemon::running_nodes(*list) : std::vector<daemon::RunningNode>()) {
    std::error_code ignored;
    if (keys.data_folder.empty() && node.url == full_url(keys.node.url)) {
      keys.data_folder = node.data_folder;
    } else if (keys.node.url.empty() &&
               std::filesystem::equivalent(keys.data_folder, node.data_folder, ignored)) {
      keys.node.url = node.url;
    }
  }
  // The system's node is not in this user's list.
  if (keys.node.url.empty()) { keys.node.url = kDefaultNode; }
  return {};
}

net::HttpRequest request_for(const std::string& word) {
  if (word == "rotate") { return owner_post("/murmur/keys/rotate"); }
  return {.target = word == "list" ? "/murmur/keys" : "/murmur/peers"};
}

int show_listing(const std::string& json, Output& output) {
  const Result<http::KeyListing> listing = http::read_keys(json);
  if (!listing) { return report("keys", listing.error().message, kFailed); }
  output.write(listing_text(*listing));
  return kDone;
}

int show_rotation(const std::string& json, Output& output) {
  const Result<http::KeyRotation> rotation = http::read_rotation(json);
  if (!rotation) { return report("keys", rotation.error().message, kFailed); }
  output.write(rotation_text(*rotation));
  if (const std::string failure = rotation_failure(*rotation); !failure.empty()) {
    return report("keys", failure, kFailed);
  }
  output.write(away_text(*rotation));
  output.write(
      "old join tokens no longer work, except for somebody who was listening during the change; "
      "murmur keys token prints a new one\n");
  return kDone;
}

int show_token(const std::string& json, const std::string& data_folder, Output& output) {
  const Result<http::ClusterView> view = http::read_cluster(json);
  if (!view) { return report("keys", view.error().message, kFailed); }
  const Result<std::string> folder = data_folder_or_default(data_folder);
  if (!folder) { return report("keys", folder.error().message, kUsage); }
  const Result<gossip::JoinToken> token = new_token(*view, *folder);
  if (!token) { return report("keys", token.error().message, kFailed); }
  output.write(to_text(*token) + "\n");
  const std::string doubt = doubt_about_token(*view, *folder);
  if (!doubt.empty()) { (void)report("keys", doubt, kDone); }
  return kDone;
}

int show(const KeysOptions& keys, const std::string& json, Output& output) {
  if (keys.word == "rotate") { return show_rotation(json, output); }
  if (keys.word == "list") { return show_listing(json, output); }
  return show_token(json, keys.data_folder, output);
}

}  // namespace

int keys_command(const CommandLine& line) {
  Result<KeysOptions, Stop> keys = parse_keys(line);
  if (!keys) { return report(keys.error()); }
  if (const auto found = complete(*keys); !found) {
    return report("keys", found.error().message, kUsage);
  }
  const Result<NodeAddress> node = node_address(keys->node);
  if (!node) { return report("keys", node.error().message, kUsage); }

  boost::asio::io_context context;
  const Interrupt interrupt(context);
  Output output(STDOUT_FILENO);
  net::HttpClient client = client_of(context, *node, {.silence = kOperationPatience});
  const Result<std::string, AskFailure> json =
      fetch_json({context, interrupt, output}, client, with_key(request_for(keys->word), *node));
  if (interrupt.raised()) { return killed_by(interrupt.signal()); }
  if (!json) { return report("keys", json.error()); }
  const int code = show(*keys, *json, output);
  return output.closed() ? output.exit_code_of_closed() : code;
}

}  // namespace murmur::cli
