#include "net/pairing/beacon.h"

#include <gtest/gtest.h>

#include "net/crypto/aes_gcm.h"

namespace murmur::pairing {
namespace {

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
  EXPECT_FALSE(
      gossip::open_datagram(ring("a"), aead, gossip::Plaintext::Refuse, sealed(longest()), buffer));
}

}  // namespace
}  // namespace murmur::pairing
