#include "answers/trust/under_load.h"

#include <gtest/gtest.h>

#include "answers/trust/members_test_support.h"

namespace murmur::moa {
namespace {

using Seats = std::vector<std::size_t>;

constexpr PanelWish kVoteOfFour{.kind = Wanted::Number, .others_max = 3};
constexpr PanelWish kOpenText{.others_max = 3};

std::vector<Member> with_jobs(std::vector<Member> members, const std::vector<std::uint32_t>& jobs) {
  for (std::size_t i = 0; i < members.size(); ++i) { members[i].jobs = jobs[i]; }
  return members;
}

TEST(UnderLoad, OneRunAmongIdleMembersGetsTheUsualPanel) {
  const std::vector<Member> members = test::members_with({0.7, 0.7, 0.7, 0.7});
  const LoadedPanel panel = choose_under_load(members, kVoteOfFour, 1);
  EXPECT_EQ(panel.members, choose_panel(members, Wanted::Number, 3, Effort::Balanced, false));
  EXPECT_GT(panel.members.size(), 2U);
  EXPECT_FALSE(panel.is_smaller);
}

TEST(UnderLoad, ThePanelShrinksUntilEveryRunCouldHaveOne) {
  const std::vector<Member> members = test::members_with(std::vector(9, 0.7));
  EXPECT_EQ(choose_under_load(members, kVoteOfFour, 3).members.size(), 3U);
  const LoadedPanel panel = choose_under_load(members, kVoteOfFour, 5);
  EXPECT_EQ(panel.members.size(), 1U);
  EXPECT_TRUE(panel.is_smaller);
}

TEST(UnderLoad, AMemberWithWorkIsNotAskedForAVote) {
  const auto members = with_jobs(test::members_with({0.7, 0.7, 0.7, 0.7}), {0, 1, 0, 0});
  EXPECT_EQ(choose_under_load(members, kVoteOfFour, 1).members, (Seats{0, 2, 3}));
}

TEST(UnderLoad, TheLeadGoesToAMemberThatIsNearlyAsGoodButNotToAWeakOne) {
  const auto members = with_jobs(test::members_with({0.8, 0.5, 0.78}), {2, 0, 1});
  const LoadedPanel panel = choose_under_load(members, kOpenText, 4);
  EXPECT_EQ(panel.members, Seats{2});
  EXPECT_EQ(panel.first_choice, 0U);
}

TEST(UnderLoad, AFastMemberWithWorkBeatsAnIdleOneThatIsMuchSlower) {
  auto members = with_jobs(test::members_with({0.8, 0.8}), {2, 0});
  members[0].write_per_s = 100;
  members[1].write_per_s = 10;
  EXPECT_EQ(choose_under_load(members, kOpenText, 3).members, Seats{0});
  members[1].write_per_s = 0;  // not measured
  EXPECT_EQ(choose_under_load(members, kOpenText, 3).members, Seats{1});
}

TEST(UnderLoad, BestKeepsItsPanelAndItsModel) {
  auto members = with_jobs(test::members_with({0.8, 0.79, 0.79, 0.79}), {3, 0, 1, 1});
  const PanelWish vote{Wanted::Number, 3, Effort::Best};
  EXPECT_EQ(choose_under_load(members, vote, 12).members,
            choose_panel(members, Wanted::Number, 3, Effort::Best, false));
  const PanelWish text{Wanted::Anything, 3, Effort::Best};
  EXPECT_EQ(choose_under_load(members, text, 12).members, Seats{0});
  members[2].model = members[0].model;
  EXPECT_EQ(choose_under_load(members, text, 12).members, Seats{2});
}

TEST(UnderLoad, WithoutPeersAllowedTheWorkStaysHere) {
  const auto members = with_jobs(test::members_with({0.8, 0.8}), {5, 0});
  EXPECT_EQ(choose_under_load(members, {.others_max = 0}, 6).members, Seats{0});
}

}  // namespace
}  // namespace murmur::moa
