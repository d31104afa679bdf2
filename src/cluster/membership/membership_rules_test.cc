// Each claim in each state: what is accepted, what is passed on, what is answered.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cluster/membership/rules_test_support.h"

namespace murmur::membership {
namespace {

using gossip::Alive;
using gossip::Dead;
using gossip::Suspect;
using What = MemberChanged::What;

// When news is sent.

TEST_F(Rules, NewsIsSentAtOnceAndThenOncePerInterval) {
  know_alice(3);
  pass(lan().gossip_interval);
  hear(alive(4, "alice", 2, "other"));
  pass(Duration(0));
  EXPECT_EQ(out_.actions.size(), 1U);
  pass(lan().gossip_interval);  // the second round comes within it
  hear(alive(5, "alice", 2, "another"));
  pass(Duration(0));
  EXPECT_TRUE(out_.actions.empty());
}

// Claims that a member is alive.

TEST_F(Rules, AnUnknownNodeIsAcceptedAndPassedOn) {
  hear(alive(1, "alice", 2));
  EXPECT_EQ(state(), NodeState::Alive);
  EXPECT_TRUE(told(What::Joined));
  EXPECT_EQ(core_.rumours(), 1U);
}

TEST_F(Rules, NoNodeIsAcceptedAtIncarnationZero) {
  hear(alive(0, "alice", 2));
  EXPECT_EQ(state(), std::nullopt);
}

TEST_F(Rules, OldNewsOfTheLivingChangesNothing) {
  know_alice(3);
  hear(alive(3, "alice", 2, "other"));
  hear(alive(2, "alice", 2, "other"));
  EXPECT_EQ(model_of("alice"), "");
  EXPECT_EQ(core_.rumours(), 0U);
}

TEST_F(Rules, NewMetadataIsAcceptedAndReported) {
  know_alice(3);
  hear(alive(4, "alice", 2, "other"));
  EXPECT_EQ(model_of("alice"), "other");
  EXPECT_TRUE(told(What::Updated));
  EXPECT_EQ(core_.rumours(), 1U);
}

TEST_F(Rules, ANameWithAnotherKeyAtAnotherAddressIsAConflict) {
  know_alice(3);
  Checksums other('x');
  const std::string record =
      encode_node_meta("alice", meta_of(other), other, Stamp{9, endpoint(8)});
  hear(Alive{9, "alice", endpoint(8), record, {}});
  EXPECT_EQ(core_.find("alice")->record->endpoint, endpoint(2));
  EXPECT_EQ(incarnation(), 3U);
  EXPECT_TRUE(told<NameConflict>());
  EXPECT_EQ(core_.rumours(), 0U);
}

TEST_F(Rules, AMemberThatLeftMayReturnAtAnotherAddress) {
  know_alice(3);
  hear(goodbye(3, "alice"));
  hear(alive(4, "alice", 8));
  EXPECT_EQ(state(), NodeState::Alive);
  EXPECT_EQ(core_.find("alice")->record->endpoint, endpoint(8));
  EXPECT_TRUE(told(What::Joined));
}

TEST_F(Rules, AHigherIncarnationClearsASuspicion) {
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  hear(alive(4, "alice", 2));
  EXPECT_EQ(state(), NodeState::Alive);
  EXPECT_TRUE(told(What::Recovered));
  hear(Suspect{3, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Alive);
}

TEST_F(Rules, TheSameIncarnationDoesNotClearASuspicion) {
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  hear(alive(3, "alice", 2));
  EXPECT_EQ(state(), NodeState::Suspect);
}

TEST_F(Rules, AFloodOfNamesIsBounded) {
  Config small = lan();
  small.members_max = 10;
  Membership core = started(small);
  for (int i = 0; i < 100; ++i) {
    const std::string name = "stranger-" + std::to_string(i);
    const std::vector<gossip::Message> claim{alive(1, name, 2)};
    core.step(now_, DatagramHeard{endpoint(2), claim}, out_);
  }
  EXPECT_EQ(core.members().size(), 10U);
  out_.clear();
}

// Claims that a member is suspect.

TEST_F(Rules, ASuspicionOfAnUnknownNodeIsIgnored) {
  hear(Suspect{3, "alice", "bob"});
  EXPECT_EQ(state(), std::nullopt);
  EXPECT_EQ(core_.rumours(), 0U);
}

TEST_F(Rules, AnOldSuspicionIsIgnored) {
  know_alice(3);
  hear(Suspect{2, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Alive);
}

TEST_F(Rules, ASuspicionIsAcceptedAndPassedOn) {
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Suspect);
  EXPECT_TRUE(told(What::Suspected));
  EXPECT_EQ(core_.rumours(), 1U);
}

TEST_F(Rules, ASuspectThatDoesNotRefuteIsDead) {
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  pass(lan().suspicion_mult * lan().probe_interval);
  EXPECT_EQ(state(), NodeState::Dead);
  EXPECT_TRUE(told(What::Failed));
}

TEST_F(Rules, ARefusedStreamSpeedsUpSuspicionAndKeepsAwareness) {
  know_alice(3);
  const StreamId probe = next_probe_by_stream();
  core_.step(now_, CallFailed{probe, "connection refused", true}, out_);
  EXPECT_EQ(state(), NodeState::Alive);  // the others may still reach her
  pass((lan().probe_interval - lan().probe_timeout) / 4);
  EXPECT_EQ(state(), NodeState::Suspect);
  EXPECT_EQ(core_.awareness(), 0U);
}

TEST_F(Rules, AnotherStreamFailureDoesNotSpeedUpSuspicion) {
  know_alice(3);
  const StreamId probe = next_probe_by_stream();
  core_.step(now_, CallFailed{probe, "no route to host"}, out_);
  pass((lan().probe_interval - lan().probe_timeout) / 4);
  EXPECT_EQ(state(), NodeState::Alive);
  pass(lan().probe_timeout);
  EXPECT_EQ(state(), NodeState::Suspect);
  EXPECT_EQ(core_.awareness(), 1U);
}

TEST_F(Rules, AccusationsAfterAMissedRefutationDoNotShortenASuspectsTime) {
  for (const char* name : {"bob", "carol", "dave"}) { hear(alive(1, name, 9)); }
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  pass(8s);  // longer than the wait with three accusers, shorter than with two
  ASSERT_EQ(state(), NodeState::Suspect);
  // Incarnation 4: alice has refuted the old suspicion, but this node missed it.
  hear(Suspect{4, "alice", "carol"});
  hear(Suspect{4, "alice", "dave"});
  EXPECT_EQ(incarnation(), 3U);
  pass(1s);
  EXPECT_EQ(state(), NodeState::Suspect);
  pass(24s);
  EXPECT_EQ(state(), NodeState::Dead);
}

TEST_F(Rules, ASuspicionOfTheDeadIsIgnored) {
  know_alice(3);
  lose_alice();
  hear(Suspect{5, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Dead);
}

// Claims that a member is dead.

TEST_F(Rules, ADeathIsPassedOnAsASuspicion) {
  know_alice(3);
  hear(Dead{3, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Suspect);
  EXPECT_TRUE(told(What::Suspected));
  EXPECT_EQ(core_.rumours(), 1U);
}

TEST_F(Rules, AMemberThatAnnouncesItsOwnDeathHasLeft) {
  know_alice(3);
  hear(goodbye(3, "alice"));
  EXPECT_EQ(state(), NodeState::Left);
  EXPECT_TRUE(told(What::Left));
}

TEST_F(Rules, AnOldDeathIsIgnored) {
  know_alice(3);
  hear(Dead{2, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Alive);
}

TEST_F(Rules, ASecondDeathIsIgnored) {
  know_alice(3);
  lose_alice();
  hear(Dead{4, "alice", "carol"});
  EXPECT_EQ(state(), NodeState::Dead);
  EXPECT_FALSE(told(What::Failed));
}

TEST_F(Rules, AMemberThatLeftCannotFail) {
  know_alice(3);
  hear(goodbye(3, "alice"));
  hear(Dead{4, "alice", "bob"});
  EXPECT_EQ(state(), NodeState::Left);
  EXPECT_FALSE(told(What::Failed));
}

TEST_F(Rules, AFailedMemberMayLeaveAndReturnAtAnotherAddress) {
  know_alice(3);
  lose_alice();
  while (core_.rumours() > 0) { pass(lan().gossip_interval); }
  hear(goodbye(3, "alice"));
  EXPECT_EQ(state(), NodeState::Left);
  EXPECT_TRUE(told(What::Left));
  EXPECT_EQ(core_.rumours(), 1U) << "others may hold her for failed, too";
  hear(alive(4, "alice", 8));
  EXPECT_EQ(state(), NodeState::Alive);
  EXPECT_EQ(core_.find("alice")->record->endpoint, endpoint(8));
}

// Claims about the node itself.

TEST_F(Rules, ASuspicionOfTheNodeItselfIsRefuted) {
  hear(Suspect{9, "me", "bob"});
  EXPECT_EQ(incarnation("me"), 10U);
  EXPECT_EQ(state("me"), NodeState::Alive);
  EXPECT_TRUE(told<SelfRefuted>());
  EXPECT_EQ(core_.awareness(), 1U);
  EXPECT_EQ(core_.rumours(), 1U);
}

TEST_F(Rules, AnOldSuspicionOfTheNodeItselfNeedsNoAnswer) {
  hear(Suspect{4, "me", "bob"});
  EXPECT_EQ(incarnation("me"), 5U);
  EXPECT_EQ(core_.rumours(), 0U);
}

TEST_F(Rules, AnAccuserThatMissedARefutationGetsItAgain) {
  know_alice(3);
  const gossip::Message ping = gossip::Ping{1, "me", gossip::Source{endpoint(2), "alice"}};
  hear({ping, Suspect{4, "me", "alice"}});
  ASSERT_EQ(out_.actions.size(), 2U);
  EXPECT_NE(std::get<SendDatagram>(out_.actions[1]).bytes.find("Incarnation\x05"),
            std::string::npos);
  hear({ping, Suspect{4, "me", "a stranger"}});
  EXPECT_EQ(out_.actions.size(), 1U);
}

TEST_F(Rules, ASuspectIsPingedOnceMoreBeforeItIsDead) {
  for (std::uint16_t i = 100; i < 130; ++i) { hear(alive(1, std::to_string(i), i)); }
  hear(alive(3, "alice", 2));
  for (const char* accuser : {"101", "102", "103"}) { hear(Suspect{3, "alice", accuser}); }
  std::size_t asked = 0;
  while (state() == NodeState::Suspect) {
    pass(100ms);
    for (const Action& action : out_.actions) {
      const auto* datagram = std::get_if<SendDatagram>(&action);
      const bool is_ping =
          datagram != nullptr && datagram->bytes.find("SeqNo") != std::string::npos;
      asked += is_ping && datagram->to == endpoint(2) ? 1U : 0U;
    }
  }
  EXPECT_GE(asked, 1U);
}

TEST_F(Rules, TheOwnDeathIsDenied) {
  hear(Dead{5, "me", "bob"});
  EXPECT_EQ(incarnation("me"), 6U);
  EXPECT_EQ(state("me"), NodeState::Alive);
}

TEST_F(Rules, TheNodesOwnClaimNeedsNoAnswer) {
  hear(alive(5, "me", 1));
  EXPECT_EQ(incarnation("me"), 5U);
  EXPECT_EQ(core_.rumours(), 0U);
}

TEST_F(Rules, AForgedClaimAboutTheNodeIsOutbid) {
  hear(Alive{8, "me", endpoint(1), "forged", {}});
  EXPECT_EQ(incarnation("me"), 9U);
  EXPECT_EQ(model_of("me"), "");
}

TEST_F(Rules, AnotherNodeOfTheSameNameIsNotOutbidForEver) {
  for (std::uint32_t round = 0; round < 10; ++round) {
    hear(Alive{10 + 10 * round, "me", endpoint(9), "twin", {}});
    pass(5s);
  }
  hear(Alive{500, "me", endpoint(9), "twin", {}});
  EXPECT_TRUE(told<NameConflict>());
  EXPECT_EQ(core_.find("me")->record->endpoint, endpoint(1));
}

TEST_F(Rules, ALeavingNodeDoesNotRefute) {
  core_.step(now_, LeaveWanted{}, out_);
  hear(Dead{5, "me", "me"});
  hear(Suspect{5, "me", "bob"});
  EXPECT_EQ(incarnation("me"), 5U);
  EXPECT_EQ(state("me"), NodeState::Left);
}

TEST_F(Rules, ForgedIncarnationsCannotPreventARefutation) {
  know_alice(3);
  for (const std::string_view name : {"me", "alice"}) {
    hear(Suspect{UINT32_MAX, name, "eve"});
    hear(Dead{UINT32_MAX, name, "eve"});
    hear(alive(UINT32_MAX, name, name == "me" ? 1 : 2, "forged"));
  }
  EXPECT_EQ(incarnation("me"), 5U);
  EXPECT_EQ(incarnation("alice"), 3U);
  hear(alive(4, "alice", 2));
  EXPECT_EQ(state("alice"), NodeState::Alive);
}

TEST_F(Rules, TheReturnIsAnnouncedAfterTheDeparture) {
  tell(AddressChanged{endpoint(9)});
  hear(Suspect{20, "me", "bob"});  // neither this nor new metadata may overtake the departure
  tell(MetaChanged{meta_of(signer_, "new")});
  EXPECT_EQ(core_.rumours(), 0U);
  know_alice(3);
  pass(6s);
  EXPECT_EQ(model_of("me"), "new");
  EXPECT_GT(incarnation("me"), 20U);
  EXPECT_FALSE(told<NameConflict>());
}

TEST_F(Rules, TheSameMetadataIsNoNews) {
  tell(MetaChanged{meta_of(signer_)});
  EXPECT_EQ(incarnation("me"), 5U);
}

// Limits for strangers.

TEST_F(Rules, ADatagramFullOfPingsIsAnsweredOnce) {
  hear(std::vector<gossip::Message>(1000, gossip::Ping{1, "me", {}}));
  EXPECT_EQ(out_.actions.size(), 1U);
  hear(std::vector<gossip::Message>(1000, gossip::IndirectPing{1, endpoint(8), "bob", true, {}}));
  EXPECT_EQ(out_.actions.size(), 1U);
}

TEST_F(Rules, AStrangersPingUsesUpNoRumours) {
  know_alice(3);
  hear(Suspect{3, "alice", "bob"});
  for (int i = 0; i < 100; ++i) {
    hear(gossip::Ping{1, "me", gossip::Source{endpoint(66), "eve"}});
  }
  EXPECT_EQ(core_.rumours(), 1U);
  hear(gossip::Ping{1, "me", gossip::Source{endpoint(2), "alice"}});
  const auto& answer = std::get<SendDatagram>(out_.actions.at(0));
  EXPECT_NE(answer.bytes.find("bob"), std::string::npos) << "a member hears the news with its ack";
}

TEST_F(Rules, AFullTableForgetsGoneMembersFirst) {
  Config small = lan();
  small.members_max = 4;
  Membership core = started(small);
  const auto hear_of = [&](const gossip::Message& message) {
    const std::vector<gossip::Message> one{message};
    core.step(now_, DatagramHeard{endpoint(2), one}, out_);
  };
  for (const std::string_view name : {"a", "b", "c"}) { hear_of(alive(1, name, 2)); }
  hear_of(alive(1, "late", 3));
  EXPECT_EQ(core.find("late"), nullptr);
  hear_of(goodbye(1, "b"));
  now_ = now_ + 1s;
  hear_of(alive(1, "late", 3));
  EXPECT_NE(core.find("late"), nullptr);
  EXPECT_EQ(core.find("b"), nullptr);
  out_.clear();
}

// Removal by the owner.

TEST_F(Rules, ARemovedMemberCountsAsOneThatHasLeft) {
  know_alice(3);
  tell(MemberRemoved{"alice"});
  EXPECT_EQ(state("alice"), NodeState::Left);
  hear(alive(3, "alice", 2));
  EXPECT_EQ(state("alice"), NodeState::Left) << "old news";
  tell(MemberRemoved{"nobody"});
  tell(MemberRemoved{"me"});
  EXPECT_EQ(state("me"), NodeState::Alive);
}

TEST_F(Rules, AMemberThatFailedCanBeRemovedToo) {
  know_alice(3);
  lose_alice();
  ASSERT_EQ(state("alice"), NodeState::Dead);
  tell(MemberRemoved{"alice"});
  EXPECT_EQ(state("alice"), NodeState::Left);
}

// Views of others.

TEST_F(Rules, ADeathInAnothersViewIsOnlyASuspicion) {
  know_alice(3);
  const gossip::PushPull view{
      .nodes = {{"alice", endpoint(2), "a", 3, NodeState::Dead, {}},
                {"bob", endpoint(3), alive(2, "bob", 3).meta, 2, NodeState::Alive, {}}}};
  core_.step(now_, VisitHeard{VisitId{1}, view}, out_);
  EXPECT_EQ(state("alice"), NodeState::Suspect);
  EXPECT_EQ(state("bob"), NodeState::Alive);
}

TEST_F(Rules, ANodeWithAnotherProtocolIsIgnored) {
  gossip::Versions strange;
  strange.delegate_min = strange.delegate_max = strange.delegate = 0;
  const std::string_view eve = alive(1, "eve", 3).meta;
  hear(Alive{1, "eve", endpoint(3), eve, strange});
  EXPECT_EQ(state("eve"), std::nullopt);
  const gossip::PushPull view{
      .nodes = {{"alice", endpoint(2), alive(3, "alice", 2).meta, 3, NodeState::Alive, {}},
                {"eve", endpoint(3), eve, 1, NodeState::Alive, strange}}};
  core_.step(now_, VisitHeard{VisitId{1}, view}, out_);
  EXPECT_EQ(state("alice"), NodeState::Alive);
  EXPECT_EQ(state("eve"), std::nullopt);
}

}  // namespace
}  // namespace murmur::membership
