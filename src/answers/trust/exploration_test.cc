#include "answers/trust/exploration.h"

#include <gtest/gtest.h>

#include "answers/trust/members_test_support.h"

namespace murmur::moa {
namespace {

/// Returns examined members that have answered twenty questions. The last one leads.
std::vector<Member> known_members(const std::vector<double>& accuracies = {0.2, 0.4, 0.7}) {
  std::vector<Member> members = test::members_with(accuracies);
  for (Member& member : members) {
    member.claim = Claim::Upheld;
    for (const Wanted kind : kClosedKinds) { member.skills[kind].asked = 20; }
  }
  return members;
}

TEST(Exploration, ComparesKnownMembersInOneRunOfTwenty) {
  const auto members = known_members();
  EXPECT_TRUE(should_compare(members, Wanted::Number, 0.049));
  EXPECT_FALSE(should_compare(members, Wanted::Number, 0.051));
  EXPECT_FALSE(should_compare(members, Wanted::Anything, 0));
}

TEST(Exploration, ComparesANewModelUnlessItIsBusy) {
  auto members = known_members();
  members[1].skills = {};
  EXPECT_TRUE(should_compare(members, Wanted::Number, 0.5));
  members[1].busy = true;
  EXPECT_FALSE(should_compare(members, Wanted::Number, 0.5));
}

TEST(Exploration, TwoModelsAreComparedOnlyUntilTheyHaveTakenTheExam) {
  auto members = known_members({0.4, 0.7});
  EXPECT_FALSE(should_compare(members, Wanted::Number, 0));
  members[1].claim = Claim::Open;
  EXPECT_TRUE(should_compare(members, Wanted::Number, 0));
}

TEST(Exploration, TheBestIsFollowedByThoseThatWereAskedLeast) {
  auto members = known_members({0.2, 0.3, 0.4, 0.7});
  members[1].skills[Wanted::Number].asked = 3;
  members[2].model = members[3].model;
  std::vector<std::size_t> order{3, 2, 0, 1};
  order_for_comparison(order, members, Wanted::Number, 2);
  EXPECT_EQ(order, (std::vector<std::size_t>{3, 1, 0}));
}

}  // namespace
}  // namespace murmur::moa
