#include "daemon/cluster/network_watch.h"

#include <gtest/gtest.h>

namespace murmur::daemon {
namespace {

class FirstAddress : public testing::Test {
 protected:
  static constexpr const char* kAbsent = "203.0.113.9";  // for documentation (RFC 5737)

  static ClusterConfig first(ClusterConfig cluster, const std::vector<net::OwnAddress>& own) {
    cluster.enabled = true;
    cluster.data_folder = testing::TempDir() + "murmur_no_such_folder";
    choose_first_address(cluster, own);
    return cluster;
  }

  net::OwnAddress wifi_{.address = "192.168.1.7", .interface = "wlan0", .prefix_bits = 24};
  net::OwnAddress cable_{.address = "10.9.0.2", .interface = "eth0", .prefix_bits = 24};
  net::OwnAddress six_{.address = "fd00::2", .interface = "wlan0", .is_v4 = false};
};

TEST_F(FirstAddress, IsTheOneByWhichTheNodeJoins) {
  EXPECT_EQ(first({.follows_address = true}, {wifi_, cable_}).address, wifi_.address);
  EXPECT_EQ(first({.follows_address = true, .seeds = {"10.9.0.1:7946"}}, {wifi_, cable_}).address,
            cable_.address);
}

TEST_F(FirstAddress, IsLoopbackUntilThereIsANetwork) {
  EXPECT_TRUE(first({.follows_address = true}, {}).is_offline());
  EXPECT_TRUE(first({.address = kAbsent, .wanted_address = kAbsent}, {six_}).is_offline());
}

TEST_F(FirstAddress, AWrongOneIsLeftToBeReported) {
  EXPECT_EQ(first({.address = kAbsent, .wanted_address = kAbsent}, {wifi_}).address, kAbsent);
}

TEST_F(FirstAddress, ANodeForLoopbackStaysThere) {
  const ClusterConfig cluster = first({.address = "127.0.0.1"}, {wifi_});
  EXPECT_TRUE(cluster.is_for_loopback());
  EXPECT_FALSE(cluster.is_offline());
}

TEST_F(FirstAddress, TheAddressOfTheLastStartMayComeAfterOthers) {
  EXPECT_TRUE(may_come(kAbsent, kAbsent, std::vector{wifi_}));
  EXPECT_FALSE(may_come(kAbsent, "", std::vector{wifi_}));
  EXPECT_FALSE(may_come("attic", "attic", {}));
}

}  // namespace
}  // namespace murmur::daemon
