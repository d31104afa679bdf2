#include "cli/node/cluster_options.h"

#include <algorithm>
#include <iostream>

#include "base/result.h"
#include "base/text_decoder.h"
#include "cli/models/find_model.h"
#include "daemon/settings/data_folder.h"
#include "net/endpoint.h"
#include "platform/text_files.h"

namespace murmur::cli {
namespace {

using daemon::ClusterConfig;

Result<void> take_gossip(const std::string& text, ClusterConfig& cluster) {
  const auto read = net::parse_host_port(text, /*port_min=*/0);
  if (!read) { return Error{"--gossip " + text + ": " + read.error().message}; }
  cluster.address = read->host == "localhost" ? "127.0.0.1" : read->host;
  const auto endpoint = net::gossip_endpoint(cluster.address, 0);
  const bool is_any = cluster.address == "0.0.0.0" || cluster.address == "::";
  if (!endpoint || is_any) {
    return Error{"--gossip " + text +
                 ": must be an IP address of this machine, because other nodes connect to it"};
  }
  cluster.wanted_address = cluster.address;
  if (read->port) { cluster.gossip_port = *read->port; }
  return {};
}

Result<void> take_seeds(const std::vector<std::string>& join_at, ClusterConfig& cluster) {
  for (const std::string& text : join_at) {
    const auto read = net::parse_host_port(text);
    if (!read) { return Error{"--join-at " + text + ": " + read.error().message}; }
    cluster.seeds.push_back(
        net::join_host_port(read->host, read->port.value_or(daemon::kGossipPort)));
  }
  return {};
}

bool all_on_loopback(const std::vector<std::string>& seeds) {
  return !seeds.empty() && std::all_of(seeds.begin(), seeds.end(), [](const std::string& seed) {
    const auto read = net::parse_host_port(seed);
    return read && (net::is_loopback(read->host) || read->host == "localhost");
  });
}

/// Returns the address of the last start if it was configured; else nothing.
std::string recalled_address(const ClusterConfig& cluster) {
  const auto folder = data_folder_or_default(cluster.data_folder);
  return !folder || cluster.token ? "" : daemon::last_start_in(*folder).gossip_address;
}

void choose_address(const std::vector<std::string>& own_addresses, ClusterConfig& cluster) {
  const std::string recalled = recalled_address(cluster);
  const bool is_here = std::ranges::find(own_addresses, recalled) != own_addresses.end();
  if (net::is_loopback(recalled)) {
    cluster.address = recalled;
    return;
  }
  if (!is_here && (!cluster.encrypted || all_on_loopback(cluster.seeds))) {
    cluster.address = daemon::kLoopback;
    return;
  }
  cluster.follows_address = true;
  cluster.wanted_address = recalled;
  if (!own_addresses.empty()) { cluster.address = is_here ? recalled : own_addresses.front(); }
}

/// Returns the same value, and also records that the flag was given.
FlagValue noted(const char* name, std::vector<std::string>& given, FlagValue value) {
  return {[name, &given, set = std::move(value.set)](const std::string& text) {
            given.emplace_back(name);
            return set(text);
          },
          std::move(value.default_text)};
}

/// Returns the first given flag that has no effect without gossip; empty if there is none.
std::string idle_flag(const ClusterFlags& flags) {
  if (!flags.join_at.empty()) { return "--join-at"; }
  if (flags.no_key) { return "--no-key"; }
  return flags.idle.empty() ? "" : flags.idle.front();
}

}  // namespace

void add_cluster_flags(Options& options, ClusterFlags& flags, ClusterConfig& cluster) {
  const bool always = cluster.start != ClusterConfig::Start::Serve;
  options.add({"--gossip", "ADDRESS[:PORT]",
               always ? "Address at which other nodes reach this one; default: its address on the "
                        "network, port 7946 or a free one"
                      : "Find peers by gossip; other nodes reach this one at this address (default "
                        "port: 7946 or a free one)"},
              text_into(flags.gossip));
  options.add(
      {"--peer-port", "N",
       "Port for requests from peers, over TLS; 0: any free one; default: 8412 or a free one"},
      noted("--peer-port", flags.idle, integer_into(cluster.peer_port, 0, 65535)));
  options.add_list(
      {"--join-at", "HOST[:PORT]", "Address of a node that is already in the cluster; repeatable"},
      list_into(flags.join_at), ',');
  options.add_switch("--no-key", flags.no_key, "Gossip without encryption; on loopback only");
  options.add(
      {"--profile", "NAME", "Network: lan, wan, local or edge (Wi-Fi); the same on all nodes"},
      noted("--profile", flags.idle,
            choice_into(cluster.profile, {"lan", "wan", "local", "edge"})));
  options.add(
      {"--data", "FOLDER", "Folder for keys, models and batches; default: ~/.local/share/murmur"},
      text_into(cluster.data_folder));
}

Result<void> apply_cluster_flags(const ClusterFlags& flags,
                                 const std::vector<std::string>& own_addresses,
                                 ClusterConfig& cluster) {
  const bool serves = cluster.start == ClusterConfig::Start::Serve;
  cluster.enabled = !serves || !flags.gossip.empty();
  if (!cluster.enabled) {
    const std::string idle = idle_flag(flags);
    if (idle.empty()) { return {}; }
    return Error{idle + " needs --gossip ADDRESS"};
  }
  if (flags.no_key && cluster.token) {
    return Error{"the token already holds a key: leave --no-key out"};
  }
  cluster.encrypted = !flags.no_key;
  if (const auto taken = take_seeds(flags.join_at, cluster); !taken) { return taken; }
  if (flags.gossip.empty()) {
    choose_address(own_addresses, cluster);
  } else if (const auto taken = take_gossip(flags.gossip, cluster); !taken) {
    return taken;
  }
  const auto folder = data_folder_or_default(cluster.data_folder);
  if (!folder) { return folder.error(); }
  cluster.data_folder = *folder;
  return {};
}

namespace {

constexpr std::size_t kTokenBytesMax = 4096;

Result<gossip::JoinToken> from_stdin() {
  TextDecoder decoder(kTokenBytesMax, Alphabet::Ascii);
  for (bool has_ended = false;;) {
    if (const auto line = decoder.next_line()) {
      if (!*line) { return Error{"standard input: " + line->error().message}; }
      return gossip::parse_join_token(**line);
    }
    if (has_ended) { return gossip::parse_join_token(""); }
    char byte = 0;
    has_ended = !std::cin.get(byte);
    has_ended ? decoder.finish() : decoder.add({&byte, 1});
  }
}

Result<gossip::JoinToken> from_file(const std::string& path) {
  const Result<std::string> text = read_text_file(path, kTokenBytesMax, Alphabet::Ascii);
  if (!text) { return text.error(); }
  auto token = gossip::parse_join_token(*text);
  if (!token) { return Error{path + ": " + token.error().message}; }
  return token;
}

}  // namespace

Result<gossip::JoinToken> read_token(const TokenSource& source) {
  const std::size_t given = source.words.size() + (source.file.empty() ? 0 : 1);
  MURMUR_ASSERT(given > 0);
  if (given > 1) {
    return Error{
        "more than one join token was given; give it once, as an argument or with --token-file"};
  }
  if (!source.file.empty()) { return from_file(source.file); }
  if (source.words.front() == "-") { return from_stdin(); }
  return gossip::parse_join_token(source.words.front());
}

}  // namespace murmur::cli
