#include "daemon/cluster/network_watch.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>

#include "base/text.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/start.h"
#include "net/asio.h"
#include "net/endpoint.h"
#include "net/own_networks.h"

namespace murmur::daemon {

NetworkWatch::NetworkWatch(boost::asio::any_io_executor executor, std::string name,
                           Cluster& cluster, GossipLink& gossip, ClusterAdmin& admin, Move move)
    : executor_(std::move(executor)),
      name_(std::move(name)),
      cluster_(cluster),
      gossip_(gossip),
      admin_(admin),
      move_(std::move(move)),
      finder_(name_, system_seed(),
              [this](const gossip::Endpoint& there) {
                return named(net::ways_to(there, networks_, net::source_toward));
              }),
      timer_(executor_) {
  announcement_.emplace(executor_, name_, cluster_.endpoint());
  if (cluster_.config().is_for_loopback()) {
    admin_.hear_devices({{.address = cluster_.address(), .is_v4 = cluster_.endpoint().is_v4()}});
  } else {
    follow_addresses();
  }
}

boost::asio::awaitable<void> NetworkWatch::run() {
  while (!stopped_ && !cluster_.config().is_for_loopback()) {
    tick();
    co_await net::sleep_for(timer_, pairing::MemberFinder::kTickEvery);
  }
}

void NetworkWatch::stop() {
  stopped_ = true;
  sockets_.clear();
  timer_.cancel();
}

void NetworkWatch::tick() {
  follow_addresses();
  if (networks_.empty()) { return; }
  obey(finder_.tick(net::steady_time(),
                    {cluster_.endpoint(), named(networks_), gossip_.connected_members()}));
}

void NetworkWatch::follow_addresses() {
  const ClusterConfig& config = cluster_.config();
  const std::vector<net::OwnAddress> own = net::own_addresses();
  if (!config.follows_address || net::is_own_address(config.wanted_address)) {
    return follow_wanted_address(own);
  }
  std::optional<std::string> next = net::address_to_follow(cluster_.address(), own);
  if (config.is_offline() && !own.empty()) { next = own.front().address; }
  if (next) { move_to(likeliest_address(cluster_.seeds(), net::networks_of(own, *next), *next)); }
  use(net::networks_of(own, cluster_.address()));
  if (own.empty()) {
    warn("waiting for a network address; until then this node answers alone");
  } else if (!next) {
    trouble_.clear();
  }
}

void NetworkWatch::follow_wanted_address(const std::vector<net::OwnAddress>& own) {
  const std::string& wanted = cluster_.config().wanted_address;
  if (!net::is_own_address(wanted)) {
    warn("waiting for the address " + wanted + " of --gossip; until then this node answers alone" +
         (own.empty() ? "" : ". Without that flag it would use " + own.front().address));
  } else if (wanted != cluster_.address()) {
    move_to(wanted);
  } else {
    trouble_.clear();
  }
  std::vector<net::OwnAddress> networks = own;
  std::erase_if(networks, [&](const net::OwnAddress& it) {
    return net::gossip_endpoint(it.address, 0) != net::gossip_endpoint(cluster_.address(), 0);
  });
  use(std::move(networks));
}

void NetworkWatch::move_to(const std::string& address) {
  if (address == cluster_.address()) { return; }
  if (const auto moved = move_(address); !moved) {
    return warn(moved.error().message + "; trying again");
  }
  spdlog::info("other nodes now reach this one at {}", to_string(cluster_.endpoint()));
  announcement_.emplace(executor_, name_, cluster_.endpoint());
}

void NetworkWatch::use(std::vector<net::OwnAddress> networks) {
  if (networks == networks_) { return; }
  networks_ = networks;
  // A tunnel may lead to other people's networks.
  std::erase_if(networks, [&](const net::OwnAddress& it) {
    return it.is_tunnel && it.address != cluster_.address();
  });
  admin_.hear_devices(networks);
  sockets_.clear();
  if (!cluster_.keyed()) { return; }
  for (const net::OwnAddress& network : networks) {
    auto socket = net::BeaconSocket::open(
        executor_, network, [this, network](std::string_view bytes, const gossip::Endpoint& from) {
          hear(network, bytes, from);
        });
    if (socket) {
      sockets_.push_back(*std::move(socket));
    } else {
      spdlog::warn("cannot look for members on {}: {}", network.interface, socket.error().message);
    }
  }
}

void NetworkWatch::obey(const pairing::Findings& findings) {
  if (findings.beacon) { send(*findings.beacon); }
  if (!findings.join.empty()) { gossip_.join(findings.join); }
  for (const std::string& name : findings.out_of_reach) {
    spdlog::warn(
        "{} shares a network with this device, but the two gossip on different ones; all members "
        "need one network in common",
        printable(name));
  }
  for (const net::OwnAddress& network : networks_) {
    if (findings.move_to == named(network)) { move_to(network.address); }
  }
  if (findings.found_nobody && networks_.size() > 1) {
    move_to(likeliest_address(cluster_.seeds(), networks_, cluster_.address()));
  }
}

void NetworkWatch::send(pairing::Beacon beacon) {
  for (net::BeaconSocket& socket : sockets_) {
    beacon.is_home = named(socket.network()) == beacon.endpoint;
    socket.send(pairing::seal_beacon(beacon, cluster_.keys().primary(), nonces_));
  }
}

void NetworkWatch::hear(const net::OwnAddress& network, std::string_view datagram,
                        const gossip::Endpoint& from) {
  // All subnets of an interface hear the same datagrams.
  const auto is_closer = [&](const net::OwnAddress& it) {
    return it.interface == network.interface && net::is_in_subnet(it, from);
  };
  if (!is_closer(network) && std::any_of(networks_.begin(), networks_.end(), is_closer)) { return; }
  const auto beacon = pairing::open_beacon(datagram, cluster_.keys());
  if (!beacon || !finder_.hear(named(network), *beacon)) { return; }
  gossip_.member_has_left(beacon->name, beacon->former);
}

std::vector<pairing::Network> NetworkWatch::named(const std::vector<net::OwnAddress>& own) const {
  std::vector<pairing::Network> networks;
  networks.reserve(own.size());
  for (const net::OwnAddress& each : own) { networks.push_back(named(each)); }
  return networks;
}

pairing::Network NetworkWatch::named(const net::OwnAddress& own) const {
  return net::gossip_endpoint(own.address, cluster_.endpoint().port()).value();
}

void NetworkWatch::warn(std::string trouble) {
  if (trouble != trouble_) { spdlog::warn("{}", trouble); }
  trouble_ = std::move(trouble);
}

std::string likeliest_address(const std::vector<std::string>& seeds,
                              std::span<const net::OwnAddress> networks,
                              const std::string& current) {
  std::vector<gossip::Endpoint> expected;
  for (const std::string& seed : seeds) {
    const auto read = net::parse_host_port(seed);
    if (!read) { continue; }
    const auto endpoint = net::gossip_endpoint(read->host, read->port.value_or(kGossipPort));
    if (endpoint) { expected.push_back(*endpoint); }
  }
  return net::address_toward(expected, networks, current, net::source_toward);
}

bool may_come(const std::string& address, const std::string& last_address,
              std::span<const net::OwnAddress> own) {
  const auto endpoint = net::gossip_endpoint(address, 0);
  if (!endpoint || net::is_loopback(address)) { return false; }
  return address == last_address || !net::has_network(own, endpoint->is_v4());
}

void choose_first_address(ClusterConfig& cluster, std::span<const net::OwnAddress> own) {
  if (!cluster.enabled || !cluster.encrypted || cluster.is_for_loopback()) { return; }
  if (net::is_own_address(cluster.wanted_address)) {
    cluster.address = cluster.wanted_address;
  } else if (!cluster.follows_address) {
    const std::string last = last_start_in(cluster.data_folder).gossip_address;
    if (may_come(cluster.address, last, own)) { cluster.address = kLoopback; }
  } else if (own.empty()) {
    cluster.address = kLoopback;
  } else {
    std::vector<std::string> seeds = cluster.seeds;
    const auto known = known_members_in(cluster.data_folder);
    if (known && seeds.empty()) {
      for (const gossip::Endpoint& member : *known) { seeds.push_back(to_string(member)); }
    }
    const std::string& usual = own.front().address;
    cluster.address = likeliest_address(seeds, net::networks_of(own, usual), usual);
  }
}

Result<void> wait_for_host_address(const NodeConfig& config) {
  constexpr Duration kWaitMax = std::chrono::minutes(2);
  constexpr Duration kLookEvery = std::chrono::milliseconds(250);
  const std::string& host = config.listen_address;
  if (net::is_own_address(host)) { return {}; }
  const std::string last =
      config.cluster.enabled ? last_start_in(config.cluster.data_folder).api_address : "";
  if (!may_come(host, last, net::own_addresses())) { return {}; }
  std::fprintf(stderr, "murmur: waiting for the address %s of --host\n", host.c_str());
  for (Duration waited{}; waited < kWaitMax; waited += kLookEvery) {
    std::this_thread::sleep_for(kLookEvery);
    if (net::is_own_address(host)) { return {}; }
  }
  return Error{"this machine has not got the address " + host +
               " in two minutes; check its network, or give another --host"};
}

}  // namespace murmur::daemon
