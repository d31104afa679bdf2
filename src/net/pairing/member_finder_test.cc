#include "net/pairing/member_finder.h"

#include <gtest/gtest.h>

#include <deque>

#include "net/crypto/aes_gcm.h"

namespace murmur::pairing {
namespace {

/// Devices on numbered networks. Device h has the address 10.n.0.h on network n. A join connects
/// two groups at once, and a move ends a device's connections.
class Home : public testing::Test {
 protected:
  struct Device {
    std::string name;
    Surroundings around;
    MemberFinder finder;
    unsigned moves = 0;
    unsigned beacons = 0;
    std::vector<std::string> out_of_reach = {};
    bool is_old = false;  // it neither sends nor hears beacons
  };

  static Network at(int network, std::size_t host) {
    const std::string bytes{10, static_cast<char>(network), 0, static_cast<char>(host)};
    return *gossip::Endpoint::from_bytes(bytes, 7946);
  }
  static int number_of(const Network& network) { return network.address()[1]; }

  /// Adds a device that gossips on the first of its networks.
  Device& add(const std::vector<int>& networks) {
    const std::size_t host = devices_.size() + 1;
    const std::string name = "device-" + std::to_string(host);
    const auto ways_to = [host](const gossip::Endpoint& there) {
      return std::vector{at(number_of(there), host)};
    };
    Surroundings around{.here = at(networks.front(), host)};
    for (const int network : networks) { around.networks.push_back(at(network, host)); }
    return devices_.emplace_back(Device{name, around, MemberFinder(name, host, ways_to)});
  }

  void connect(Device& one, Device& other) {
    auto group = one.around.members;
    group.insert(other.around.members.begin(), other.around.members.end());
    group[one.name] = one.around.here;
    group[other.name] = other.around.here;
    for (Device& device : devices_) {
      if (!group.contains(device.name)) { continue; }
      device.around.members = group;
      device.around.members.erase(device.name);
    }
  }

  void pass(Duration time) {
    for (const Instant end = now_ + time; now_ < end; now_ = now_ + MemberFinder::kTickEvery) {
      for (Device& device : devices_) {
        if (!device.is_old) { obey(device, device.finder.tick(now_, device.around)); }
      }
    }
  }

  void expect_all_together_on(int network) {
    for (const Device& device : devices_) {
      EXPECT_EQ(number_of(device.around.here), network) << device.name;
      EXPECT_EQ(device.around.members.size(), devices_.size() - 1) << device.name;
    }
  }

  std::deque<Device> devices_;
  std::vector<Beacon> recording_;
  bool loses_beacons_ = false;
  Instant now_;

 private:
  void obey(Device& device, const Findings& findings) {
    if (findings.beacon) { send(device, *findings.beacon); }
    if (findings.move_to) {
      ++device.moves;
      device.around.here = *findings.move_to;
      device.around.members.clear();
      for (Device& other : devices_) { other.around.members.erase(device.name); }
    }
    for (const gossip::Endpoint& there : findings.join) {
      for (Device& other : devices_) {
        if (other.around.here == there) { connect(device, other); }
      }
    }
    for (const std::string& name : findings.out_of_reach) { device.out_of_reach.push_back(name); }
  }

  void send(Device& sender, Beacon beacon) {
    ++sender.beacons;
    if (loses_beacons_) { return; }
    for (const Network& from : sender.around.networks) {
      beacon.is_home = from == sender.around.here;
      recording_.push_back(beacon);
      for (Device& device : devices_) {
        for (const Network& network : device.around.networks) {
          if (number_of(network) == number_of(from)) { device.finder.hear(network, beacon); }
        }
      }
    }
  }
};

TEST_F(Home, MembersThatKnowNoAddressMeetAfterOneSearch) {
  for (int i = 0; i < 4; ++i) { add({1}); }
  pass(4s);
  expect_all_together_on(1);
}

TEST_F(Home, MembersMeetWhenOnlyACableBetweenThemWasMissing) {
  connect(add({1}), add({1}));
  connect(add({1}), add({1}));
  loses_beacons_ = true;
  pass(61s);
  loses_beacons_ = false;
  pass(15s);
  expect_all_together_on(1);
}

TEST_F(Home, TwoDevicesLeaveTheirOwnNetworksForTheOneThatTheyShare) {
  add({1, 3});
  add({2, 3});
  pass(10s);
  expect_all_together_on(3);
}

TEST_F(Home, OfTwoThatShareTwoNetworksOnlyOneMoves) {
  const Device& one = add({2, 1});
  const Device& other = add({1, 2});
  pass(60s);
  expect_all_together_on(1);
  EXPECT_EQ(one.moves + other.moves, 1U);
}

TEST_F(Home, AClusterMovesToTheNetworkThatANewMemberSharesToo) {
  connect(add({1, 2}), add({1, 2}));
  pass(20s);
  add({2});
  pass(20s);
  expect_all_together_on(2);
}

TEST_F(Home, ANewMemberWithTwoNetworksGoesToTheCluster) {
  Device& desk = add({2, 1});
  Device& old = add({2});
  old.is_old = true;
  connect(desk, old);
  add({1, 2});
  pass(20s);
  expect_all_together_on(2);
  EXPECT_EQ(desk.moves, 0U);
}

TEST_F(Home, AMemberWithoutBeaconsIsNotLeftBehind) {
  Device& desk = add({1, 2});
  Device& old = add({1});
  old.is_old = true;
  connect(desk, old);
  connect(add({2}), add({2}));
  pass(60s);
  EXPECT_EQ(desk.moves, 0U);
}

TEST_F(Home, ADeviceBetweenTwoNetworksStaysOnOneAndSaysSoOnce) {
  const Device& middle = add({1, 2});
  add({1});
  const Device& apart = add({2});
  pass(300s);
  EXPECT_EQ(middle.moves, 0U);
  EXPECT_TRUE(apart.around.members.empty());
  EXPECT_EQ(middle.out_of_reach, std::vector{apart.name});
  EXPECT_EQ(apart.out_of_reach, std::vector{middle.name});
}

TEST_F(Home, ARecordingMakesNobodyMoveOrJoin) {
  add({2});
  add({2});
  pass(20s);
  devices_.clear();
  const Surroundings around{.here = at(1, 9), .networks = {at(1, 9), at(2, 9)}};
  MemberFinder finder("laptop", 9, nullptr);
  for (Instant now; now < Instant(60s); now = now + MemberFinder::kTickEvery) {
    const Findings findings = finder.tick(now, around);
    EXPECT_FALSE(findings.move_to);
    EXPECT_TRUE(findings.join.empty());
    for (const Beacon& beacon : recording_) {
      for (const Network& network : around.networks) { EXPECT_FALSE(finder.hear(network, beacon)); }
    }
  }
}

TEST_F(Home, ABeaconNamesTheLastEndpointsThatItsSenderHasLeft) {
  Device& laptop = add({1});
  for (const int network : {1, 2, 3, 4, 5, 3}) {
    laptop.around = {.here = at(network, 1), .networks = {at(network, 1)}};
    pass(1s);
  }
  EXPECT_EQ(recording_.back().former, (std::vector{at(2, 1), at(4, 1), at(5, 1)}));
}

TEST_F(Home, AMemberOfASettledClusterSendsOneBeaconInTenSeconds) {
  Device& desk = add({1, 2});
  add({1, 2});
  pass(30s);
  desk.beacons = 0;
  pass(100s);
  EXPECT_EQ(desk.beacons, 10U);
}

TEST_F(Home, ALargeClusterSendsFewBeaconsAndStillFindsANewMember) {
  for (int i = 0; i < 64; ++i) { add({1}); }
  for (Device& device : devices_) {
    for (const Device& other : devices_) { device.around.members[other.name] = other.around.here; }
    device.around.members.erase(device.name);
  }
  pass(10s);
  recording_.clear();
  pass(50s);
  EXPECT_LT(recording_.size(), 5 * 2 * MemberFinder::kSendersMax);
  add({1});
  pass(5s);
  expect_all_together_on(1);
}

class BeaconTest : public testing::Test {
 protected:
  static gossip::Key key(char letter) { return *gossip::Key::from_bytes(std::string(32, letter)); }
  static gossip::Keyring ring(std::string_view letters) {
    gossip::Keyring ring;
    for (const char letter : letters) { ring.add(key(letter)).value(); }
    return ring;
  }
  static Beacon shortest() {
    return {.name = "a", .endpoint = *gossip::Endpoint::from_bytes("\xc0\xa8\x01\x07", 7946)};
  }
  static Beacon longest() {
    const gossip::Endpoint v6 = *gossip::Endpoint::from_bytes("\xfd-sixteen-bytes!", 65535);
    return {.name = std::string(128, 'n'),
            .endpoint = v6,
            .former = std::vector(Beacon::kFormerMax, v6),
            .company = 4095,
            .is_home = true,
            .searches = true,
            .challenge = 0xf102030405060708,
            .echoes = std::vector<std::uint64_t>(Beacon::kEchoesMax, 0x8899aabbccddeeff)};
  }
  std::string sealed(const Beacon& beacon) { return seal_beacon(beacon, key('a'), nonces_); }

  crypto::RandomNonces nonces_;
};

TEST_F(BeaconTest, AHolderOfTheKeyReadsEveryField) {
  EXPECT_EQ(open_beacon(sealed(shortest()), ring("a")), shortest());
  EXPECT_EQ(open_beacon(sealed(longest()), ring("a")), longest());
}

TEST_F(BeaconTest, IsReadDuringAChangeOfKeysAndNotAfterIt) {
  EXPECT_TRUE(open_beacon(sealed(shortest()), ring("ba")));
  EXPECT_FALSE(open_beacon(sealed(shortest()), ring("b")));
  EXPECT_FALSE(open_beacon(sealed(shortest()), ring("")));
}

TEST_F(BeaconTest, ShowsNothingOfItsContentToOthers) {
  const std::string datagram = sealed(longest());
  EXPECT_EQ(datagram.size(), sealed(shortest()).size());
  EXPECT_EQ(datagram.find("nnnnnn"), std::string::npos);
  EXPECT_EQ(datagram.find("sixteen"), std::string::npos);
  EXPECT_NE(datagram, sealed(longest()));
}

TEST_F(BeaconTest, IsRefusedIfItIsChangedOrCut) {
  const std::string datagram = sealed(longest());
  for (std::size_t i = 0; i < datagram.size(); ++i) {
    std::string changed = datagram;
    changed[i] = static_cast<char>(changed[i] ^ 0x10);
    EXPECT_FALSE(open_beacon(changed, ring("a"))) << i;
    EXPECT_FALSE(open_beacon(datagram.substr(0, i), ring("a"))) << i;
  }
}

TEST_F(BeaconTest, CannotBePassedOffAsGossip) {
  crypto::AesGcm aead;
  std::string buffer;
  EXPECT_FALSE(gossip::open_datagram(ring("a"), aead, sealed(longest()), buffer));
}

}  // namespace
}  // namespace murmur::pairing
