#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net/crypto/aes_gcm.h"
#include "net/pairing/messages.h"
#include "net/pairing/pairing.h"

namespace murmur::pairing {
namespace {

const std::string kNonce(kPairingNonceBytes, 'n');

Instant at(Duration since_start) { return Instant(since_start); }

/// A member of a cluster, and the token that it gives to new devices.
struct TestMember {
  TestMember(const std::string& name, const gossip::Key& key)
      : admitter([name] { return name; }, nonces),
        token{key, {*gossip::Endpoint::from_bytes(std::string("\x0a\x00\x00\x07", 4), 7946)}} {}

  crypto::RandomNonces nonces;
  Admitter admitter;
  gossip::JoinToken token;
};

Joiner device(const std::string& name) { return {name, crypto::AgreementKey::generate(), kNonce}; }

constexpr std::uint64_t kPeriod = 2'995'000;

std::optional<std::string> tell(TestMember& member, Instant now, const std::string& datagram,
                                std::uint64_t period = kPeriod) {
  return member.admitter.hear(now, period, datagram, member.token);
}

/// The device calls once, and hears what the members answer.
void call_once(Instant now, Joiner& joiner, const std::vector<TestMember*>& members) {
  for (const std::string& datagram : joiner.call(now)) {
    for (TestMember* member : members) {
      const auto answer = tell(*member, now, datagram);
      if (answer) { joiner.hear(now, *answer); }
    }
  }
}

TEST(Pairing, AllMembersShowTheDigitsOfTheDevice) {
  const gossip::Key key = crypto::random_key();
  TestMember desk("desk", key);
  TestMember kitchen("kitchen", key);
  Joiner pi = device("pi");
  call_once(at(0s), pi, {&desk, &kitchen});
  EXPECT_TRUE(pi.found().empty()) << "another cluster may still answer";
  call_once(at(2s), pi, {&desk, &kitchen});
  ASSERT_EQ(pi.found().size(), 1U);
  const FoundCluster& home = pi.found()[0];
  EXPECT_EQ(home.members, (std::vector<std::string>{"desk", "kitchen"}));
  EXPECT_EQ(home.digits.size(), 6U);
  const std::vector<JoinRequest> expected{{"pi", home.digits}};
  EXPECT_EQ(desk.admitter.requests(at(2s)), expected);
  EXPECT_EQ(kitchen.admitter.requests(at(2s)), expected);
}

TEST(Pairing, ADeviceGetsTheTokenOnceAPersonHasAdmittedItAtOneMember) {
  const gossip::Key key = crypto::random_key();
  TestMember desk("desk", key);
  TestMember kitchen("kitchen", key);
  Joiner pi = device("pi");
  for (const Duration time : {0s, 2s, 3s}) { call_once(at(time), pi, {&desk, &kitchen}); }
  ASSERT_EQ(pi.found().size(), 1U);
  EXPECT_FALSE(pi.found()[0].token) << "nobody has admitted it yet";

  const auto admitted = kitchen.admitter.admit(at(3s), pi.found()[0].digits);
  ASSERT_TRUE(admitted);
  EXPECT_EQ(admitted->name, "pi");
  EXPECT_TRUE(kitchen.admitter.requests(at(3s)).empty());
  call_once(at(4s), pi, {&desk, &kitchen});
  ASSERT_TRUE(pi.found()[0].token);
  EXPECT_EQ(pi.found()[0].token->key, key);
  EXPECT_EQ(pi.found()[0].token->seeds, kitchen.token.seeds);
}

TEST(Pairing, ADeviceNamesTheKeyThatItWillSignWith) {
  const Reveal reveal{"public", nonce_for("public", "its key"), "pi"};
  EXPECT_EQ(reveal.nonce.size(), kPairingNonceBytes);
  EXPECT_TRUE(may_sign_with(reveal, "its key"));
  EXPECT_FALSE(may_sign_with(reveal, "another key"));
  EXPECT_FALSE(may_sign_with({"public", kNonce, "pi"}, "any key"));
}

TEST(Pairing, LostDatagramsOnlyDelayIt) {
  TestMember desk("desk", crypto::random_key());
  Joiner pi = device("pi");
  call_once(at(0s), pi, {});
  call_once(at(1s), pi, {&desk});
  (void)tell(desk, at(2s), pi.call(at(2s)).front());  // its answer is lost
  for (const Duration time : {3s, 4s}) { call_once(at(time), pi, {&desk}); }
  ASSERT_EQ(pi.found().size(), 1U);
  ASSERT_TRUE(desk.admitter.admit(at(4s), pi.found()[0].digits));
  (void)tell(desk, at(5s), pi.call(at(5s)).back());
  call_once(at(6s), pi, {&desk});
  EXPECT_TRUE(pi.found()[0].token);
}

TEST(Pairing, EachClusterHasItsOwnDigits) {
  TestMember home("desk", crypto::random_key());
  TestMember neighbours("tv", crypto::random_key());
  Joiner pi = device("pi");
  for (const Duration time : {0s, 2s}) { call_once(at(time), pi, {&home, &neighbours}); }
  ASSERT_EQ(pi.found().size(), 2U);
  EXPECT_NE(pi.found()[0].digits, pi.found()[1].digits);
  ASSERT_TRUE(neighbours.admitter.admit(at(2s), pi.found()[1].digits));
  call_once(at(3s), pi, {&home, &neighbours});
  EXPECT_FALSE(pi.found()[0].token);
  ASSERT_TRUE(pi.found()[1].token);
  EXPECT_EQ(pi.found()[1].token->key, neighbours.token.key);
}

TEST(Pairing, SomebodyBetweenTheTwoCausesDifferentDigits) {
  const gossip::Key key = crypto::random_key();
  TestMember desk("desk", key);
  // The attacker plays a cluster to the device, and a device of the same name to the member.
  TestMember false_desk("desk", crypto::random_key());
  Joiner pi = device("pi");
  Joiner false_pi = device("pi");
  for (const Duration time : {0s, 2s}) {
    call_once(at(time), pi, {&false_desk});
    call_once(at(time), false_pi, {&desk});
  }
  ASSERT_EQ(pi.found().size(), 1U);
  ASSERT_EQ(desk.admitter.requests(at(2s)).size(), 1U);
  EXPECT_NE(pi.found()[0].digits, desk.admitter.requests(at(2s))[0].digits);
}

TEST(Pairing, NobodyCanTakePartWhoKnowsWhatTheDeviceHasRevealed) {
  TestMember desk("desk", crypto::random_key());
  TestMember late("late", crypto::random_key());
  Joiner pi = device("pi");
  call_once(at(0s), pi, {&desk});
  call_once(at(2s), pi, {&desk, &late});
  EXPECT_EQ(pi.found().size(), 1U);
}

TEST(Pairing, ADeviceMustRevealWhatItHasCommittedItselfTo) {
  TestMember desk("desk", crypto::random_key());
  Joiner pi = device("pi");
  call_once(at(0s), pi, {&desk});
  const Reveal other{crypto::AgreementKey::generate().public_key(), kNonce, "pi"};
  EXPECT_FALSE(tell(desk, at(1s), to_datagram(other)));
  EXPECT_TRUE(desk.admitter.requests(at(1s)).empty());
}

TEST(Pairing, AMemberAnswersFewUnknownDevices) {
  TestMember desk("desk", crypto::random_key());
  std::size_t answered = 0;
  for (int i = 0; i < 100; ++i) {
    Joiner guess = device("pi");
    answered += tell(desk, at(i * 1s), guess.call(at(i * 1s)).front()) ? 1 : 0;
  }
  EXPECT_EQ(answered, Admitter::kDevicesMax);
  Joiner later = device("pi");
  const Instant then = at(100s + Admitter::kRememberFor);
  EXPECT_TRUE(tell(desk, then, later.call(then).front()));
}

TEST(Pairing, GuessesAreWorthlessAfterAWhile) {
  TestMember desk("desk", crypto::random_key());
  Joiner guess = device("pi");
  const std::string hello = guess.call(at(0s)).front();
  const auto answer = tell(desk, at(0s), hello);
  const Instant later = at(1s + Admitter::kRememberFor);
  EXPECT_EQ(tell(desk, later, hello), answer) << "the same period";
  const Instant much_later = later + Admitter::kRememberFor + 1s;
  EXPECT_NE(tell(desk, much_later, hello, kPeriod + 1), answer);
}

TEST(Pairing, ANameCannotLookLikeDigitsToCompare) {
  EXPECT_EQ(clear_name("pi 4"), "pi 4");
  EXPECT_EQ(clear_name("DESKTOP-481297"), "DESKTOP-");
  EXPECT_EQ(clear_name("123456"), "device");
  EXPECT_EQ(clear_name(std::string(100, 'x')).size(), kNameBytesMax);
  const Reveal reveal{std::string(32, 'k'), kNonce, "pi shows 568 412"};
  EXPECT_FALSE(parse_datagram(to_datagram(reveal)));
}

TEST(Pairing, ARequestDisappearsSoonAfterTheDeviceFallsSilent) {
  TestMember desk("desk", crypto::random_key());
  Joiner pi = device("pi");
  for (const Duration time : {0s, 2s}) { call_once(at(time), pi, {&desk}); }
  EXPECT_EQ(desk.admitter.requests(at(3s)).size(), 1U);
  EXPECT_TRUE(desk.admitter.requests(at(8s)).empty());
  const auto late = desk.admitter.admit(at(8s), pi.found()[0].digits);
  ASSERT_FALSE(late);
  EXPECT_NE(late.error().message.find("no device with these digits"), std::string::npos);
}

TEST(Pairing, DatagramsAreReadOnlyIfWholeAndPrintable) {
  const Offer offer{std::string(32, 'c'), std::string(32, 'k'), kNonce, "desk"};
  const std::string datagram = to_datagram(offer);
  ASSERT_TRUE(parse_datagram(datagram));
  EXPECT_EQ(std::get<Offer>(*parse_datagram(datagram)).member, "desk");
  for (std::size_t size = 0; size < datagram.size() - 3; ++size) {
    EXPECT_FALSE(parse_datagram(datagram.substr(0, size))) << size;
  }
  EXPECT_FALSE(parse_datagram(to_datagram(Offer{offer.commitment, offer.public_key, kNonce, ""})));
  EXPECT_FALSE(parse_datagram(
      to_datagram(Offer{offer.commitment, offer.public_key, kNonce, "desk\x1b[2J"})));
  EXPECT_FALSE(parse_datagram(to_datagram(Hello{offer.commitment}) + "x"));
  EXPECT_FALSE(parse_datagram(std::string("murmur\x02\x01", 8) + offer.commitment));
}

// The worked example of docs/dev/pairing.md.
TEST(Pairing, TheDigitsFollowFromBothPublicKeysAndNonces) {
  const Offer offer{std::string(32, 'c'), std::string(32, '\x01'), std::string(16, '\x02'), "desk"};
  const Reveal reveal{std::string(32, '\x03'), std::string(16, '\x04'), "pi"};
  EXPECT_EQ(digits_of(offer, reveal), "207391");
}

}  // namespace
}  // namespace murmur::pairing
