#include "cli/node/nearby_cluster.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdio>
#include <optional>
#include <span>
#include <utility>

#include "cli/options/options.h"
#include "daemon/device/data_folder.h"
#include "daemon/process/running_nodes.h"
#include "daemon/process/start.h"
#include "net/asio.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/key_agreement.h"
#include "net/endpoint.h"
#include "net/own_address.h"
#include "net/own_networks.h"
#include "net/pairing/pairing.h"
#include "net/peer/pairing_sockets.h"

namespace murmur::cli {
namespace {

namespace asio = boost::asio;
using net::steady_time;
using pairing::FoundCluster;

constexpr Duration kHintAfter = std::chrono::seconds(5);

std::string random_nonce() {
  return std::string(crypto::random_key().bytes().substr(0, pairing::kPairingNonceBytes));
}

std::string names_of(const FoundCluster& cluster) {
  std::string names;
  for (std::size_t i = 0; i < cluster.members.size(); ++i) {
    const bool is_last = i + 1 == cluster.members.size();
    if (i > 0) { names += is_last ? " and " : ", "; }
    names += cluster.members[i];
  }
  return names;
}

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
  /// With `stays_here`, it looks only for a cluster on this machine.
  AdmissionDialog(pairing::Joiner joiner, bool stays_here)
      : joiner_(std::move(joiner)),
        stays_here_(stays_here),
        timer_(context_),
        input_flags_(::fcntl(STDIN_FILENO, F_GETFL)),
        input_(context_, ::dup(STDIN_FILENO)),
        began_at_(steady_time()) {}
  /// Makes the terminal blocking again: Asio has changed that, for standard output too.
  ~AdmissionDialog() { ::fcntl(STDIN_FILENO, F_SETFL, input_flags_); }
  AdmissionDialog(const AdmissionDialog&) = delete;
  AdmissionDialog& operator=(const AdmissionDialog&) = delete;

  Result<gossip::JoinToken> run() {
    say("Looking for your cluster on this network ...\n");
    call();
    read_line();
    while (!admitted() && !input_ended_) {
      context_.run_one();
      tell_news();
    }
    if (admitted()) { return *joiner_.found()[*confirmed_].token; }
    return Error{
        "nobody can compare the digits, because there is no keyboard; use a token instead: murmur "
        "keys token prints one on a device of the cluster"};
  }

 private:
  [[nodiscard]] bool admitted() const {
    return confirmed_ && joiner_.found()[*confirmed_].token.has_value();
  }

  void call() {
    follow_networks();
    for (const std::string& datagram : joiner_.call(steady_time())) { caller_->call(datagram); }
    timer_.expires_after(pairing::Joiner::kRepeatEvery);
    timer_.async_wait([this](const boost::system::error_code& ec) {
      if (!ec) { call(); }
    });
  }

  /// Calls on the networks that the machine has now: its Wi-Fi may come late.
  void follow_networks() {
    std::vector<net::OwnAddress> networks;
    if (!stays_here_) { networks = net::own_addresses(); }
    networks.push_back({.address = daemon::kLoopback});  // for a cluster on this machine only
    if (networks == networks_) { return; }
    if (networks.size() == 1 && !stays_here_) {
      say("This device has no network address yet; waiting for one.\n");
    }
    networks_ = std::move(networks);
    began_at_ = steady_time();
    caller_.emplace(context_.get_executor(), networks_,
                    [this](std::string_view datagram) { joiner_.hear(steady_time(), datagram); });
  }

  void tell_news() {
    const std::span<const FoundCluster> found = joiner_.found();
    if (found.empty()) {
      const bool is_late = !hinted_ && (stays_here_ || networks_.size() > 1) &&
                           steady_time() - began_at_ >= kHintAfter;
      if (is_late) {
        hinted_ = true;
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
      text += "    " + number + spaced(found[i].digits) + "    (" + names_of(found[i]) + ")\n";
    }
    text += "\nMurmur's page on one of these devices now says that " + joiner_.name() +
            " wants to join; so does murmur admit in a terminal.\nIf it shows the same digits, "
            "admit this device there, and ";
    text += found.size() > 1 ? "type the number of that line here. " : "press Enter here. ";
    say(text + "If it does not, press Ctrl+C.\n");
  }

  void read_line() {
    input_.async_read_some(asio::buffer(typed_),
                           [this](const boost::system::error_code& ec, std::size_t size) {
                             if (ec) {
                               input_ended_ = !confirmed_;
                               return;
                             }
                             take(std::string_view(typed_.data(), size));
                             if (!confirmed_) { read_line(); }
                           });
  }

  void take(std::string_view typed) {
    const std::span<const FoundCluster> found = joiner_.found();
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
  pairing::Joiner joiner_;
  bool stays_here_;
  std::vector<net::OwnAddress> networks_;
  std::optional<net::PairingCaller> caller_;
  asio::steady_timer timer_;
  int input_flags_;
  asio::posix::stream_descriptor input_;
  Instant began_at_;
  std::array<char, 256> typed_{};
  std::optional<std::size_t> confirmed_;  // index of the cluster whose digits the user confirmed
  bool input_ended_ = false;
  bool hinted_ = false;
  bool shown_ = false;
  bool asked_again_ = false;
};

/// Binds the digits to the key with which the node will sign, if it has one.
pairing::Joiner joiner_for(const std::string& name, const std::string& data_folder) {
  crypto::AgreementKey key = crypto::AgreementKey::generate();
  std::string nonce = random_nonce();
  if (auto folder = daemon::DataFolder::open(data_folder)) {
    if (const Result<crypto::Identity> identity = folder->identity()) {
      nonce = pairing::nonce_for(key.public_key(), identity->public_key());
    }
  }
  return {name, std::move(key), std::move(nonce)};
}

/// Returns the name that the node will have in its cluster.
std::string coming_name(const daemon::NodeConfig& config) {
  if (!config.name.empty()) { return config.name; }
  auto folder = daemon::DataFolder::open(config.cluster.data_folder);
  if (!folder) { return daemon::host_name(); }
  const Result<crypto::Identity> identity = folder->identity();
  if (!identity) { return daemon::host_name(); }
  return daemon::cluster_name(daemon::last_start_in(folder->path()).name,
                              crypto::fingerprint(identity->public_key()));
}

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
  const Result<std::string> entries = daemon::running_nodes_folder();
  if (!entries) { return {}; }
  const std::string port = std::to_string(config.port);
  for (const daemon::RunningNode& node : daemon::running_nodes(*entries)) {
    if (!node.stops_when_idle && node.url.ends_with(":" + port)) {
      return Error{"another node has port " + port + "; choose another with --port"};
    }
  }
  return {};
}

Result<gossip::JoinToken, int> token_from_nearby(const daemon::NodeConfig& config) {
  const bool stays_here = net::is_loopback(config.cluster.wanted_address);
  auto token =
      AdmissionDialog(joiner_for(coming_name(config), config.cluster.data_folder), stays_here)
          .run();
  if (!token) { return report("join", token.error().message, kUsage); }
  return *std::move(token);
}

}  // namespace murmur::cli
