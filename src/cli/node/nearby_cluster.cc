#include "cli/node/nearby_cluster.h"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <cstdio>
#include <optional>
#include <span>
#include <utility>

#include "cli/ask/node_request.h"
#include "cli/options/flag_value.h"
#include "cli/options/options.h"
#include "daemon/cluster/cluster_search.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "net/own_networks.h"
#include "net/pairing/pairing.h"
#include "platform/file.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

namespace asio = boost::asio;

using pairing::FoundCluster;

std::string spaced(const std::string& digits) {
  return digits.substr(0, 3) + " " + digits.substr(3);
}

void say(const std::string& text) {
  std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
}

/// Shows the digits, and waits until the user has confirmed them and admitted this device.
class AdmissionDialog {
 public:
  explicit AdmissionDialog(const daemon::NodeConfig& config)
      : search_(context_.get_executor(), config, [] {}) {}

  Result<gossip::JoinToken> run() {
    say("Looking for your cluster on this network ...\n");
    tell_news();
    read_line();
    while (!admitted() && !input_ended_) {
      context_.run_one();
      tell_news();
    }
    if (admitted()) { return *search_.found()[*confirmed_].token; }
    return Error{
        "nobody can compare the digits, because there is no keyboard; use a token instead: murmur "
        "keys token prints one on a device of the cluster"};
  }

 private:
  [[nodiscard]] bool admitted() const {
    return confirmed_ && search_.found()[*confirmed_].token.has_value();
  }

  void tell_news() {
    if (search_.lacks_network() && !was_offline_) {
      say("This device has no network address yet; waiting for one.\n");
    }
    was_offline_ = search_.lacks_network();
    const std::span<const FoundCluster> found = search_.found();
    if (found.empty()) {
      if (search_.is_in_vain() && !std::exchange(hinted_, true)) {
        say("No device has answered yet. One of your cluster must be running (murmur up) on this "
            "network, and the firewalls of both must let UDP port " +
            std::to_string(net::kPairingPort) +
            " through.\nIf you have tried this several times, wait three minutes. A token always "
            "works: murmur keys token there, murmur join TOKEN here.\n");
      }
      return;
    }
    if (!std::exchange(shown_, true)) { show(found); }
    const auto admitting = std::ranges::find_if(
        found, [](const FoundCluster& cluster) { return cluster.token.has_value(); });
    if (admitting != found.end() && !confirmed_ && !std::exchange(asked_again_, true)) {
      say("This device was admitted. If the digits were the same there, press Enter.\n");
    }
  }

  void show(std::span<const FoundCluster> found) {
    std::string text = "\n";
    for (std::size_t i = 0; i < found.size(); ++i) {
      const std::string number = found.size() > 1 ? std::to_string(i + 1) + ".  " : "";
      const std::string names = alternatives(found[i].members, " and ");
      text += "    " + number + spaced(found[i].digits) + "    (" + names + ")\n";
    }
    text += "\nMurmur's page on one of these devices now says that " + search_.name() +
            " wants to join; so does murmur admit in a terminal.\nIf it shows the same digits, "
            "admit this device there, and ";
    text += found.size() > 1 ? "type the number of that line here. " : "press Enter here. ";
    say(text + "If it does not, press Ctrl+C.\n");
  }

  void read_line() {
    input_.wait([this] {
      std::array<char, 256> typed{};
      input_ended_ = platform::read_some(platform::kInput, typed) <= 0;
      if (!input_ended_) { take({typed.data(), 1}); }
      if (!input_ended_ && !confirmed_) { read_line(); }
    });
  }

  void take(std::string_view typed) {
    const std::span<const FoundCluster> found = search_.found();
    if (!shown_) { return; }  // there is nothing to confirm yet
    if (found.size() == 1) {
      confirmed_ = 0;
    } else if (typed.front() >= '1' &&
               static_cast<std::size_t>(typed.front() - '1') < found.size()) {
      confirmed_ = static_cast<std::size_t>(typed.front() - '1');
    } else {
      return say("Type a number from 1 to " + std::to_string(found.size()) + ".\n");
    }
    if (!admitted()) { say("Waiting until you admit this device there ...\n"); }
  }

  asio::io_context context_;
  daemon::ClusterSearch search_;
  platform::InputWatch input_{context_};
  bool was_offline_ = false;
  std::optional<std::size_t> confirmed_;  // index of the cluster whose digits the user confirmed
  bool input_ended_ = false;
  bool hinted_ = false;
  bool shown_ = false;
  bool asked_again_ = false;
};

}  // namespace

Result<void> check_ready_to_join(const daemon::NodeConfig& config) {
  const std::string& path = config.cluster.data_folder;
  if (const auto keys = daemon::keyring_in(path); keys && !keys->empty()) {
    return Error{
        "this device belongs to a cluster already, where murmur up starts it. If the cluster has a "
        "new key since then, or you want another cluster, run murmur leave --data " +
        path + " first. A second node on this device needs its own --data and --port"};
  }
  if (const auto folder = daemon::DataFolder::open(path); !folder) { return folder.error(); }
  const std::string port = std::to_string(config.port);
  for (const daemon::RunningNode& node : own_nodes()) {
    if (!node.stops_when_idle && node.url.ends_with(":" + port)) {
      return Error{"another node has port " + port + "; choose another with --port"};
    }
  }
  return {};
}

Result<gossip::JoinToken, int> token_from_nearby(const daemon::NodeConfig& config) {
  auto token = AdmissionDialog(config).run();
  if (!token) { return report("join", token.error().message, kUsage); }
  return *std::move(token);
}

}  // namespace murmur::cli
