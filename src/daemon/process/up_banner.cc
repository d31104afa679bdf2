#include "daemon/process/up_banner.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "base/assert.h"
#include "cluster/gossip/join_token.h"
#include "daemon/cluster/cluster.h"

namespace murmur::daemon {
namespace {

bool is_loopback(const gossip::Endpoint& endpoint) {
  constexpr char kLoopbackNet = 127;
  const std::string_view address = endpoint.address();
  return endpoint.is_v4() ? address.front() == kLoopbackNet
                          : address == std::string(15, '\0') + '\1';  // ::1
}

std::string token_text(const gossip::Keyring& ring, std::span<const gossip::Endpoint> members) {
  const auto named = members.first(std::min(members.size(), gossip::JoinToken::kSeedsMax));
  return to_text(gossip::JoinToken{ring.primary(), {named.begin(), named.end()}});
}

constexpr const char* kModel =
    " --model MODEL\n\nMODEL is a GGUF file, or a name such as qwen2.5-0.5b-instruct (murmur pull "
    "lists more), which is downloaded.\n";

/// A second node on one machine needs its own port and folder.
constexpr const char* kOwnPlace = " --port 0 --data FOLDER";

std::string without_key(const gossip::Endpoint& here) {
  const std::string host = here.is_v4() ? "127.0.0.1" : "[::1]";
  return "For each other node on this machine:\n\n  murmur serve --no-key --join-at " +
         to_string(here) + " --gossip " + host + kOwnPlace + kModel +
         "\nWithout a key, every program on this machine can join, read and ask.\n";
}

}  // namespace

std::string up_banner(const gossip::Keyring& ring, std::span<const gossip::Endpoint> members) {
  MURMUR_ASSERT(!members.empty());
  const gossip::Endpoint& here = members.front();
  const std::string text = "gossiping at " + to_string(here) + "\n\n";
  if (ring.empty()) { return text + without_key(here); }
  const bool is_local = is_loopback(here);
  const std::string join = std::string("\n\n  murmur join") + (is_local ? kOwnPlace : "");
  return text +
         (is_local ? "For each other node on this machine:"
                   : "On each other device on this network:") +
         join + kModel +
         "It shows six digits, and so does this node: let it in here with murmur admit.\n\n" +
         (is_local ? "With a token this is not necessary:"
                   : "From another network, a device needs a token:") +
         join + " " + token_text(ring, members) +
         " --model MODEL\n\nThe token contains the cluster's key: anyone who has it can join, read "
         "and ask.\nIf you lose the token, run murmur keys rotate: then nobody who finds it can "
         "use "
         "it.\n";
}

std::string up_line(const gossip::Endpoint& here) {
  return "gossiping at " + to_string(here) +
         "; other devices on this network join with murmur join\n";
}

std::string offline_line() {
  return "once this device has its address, others on its network join with murmur join (for nodes "
         "on this machine only, use --gossip 127.0.0.1)\n";
}

std::string start_banner(const Cluster& cluster) {
  const std::array here{cluster.endpoint()};
  const bool is_seen = ::isatty(STDOUT_FILENO) != 0 && !cluster.remembers_others();
  const bool tells_all = is_seen || cluster.has_new_key() || !cluster.keyed();
  const std::string news = cluster.has_new_key() ? "made a new cluster\n" : "";
  if (cluster.config().is_offline()) { return news + offline_line(); }
  return news + (tells_all ? up_banner(cluster.keys(), here) : up_line(here.front()));
}

}  // namespace murmur::daemon
