#include "daemon/cluster/first_address.h"

#include <chrono>
#include <cstdio>
#include <thread>

#include "daemon/device/data_folder.h"
#include "net/host_port.h"
#include "net/own_networks.h"

namespace murmur::daemon {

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
