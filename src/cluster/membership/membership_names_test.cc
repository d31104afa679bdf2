// Members that sign what they say, and a liar that has the cluster's key and has heard everything.
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "cluster/membership/cluster_test_support.h"
#include "cluster/membership/rumour_queue.h"
#include "cluster/membership/signatures_test_support.h"

namespace murmur::membership {
namespace {

constexpr char kLiarsKey = 'L';
constexpr char kOtherKey = 'N';
constexpr std::size_t kAttic = 0;
constexpr std::size_t kDesk = 1;
constexpr std::size_t kPi = 2;  // the liar's victim, with the key 'p'
constexpr std::size_t kShed = 3;

std::string record_by(char key, std::string_view name, std::optional<Stamp> stamp = std::nullopt) {
  Checksums signatures(key);
  NodeMeta meta;
  meta.public_key = signatures.public_key();
  return encode_node_meta(name, meta, signatures, stamp);
}

class SignedCluster : public testing::Test {
 protected:
  SignedCluster() {
    cluster_.listener = [this](std::size_t from, const std::string& bytes) {
      if (from == victim_) { record(bytes); }
    };
    for (const char* name : {"attic", "desk", "pi", "shed"}) {
      start(name, name[0], static_cast<std::uint16_t>(cluster_.size() + 1));
    }
    cluster_.run_for(5s);
  }

  /// Starts a node that joins through the first one. Its incarnation follows the clock.
  std::size_t start(const std::string& name, char key, std::uint16_t address, NameBook names = {}) {
    cluster_.incarnation = clock();
    const std::size_t node = cluster_.add(endpoint(address), name, key, std::move(names));
    cluster_.tell(node, JoinWanted{{endpoint(address == 1 ? 2 : 1)}});
    return node;
  }
  [[nodiscard]] std::uint32_t clock() const {
    return 1'000'000 + static_cast<std::uint32_t>(to_seconds(cluster_.now().since_start()));
  }
  void stop(std::size_t node, bool gives_up_name = false) {
    cluster_.tell(node, LeaveWanted{gives_up_name});
    ASSERT_TRUE(cluster_.run_until([&] { return cluster_.count<Gone>(node) > 0; }, 10s));
    cluster_.kill(node);
    cluster_.run_for(1s);
  }

  void lie_to(std::size_t node, const gossip::Message& message) {
    cluster_.tell(node, DatagramHeard{endpoint(66), std::span(&message, 1)});
  }
  void lie(const gossip::Message& message) {
    for (const std::size_t node : observers_) { lie_to(node, message); }
  }
  /// Sends all that the victim has ever said of itself, in that order.
  void replay() {
    gossip::DatagramDecoder decoder;
    for (const std::string& bytes : std::vector(recording_)) { lie(decoder.decode(bytes).front()); }
  }
  /// Calls `act` ten times a second.
  void keep_on(Duration time, const std::function<void()>& act) {
    for (const Instant end = cluster_.now() + time; cluster_.now() < end && !HasFailure();) {
      act();
      cluster_.run_for(100ms);
    }
  }

  /// Returns whether each observer has "pi" as a living member with this key.
  [[nodiscard]] bool pi_is(char key) {
    return std::ranges::all_of(observers_, [&](std::size_t node) {
      const Member* member = cluster_[node].find("pi");
      return member != nullptr && !member->gone() &&
             claimed_owner(member->record->meta) == std::string(kPublicKeyBytes, key);
    });
  }
  [[nodiscard]] bool pi_is_unknown() {
    return std::ranges::all_of(observers_,
                               [&](std::size_t it) { return cluster_[it].find("pi") == nullptr; });
  }
  [[nodiscard]] std::uint32_t known_incarnation() {
    return cluster_[kAttic].find("pi")->incarnation;
  }
  void expect_nobody_lost_pi() {
    EXPECT_TRUE(pi_is('p'));
    for (const std::size_t node : observers_) {
      EXPECT_EQ(cluster_.count(node, MemberChanged::What::Left), 0U);
      EXPECT_EQ(cluster_.count(node, MemberChanged::What::Failed), 0U);
    }
  }

  Cluster cluster_{lan()};
  std::vector<std::size_t> observers_{kAttic, kDesk, kShed};
  std::size_t victim_ = kPi;

 private:
  void record(const std::string& bytes) {
    gossip::DatagramDecoder decoder;
    for (const gossip::Message& message : decoder.decode(bytes)) {
      const auto* alive = std::get_if<gossip::Alive>(&message);
      const auto* dead = std::get_if<gossip::Dead>(&message);
      const bool is_own = (alive != nullptr && alive->node == "pi") ||
                          (dead != nullptr && dead->node == "pi") ||
                          std::holds_alternative<gossip::User>(message);
      const std::string said = encoded(message);
      if (is_own && std::ranges::count(recording_, said) == 0) { recording_.push_back(said); }
    }
  }

  std::vector<std::string> recording_;
};

// --- Lies about a living member
// -------------------------------------------------------------------

TEST_F(SignedCluster, AMadeUpGoodbyeNeitherRemovesAMemberNorFreesItsName) {
  Checksums liar(kLiarsKey);
  keep_on(90s, [&] {
    for (const std::uint32_t incarnation : {known_incarnation(), kIncarnationMax}) {
      lie(gossip::Dead{incarnation, "pi", "pi"});
      lie(gossip::Dead{incarnation, "pi", "pi", liar.sign(goodbye_text("pi", incarnation))});
    }
    const Stamp stamp{clock() + 1000, endpoint(66)};
    lie(gossip::Alive{
        stamp.incarnation, "pi", stamp.endpoint, record_by(kLiarsKey, "pi", stamp), {}});
    ASSERT_TRUE(pi_is('p'));
  });
  expect_nobody_lost_pi();
}

TEST_F(SignedCluster, AMadeUpDeathOnlyMakesAMemberRefute) {
  keep_on(90s, [&] {
    const std::string accuser = "witness-" + std::to_string(known_incarnation());
    lie(gossip::Dead{known_incarnation(), "pi", accuser});
    lie(gossip::Dead{kIncarnationMax, "pi", "desk"});
    lie(gossip::Suspect{kIncarnationMax, "pi", "shed"});
    ASSERT_TRUE(pi_is('p'));
  });
  cluster_.run_for(30s);
  expect_nobody_lost_pi();
  EXPECT_TRUE(cluster_.all_others_see("pi", NodeState::Alive));
}

TEST_F(SignedCluster, AViewThatHasALivingMemberAsLeftOnlyMakesItRefute) {
  keep_on(60s, [&] {
    const std::string meta = cluster_[kAttic].find("pi")->record->meta;
    const gossip::PushPull view{
        .nodes = {{"pi", endpoint(3), meta, known_incarnation(), NodeState::Left, {}}}};
    for (const std::size_t node : observers_) {
      cluster_.tell(node, VisitHeard{VisitId{1U << 30U}, view});
      cluster_.tell(node, AddressLeft{"pi"});
    }
  });
  expect_nobody_lost_pi();
}

TEST_F(SignedCluster, ALiarCannotUseUpAMembersIncarnations) {
  const std::uint32_t before = cluster_[kPi].incarnation();
  keep_on(60s, [&] {
    lie_to(kPi, gossip::Suspect{kIncarnationMax, "pi", "desk"});
    for (const std::uint32_t leap : {1U << 30U, 60'000U, 1000U, 0U}) {
      lie_to(kPi, gossip::Dead{cluster_[kPi].incarnation() + leap, "pi", "pi"});
    }
    lie(gossip::Suspect{known_incarnation(), "pi", "desk"});
  });
  EXPECT_LT(cluster_[kPi].incarnation() - before, 70'000U);
  cluster_.run_for(30s);
  expect_nobody_lost_pi();
}

TEST_F(SignedCluster, ARecordIsOnlyGoodForTheIncarnationAndAddressThatItsNodeSigned) {
  const std::uint32_t incarnation = known_incarnation();
  const std::string meta = cluster_[kAttic].find("pi")->record->meta;
  lie(gossip::Alive{kIncarnationMax, "pi", endpoint(3), meta, {}});
  EXPECT_EQ(known_incarnation(), incarnation);
  const std::string next = record_by('p', "pi", Stamp{incarnation + 1, endpoint(3)});
  lie(gossip::Alive{incarnation + 1, "pi", endpoint(66), next, {}});
  EXPECT_EQ(cluster_[kAttic].find("pi")->record->endpoint, endpoint(3));
  lie(gossip::Alive{incarnation + 1, "pi", endpoint(3), next, {}});
  EXPECT_EQ(known_incarnation(), incarnation + 1);
}

TEST_F(SignedCluster, RecordingsOfAnEarlierRunDoNotKeepAMemberOut) {
  cluster_.move(kPi, endpoint(30));
  cluster_.run_for(10s);
  stop(kPi);
  ASSERT_TRUE(cluster_.all_others_see("pi", NodeState::Left)) << "the true goodbye counts";
  cluster_.run_for(60s);
  ASSERT_TRUE(pi_is_unknown());
  replay();
  const std::size_t back = start("pi", 'p', 31);
  cluster_.run_for(1s);
  observers_.push_back(back);
  keep_on(60s, [&] {
    replay();
    ASSERT_TRUE(pi_is('p'));
    ASSERT_EQ(cluster_[kDesk].find("pi")->record->endpoint, endpoint(31));
  });
  EXPECT_EQ(cluster_.count<NameConflict>(back), 0U);
}

TEST_F(SignedCluster, NobodyJoinsWithoutASignedStamp) {
  const Stamp stamp{clock(), endpoint(66)};
  for (const std::string& meta : {std::string(),
                                  std::string("\xff\x81\xa3"
                                              "app\xa6murmur"),
                                  record_by('n', "new")}) {
    lie(gossip::Alive{stamp.incarnation, "new", stamp.endpoint, meta, {}});
    EXPECT_EQ(cluster_[kAttic].find("new"), nullptr);
  }
  lie(gossip::Alive{stamp.incarnation, "new", stamp.endpoint, record_by('n', "new", stamp), {}});
  EXPECT_NE(cluster_[kAttic].find("new"), nullptr);
}

TEST_F(SignedCluster, ARecordWithoutAStampDoesNotKeepAMemberOut) {
  const std::string old = record_by('p', "pi");
  const gossip::Alive recording{kIncarnationMax, "pi", endpoint(66), old, {}};
  keep_on(60s, [&] { lie(recording); });
  expect_nobody_lost_pi();
  stop(kPi);
  lie(recording);
  start("pi", 'p', 3);
  keep_on(5s, [&] { lie(recording); });
  EXPECT_TRUE(pi_is('p'));
  EXPECT_EQ(cluster_[kDesk].find("pi")->record->endpoint, endpoint(3));
}

// --- Honest members
// -------------------------------------------------------------------------------

TEST_F(SignedCluster, ADeathIsStillSeenInSeconds) {
  cluster_.kill(kPi);
  EXPECT_TRUE(
      cluster_.run_until([&] { return cluster_.all_others_see("pi", NodeState::Dead); }, 9s));
}

TEST_F(SignedCluster, AMemberThatLostItsCounterAndItsClockComesBack) {
  stop(kPi);
  cluster_.incarnation = 1;
  cluster_.tell(cluster_.add(endpoint(3), "pi", 'p'), JoinWanted{{endpoint(1)}});
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is('p'); }, 2s));
}

TEST_F(SignedCluster, BothCopiesOfADiskAreTold) {
  const std::size_t copy = start("pi", 'p', 30);
  cluster_.run_for(5s);
  EXPECT_GT(cluster_.count<NameConflict>(kPi), 0U);
  EXPECT_GT(cluster_.count<NameConflict>(copy), 0U);
}

// --- The name of a member that is gone
// ------------------------------------------------------------

TEST_F(SignedCluster, ANameStaysWithItsKeyAndAnotherDeviceIsToldSo) {
  stop(kPi);
  cluster_.run_for(1h);
  const std::size_t other = start("pi", kOtherKey, 30);
  cluster_.run_for(2s);
  EXPECT_TRUE(pi_is_unknown());
  EXPECT_GT(cluster_.count<NameRefused>(kAttic), 0U);
  EXPECT_GT(cluster_.count<OwnNameRefused>(other), 0U);
  lie(gossip::Alive{clock(), "pi", endpoint(66), "", {}});
  EXPECT_TRUE(pi_is_unknown());
  start("pi", 'p', 3);
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is('p'); }, 2s));
}

TEST_F(SignedCluster, AnObserverRemembersNamesAcrossItsRestart) {
  cluster_.kill(kPi);
  cluster_.run_for(90s);
  stop(kAttic);
  observers_ = {start("attic", 'a', 1, NameBook::from_text(cluster_[kAttic].names().to_text()))};
  start("pi", kOtherKey, 30);
  cluster_.run_for(5s);
  EXPECT_TRUE(pi_is_unknown());
}

TEST_F(SignedCluster, ANameThatWasGivenUpIsFreeAlsoOnAMemberThatWasOff) {
  stop(kShed);
  stop(kPi, true);
  start("pi", kOtherKey, 30);
  cluster_.run_for(1s);
  observers_ = {kAttic, kDesk, start("shed", 's', 4, cluster_[kShed].names())};
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 2s));
}

TEST_F(SignedCluster, ARecordedResignationDoesNotFreeTheNameAgain) {
  stop(kPi, true);
  stop(start("pi", 'p', 3));
  cluster_.run_for(60s);
  replay();
  start("pi", kLiarsKey, 66);
  cluster_.run_for(60s);
  EXPECT_TRUE(pi_is_unknown());
}

TEST_F(SignedCluster, AHandoverNeedsAKnownSignerAndAHolderThatIsGone) {
  const auto hand_over = [&](const std::string& to, const char* signer, char signing_key) {
    Handover handover{"pi", to, kIncarnationMax, signer, {}};
    handover.signature = Checksums(signing_key).sign(handover.text());
    lie(gossip::User{encode_note(handover)});
  };
  const std::string liars(kPublicKeyBytes, kLiarsKey);
  hand_over(liars, "desk", 'd');
  stop(kPi);
  hand_over(liars, "desk", kLiarsKey);
  hand_over(liars, "stranger", kLiarsKey);
  hand_over("", "pi", kLiarsKey);
  hand_over("", "desk", 'd');
  for (const std::size_t node : observers_) {
    EXPECT_EQ(cluster_[node].names().find("pi")->key, std::string(kPublicKeyBytes, 'p'));
  }
}

TEST_F(SignedCluster, RemovingAMemberFreesItsName) {
  cluster_.kill(kPi);
  for (const std::size_t node : observers_) { cluster_.tell(node, MemberRemoved{"pi"}); }
  start("pi", kOtherKey, 30);
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 2s));
}

TEST_F(SignedCluster, AnAdmissionHoldsForNoOtherKey) {
  stop(kPi);
  cluster_.tell(kAttic,
                DeviceAdmitted{"pi", clock(), nullptr, [](std::string_view) { return false; }});
  cluster_.tell(start("pi", kOtherKey, 30), JoinWanted{{endpoint(2)}});
  EXPECT_FALSE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 60s));
}

TEST_F(SignedCluster, AnAdmittedDeviceGetsItsOldNameAlsoOnAMemberThatWasOff) {
  stop(kShed);
  stop(kPi);
  cluster_.tell(kAttic, DeviceAdmitted{"pi", clock()});
  const std::size_t anew = start("pi", kOtherKey, 30);
  cluster_.tell(anew, JoinWanted{{endpoint(2)}});
  cluster_.run_for(60s);
  observers_ = {kAttic, kDesk, start("shed", 's', 4, cluster_[kShed].names())};
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 2s));
  EXPECT_EQ(cluster_.count<OwnNameRefused>(anew), 0U);
  stop(anew);
  start("pi", 'p', 3);
  cluster_.run_for(60s);
  EXPECT_TRUE(pi_is_unknown()) << "the old key has lost the name";
}

TEST_F(SignedCluster, AMemberThatNeverKnewTheOldDeviceCanAdmitTheNewOne) {
  stop(kPi);
  cluster_.run_for(60s);
  const std::size_t young = start("young", 'y', 9);
  cluster_.run_for(5s);
  ASSERT_EQ(cluster_[young].names().find("pi"), nullptr);
  cluster_.tell(young, DeviceAdmitted{"pi", clock()});
  cluster_.tell(start("pi", kOtherKey, 30), JoinWanted{{endpoint(9)}});
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 2s));
}

TEST_F(SignedCluster, ADeviceThatIsSetUpAnewAtOnceReplacesItsOldSelf) {
  cluster_.kill(kPi);
  cluster_.tell(kAttic, DeviceAdmitted{"pi", clock()});
  start("pi", kOtherKey, 3);
  EXPECT_TRUE(cluster_.run_until([&] { return pi_is(kOtherKey); }, 120s));
}

TEST_F(SignedCluster, AnAdmissionTakesNoLivingMembersNameAndExpires) {
  cluster_.tell(kAttic, DeviceAdmitted{"pi", clock()});
  start("pi", kOtherKey, 30);
  cluster_.run_for(NameGuard::kAdmissionFor);
  expect_nobody_lost_pi();
  stop(kPi);
  cluster_.run_for(5min);
  EXPECT_TRUE(pi_is_unknown());
}

}  // namespace
}  // namespace murmur::membership
