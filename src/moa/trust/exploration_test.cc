#include "moa/trust/exploration.h"

#include <gtest/gtest.h>

#include "moa/trust/members_test_support.h"

namespace murmur::moa {
namespace {

/// Returns three members that have answered twenty questions. The last one leads.
std::vector<Member> led_by(Credibility credibility) {
  std::vector<Member> members = test::members_with({0.2, 0.4, 0.7});
  for (Member& member : members) {
    member.parameters = member.node.value;
    for (const Wanted kind : kClosedKinds) { member.skills[kind].asked = 20; }
  }
  members.back().credibility = credibility;
  return members;
}

TEST(Exploration, ComparesKnownMembersInOneRunOfTwenty) {
  const auto members = led_by(Credibility::Confirmed);
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.049));
  EXPECT_FALSE(should_compare(members, Wanted::Number, 3, 0.051));
  EXPECT_FALSE(should_compare(members, Wanted::Anything, 3, 0));
}

TEST(Exploration, ComparesANewModelUnlessItIsBusy) {
  auto members = led_by(Credibility::Confirmed);
  members[1].skills = {};
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.5));
  members[1].busy = true;
  EXPECT_FALSE(should_compare(members, Wanted::Number, 3, 0.5));
}

TEST(Exploration, ComparesAnUnprovenLeaderWhileThatCanSettleItsClaim) {
  auto members = led_by(Credibility::Unproven);
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.5));
  EXPECT_FALSE(should_compare(members, Wanted::Option, 3, 0.5)) << "they agree by chance";
  EXPECT_FALSE(should_compare(members, Wanted::Number, 1, 0.5)) << "one can't outvote it";
  members.back().skills[Wanted::Number].asked = 60;
  EXPECT_FALSE(should_compare(members, Wanted::Number, 3, 0.5));
}

TEST(Exploration, ChecksAClaimForLongerIfTheEvidenceIsAgainstIt) {
  auto members = led_by(Credibility::Questioned);
  members.back().skills[Wanted::Number].asked = 60;
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.5));
  members.back().skills[Wanted::Number].asked = 240;
  EXPECT_FALSE(should_compare(members, Wanted::Number, 3, 0.5));
}

TEST(Exploration, ADoubtedMemberGetsTheChanceToProveItself) {
  auto members = led_by(Credibility::Doubted);
  members[1].credibility = Credibility::Confirmed;
  members.back().skills[Wanted::Number].accuracy = 0.02;
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.5));
  members.back().credibility = Credibility::Discredited;
  EXPECT_FALSE(should_compare(members, Wanted::Number, 3, 0.5));
}

TEST(Exploration, TheStrongestWitnessesCheckAClaimBeforeOtherClaimants) {
  auto members = led_by(Credibility::Unproven);
  members.push_back(members.back());
  members.back().model = "as large";
  std::vector<std::size_t> order{2, 3, 1, 0};
  order_for_comparison(order, members, Wanted::Number, 2);
  EXPECT_EQ(order, (std::vector<std::size_t>{2, 1, 0, 3}));
}

TEST(Exploration, ACopyOfThisNodesModelHelpsToCheckAClaim) {
  auto members = led_by(Credibility::Unproven);
  members[1].model = members[0].model;
  EXPECT_TRUE(should_compare(members, Wanted::Number, 3, 0.5));
  std::vector<std::size_t> order{2, 1, 0};
  order_for_comparison(order, members, Wanted::Number, 3);
  EXPECT_EQ(order, (std::vector<std::size_t>{2, 0, 1}));
}

}  // namespace
}  // namespace murmur::moa
