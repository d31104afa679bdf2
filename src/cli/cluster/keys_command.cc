#include "cli/cluster/keys_command.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "net/crypto/identity.h"
#include "net/endpoint.h"
#include "platform/file.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

std::string of(std::size_t some, std::size_t all) {
  return std::to_string(some) + " of " + std::to_string(all);
}

std::string indented(const std::vector<std::string>& failures) {
  std::string lines;
  for (const std::string& failure : failures) { lines += "  " + one_line(failure) + "\n"; }
  return lines;
}

}  // namespace

std::string listing_text(const http::KeyListing& listing) {
  std::string text;
  for (const http::KeyListing::Key& key : listing.keys) {
    text += (key.primary ? "* " : "  ") + one_line(key.fingerprint) + "\n";
  }
  return text;
}

std::string rotation_text(const http::KeyRotation& rotation) {
  std::string text;
  for (const http::KeyRotation::Step& step : rotation.steps) {
    text += (step.what == "ask" ? "ready for a new key: " : "use the new key: ") +
            of(step.done, step.members) + " members\n";
    text += indented(step.failures);
  }
  return text;
}

std::string away_text(const http::KeyRotation& rotation) {
  std::string names;
  for (const std::string& name : rotation.away) {
    names += (names.empty() ? "" : ", ") + one_line(name);
  }
  return names.empty()
             ? ""
             : "members that are away need a new join token to come back: " + names + "\n";
}

std::string rotation_failure(const http::KeyRotation& rotation) {
  if (rotation.steps.empty()) { return "the node does not report what it did"; }
  if (rotation.complete) { return ""; }
  return rotation.steps.size() == 1
             ? "the old key is still in use; mend those devices or switch them off, and try again"
             : "those devices missed the new key; run murmur leave and then murmur join on each";
}

namespace {

Error not_of_this_node(const std::string& folder) {
  return Error{folder + " is not this node's folder; name that with --data"};
}

void add_seed(const http::PeerView& peer, gossip::JoinToken& token) {
  const auto read = net::parse_host_port(peer.address);
  if (!read || !read->port || token.seeds.size() == gossip::JoinToken::kSeedsMax) { return; }
  const auto endpoint = net::gossip_endpoint(read->host, *read->port);
  if (endpoint) { token.seeds.push_back(*endpoint); }
}

/// Returns whether the node is on loopback only until its address comes. A device that found that
/// address in a token would look for the cluster on its own machine.
bool is_offline(const http::PeerView& self, const std::string& data_folder) {
  const auto read = net::parse_host_port(self.address);
  return read && net::is_loopback(read->host) &&
         !net::is_loopback(daemon::last_start_in(data_folder).gossip_address);
}

}  // namespace

Result<gossip::JoinToken> new_token(const http::ClusterView& view, const std::string& data_folder) {
  if (!view.gossips) { return Error{view.self + " is not in a cluster: there is nothing to join"}; }
  if (view.members.empty()) {
    return Error{view.self + " is still loading its model; try again later"};
  }
  if (view.missed_key_change) {
    return Error{
        "the cluster's key was changed while this device was away, so its token would be useless; "
        "run murmur keys token on another device, and murmur join TOKEN with that one here"};
  }
  const auto self = std::ranges::find(view.members, true, &http::PeerView::is_self);
  const auto identity = daemon::identity_in(data_folder);
  if (!identity) { return identity.error(); }
  if (self == view.members.end() ||
      self->fingerprint != crypto::fingerprint(identity->public_key())) {
    return not_of_this_node(data_folder);
  }
  const auto keyring = daemon::keyring_in(data_folder);
  if (!keyring) { return keyring.error(); }
  if (keyring->empty()) { return Error{"this cluster has no key, so there is no token for it"}; }
  gossip::JoinToken token{keyring->primary(), {}};
  if (!is_offline(*self, data_folder)) { add_seed(*self, token); }
  for (const http::PeerView& peer : view.members) {
    if (!peer.is_self && peer.state == "alive") { add_seed(peer, token); }
  }
  return token;
}

std::string doubt_about_token(const http::ClusterView& view, const std::string& data_folder) {
  const bool has_company = std::any_of(
      view.members.begin(), view.members.end(),
      [](const http::PeerView& peer) { return !peer.is_self && peer.state == "alive"; });
  const auto known = daemon::known_members_in(data_folder);
  if (has_company || !known || known->empty()) { return ""; }
  return "no other member answers now, so this device cannot know whether the cluster's key has "
         "changed; if nobody can join with this token, run murmur keys token on another device";
}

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
       "list shows the fingerprint of the cluster's key, which all members share.\n"
       "rotate gives every member a new key, which the old one does not reveal. Old join\n"
       "tokens then no longer work. To shut out a member, use murmur remove.\n"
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
  for (const auto& node : own_nodes()) {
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
  output.write("old join tokens no longer work; murmur keys token prints a new one\n");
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
  const NodeFlags named = keys->node;
  if (const auto found = complete(*keys); !found) {
    return report("keys", found.error().message, kUsage);
  }
  const bool came_upon_it = keys->word == "rotate" && keys->node.url == kDefaultNode;
  if (came_upon_it && !may_destroy("keys", named)) { return kFailed; }
  const Result<std::string, int> json = fetch_for("keys", keys->node, request_for(keys->word));
  if (!json) { return json.error(); }
  Output output(platform::kOutput);
  const int code = show(*keys, *json, output);
  return output.closed() ? output.exit_code_of_closed() : code;
}

}  // namespace murmur::cli
