#include "net/own_networks.h"

#include <gtest/gtest.h>

#include "net/endpoint.h"

namespace murmur::net {
namespace {

class OwnNetworks : public ::testing::Test {
 protected:
  static OwnAddress own(const std::string& address, unsigned bits, const std::string& interface) {
    return {.address = address,
            .interface = interface,
            .is_v4 = address.find(':') == std::string::npos,
            .prefix_bits = bits};
  }
  static gossip::Endpoint at(const char* address) { return *gossip_endpoint(address, 7946); }
  /// The tunnel leads to 100.0.0.0/8, Wi-Fi to all other IPv4 addresses, and nothing to IPv6.
  static std::optional<gossip::Endpoint> route(const gossip::Endpoint& there) {
    if (!there.is_v4()) { return std::nullopt; }
    return at(there.address().front() == 100 ? "100.64.0.2" : "192.168.1.7");
  }
  [[nodiscard]] std::string toward(const std::vector<gossip::Endpoint>& expected,
                                   const std::string& current = "") const {
    return address_toward(expected, std::vector{wifi_, cable_, six_, tunnel_}, current, route);
  }

  OwnAddress wifi_ = own("192.168.1.7", 24, "wlan0");
  OwnAddress cable_ = own("10.9.0.2", 22, "eth0");
  OwnAddress six_ = own("fd00:9::2", 64, "wlan0");
  OwnAddress tunnel_ = own("100.64.0.2", 32, "tailscale0");
  OwnAddress docker_ = own("172.17.0.1", 16, "docker0");
};

TEST_F(OwnNetworks, ASubnetEndsAtItsPrefix) {
  EXPECT_TRUE(is_in_subnet(cable_, at("10.9.3.255")));
  EXPECT_FALSE(is_in_subnet(cable_, at("10.9.4.0")));
  EXPECT_TRUE(is_in_subnet(six_, at("fd00:9::ffff:1")));
  EXPECT_FALSE(is_in_subnet(six_, at("fd00:9:0:1::2")));
  EXPECT_FALSE(is_in_subnet(cable_, at("a09::")));
}

TEST_F(OwnNetworks, EachNetworkHasOneAddressAndTheCurrentOneIsKept) {
  const OwnAddress temporary = own("fd00:9::77", 64, "wlan0");
  const std::vector all{wifi_, temporary, six_, docker_};
  EXPECT_EQ(networks_of(all, wifi_.address), (std::vector{wifi_, temporary}));
  EXPECT_EQ(networks_of(all, six_.address), (std::vector{wifi_, six_}));
  EXPECT_EQ(networks_of(all, docker_.address), (std::vector{wifi_, temporary, docker_}));
}

TEST_F(OwnNetworks, BridgesOfContainersAreNoNetwork) {
  EXPECT_FALSE(has_network(std::vector{docker_, six_}, true));
  EXPECT_TRUE(has_network(std::vector{docker_, six_}, false));
}

TEST_F(OwnNetworks, ANodeTakesTheAddressThatLeadsToItsMembers) {
  EXPECT_EQ(toward({at("10.9.0.1")}), cable_.address);
  EXPECT_EQ(toward({at("fd00:9::1")}, wifi_.address), six_.address);
  EXPECT_EQ(toward({at("100.64.0.9")}), tunnel_.address);
  EXPECT_EQ(toward({at("203.0.113.5")}, cable_.address), wifi_.address);
}

TEST_F(OwnNetworks, ANeighbourCountsMoreThanAddressesThatOnlyTheDefaultRouteLeadsTo) {
  EXPECT_EQ(toward({at("192.168.0.3"), at("192.168.0.4"), at("10.9.0.1")}), cable_.address);
}

TEST_F(OwnNetworks, ANodeThatExpectsNobodyStaysUnlessItCanHaveIPv4) {
  EXPECT_EQ(toward({}), wifi_.address);
  EXPECT_EQ(toward({}, cable_.address), cable_.address);
  EXPECT_EQ(toward({}, six_.address), wifi_.address);
  EXPECT_EQ(address_toward({}, std::vector{six_, tunnel_}, six_.address, route), six_.address);
}

}  // namespace
}  // namespace murmur::net
