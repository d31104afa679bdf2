#include "answers/trust/panel.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "answers/trust/members_test_support.h"
#include "answers/trust/reliability.h"

namespace murmur::moa {
namespace {

using test::members_with;

using Panel = std::vector<std::size_t>;

Panel choose(const std::vector<Member>& members, Wanted kind = Wanted::Number,
             std::size_t others_max = 3, Effort effort = Effort::Balanced) {
  return choose_panel(members, kind, others_max, effort, false);
}

TEST(ChoosePanel, TheStrongestAloneIfTheOthersAreMuchWeaker) {
  EXPECT_EQ(choose(members_with({0.1, 0.5, 0.25})), Panel{1});
}

/// Returns the model that writes an open answer on a node with the smaller one, after an exam in
/// which the models had so many of each six open questions right, and half of all others.
std::string writer_after(std::uint32_t rounds, std::uint32_t of_small, std::uint32_t of_large) {
  std::vector<Member> members{
      {.own = true, .model = "small", .parameters = 360'000'000, .seconds = 8},
      {.name = "desk", .model = "large", .parameters = 1'700'000'000, .seconds = 40}};
  Reliability reliability;
  for (const Member& member : members) {
    for (const Wanted kind : kKinds) {
      const std::uint32_t right = kind != Wanted::Anything ? 3 : member.own ? of_small : of_large;
      for (std::uint32_t i = 0; i < 6 * rounds; ++i) {
        reliability.record_exam(member.source(), {kind}, i % 6 < right);
      }
    }
  }
  for (Member& it : members) { it.rate(reliability, members[0].source(), document::Script::Latin); }
  defer_to_larger(members, reliability, document::Script::Latin);
  return members[choose(members, Wanted::Anything).front()].model;
}

/// Returns the models that write at each of two devices, after an exam of 60 questions a kind.
std::string writers_after(std::uint32_t of_granite, std::uint32_t of_smol, bool is_ranked) {
  std::string writers;
  for (const bool at_smol : {false, true}) {
    std::vector<Member> members{
        {.name = "a", .own = !at_smol, .model = "G", .parameters = 2'500'000'000},
        {.name = "b", .own = at_smol, .model = "S", .parameters = 3'100'000'000}};
    Reliability reliability;
    if (is_ranked) {
      reliability.rank_with([](std::string_view name) { return name == "G" ? 2U : 1U; });
    }
    for (Member& it : members) {
      it.model_name = it.model;
      for (std::uint32_t i = 0; of_smol > 0 && i < 60 * kWantedCount; ++i) {
        const bool is_right = i % 60 < (it.model == "G" ? of_granite : of_smol);
        reliability.record_exam(it.source(), {kKinds[i / 60]}, is_right, i % 60 == 59);
      }
    }
    const Source own = members[at_smol ? 1 : 0].source();
    for (Member& it : members) { it.rate(reliability, own, document::Script::Latin); }
    defer_to_larger(members, reliability, document::Script::Latin);
    writers += members[choose(members, Wanted::Anything).front()].model;
  }
  return writers;
}

TEST(ChoosePanel, EveryDeviceTakesTheModelThatIsLikelierToBeBetter) {
  EXPECT_EQ(writers_after(30, 32, false), "SS");
  EXPECT_EQ(writers_after(0, 0, true), "GG");
  EXPECT_EQ(writers_after(30, 32, true), "GG");
  EXPECT_EQ(writers_after(30, 40, true), "SS");
}

TEST(ChoosePanel, SizeDecidesUntilTheEvidenceIsClear) {
  EXPECT_EQ(writer_after(0, 0, 0), "large");
  EXPECT_EQ(writer_after(1, 3, 3), "large");
  EXPECT_EQ(writer_after(1, 4, 2), "large");
  EXPECT_EQ(writer_after(8, 4, 2), "small");
}

TEST(ChoosePanel, EqualMembersVote) {
  EXPECT_GE(choose(members_with({0.7, 0.7, 0.7, 0.7})).size(), 3U);
}

TEST(ChoosePanel, EqualWeakMembersVoteOnlyWhereWrongAnswersRarelyCoincide) {
  const auto members = members_with({0.3, 0.3, 0.3});
  EXPECT_EQ(choose(members, Wanted::Number).size(), 3U);
  EXPECT_EQ(choose(members, Wanted::Option).size(), 1U);
}

TEST(ChoosePanel, AnOpenQuestionIsForOneMember) {
  EXPECT_EQ(choose(members_with({0.6, 0.7, 0.7, 0.7}), Wanted::Anything), Panel{1});
}

TEST(ChoosePanel, ThisNodeIsAskedOnlyIfNobodyIsBetter) {
  EXPECT_EQ(choose(members_with({0.6, 0.6}), Wanted::Anything), Panel{0});
  EXPECT_EQ(choose(members_with({0.6, 0.65}), Wanted::Anything), Panel{1});
}

TEST(ChoosePanel, PrefersWhatIsKnown) {
  auto members = members_with({0.1, 0.25});
  members[1].skills = {};  // and its size is not known either
  EXPECT_EQ(choose(members, Wanted::Anything), Panel{0});
}

TEST(ChoosePanel, AsksNoMoreOthersThanThePlanAllows) {
  const auto members = members_with({0.5, 0.7, 0.7, 0.7});
  EXPECT_EQ(choose(members, Wanted::Number, 0), Panel{0});
  for (std::size_t most = 1; most <= 3; ++most) {
    const Panel panel = choose(members, Wanted::Number, most, Effort::Best);
    EXPECT_LE(panel.size() - static_cast<std::size_t>(std::ranges::count(panel, 0U)), most);
  }
}

TEST(ChoosePanel, AFastAnswerMayBeALittleWorse) {
  auto members = members_with({0.5, 0.6});
  members[1].seconds = 40;
  EXPECT_EQ(choose(members, Wanted::Anything, 1, Effort::Fast), Panel{0});
  EXPECT_EQ(choose(members, Wanted::Anything, 1, Effort::Best), Panel{1});
  members[1].seconds = 4000;
  EXPECT_EQ(choose(members, Wanted::Anything, 1), Panel{0}) << "a long queue is no good answer";
}

TEST(ChoosePanel, ACheckAsksThoseThatWereCheckedLeast) {
  auto members = members_with({0.5, 0.7, 0.2, 0.2, 0.2});
  members[3].skills[Wanted::Number].asked = 3;
  const Panel panel = choose_panel(members, Wanted::Number, 2, Effort::Balanced, true);
  EXPECT_EQ(panel.front(), 1U) << "the best one answers all the same";
  EXPECT_NE(std::ranges::find(panel, 3U), panel.end());
}

TEST(ChoosePanel, ACheckDoesNotTroubleBusyMembers) {
  auto members = members_with({0.5, 0.7, 0.2, 0.2});
  members[1].busy = members[2].busy = true;
  EXPECT_EQ(choose_panel(members, Wanted::Number, 3, Effort::Balanced, true), (Panel{1, 0, 3}))
      << "the best one answers all the same";
}

TEST(Panel, AnotherModelNeedsProofUnlessTheClientWouldHaveToWait) {
  auto members = test::members_with({0.6, 0.65});
  members[1].skills[Wanted::Anything].caution = 0.3;
  const auto first = [&](Effort effort) {
    return choose_panel(members, Wanted::Anything, 3, effort, false).front();
  };
  EXPECT_EQ(first(Effort::Balanced), 0U);
  EXPECT_EQ(first(Effort::Fast), 1U);
  members[0].busy = true;
  EXPECT_EQ(first(Effort::Balanced), 1U);
  EXPECT_EQ(first(Effort::Best), 0U);
}

TEST(AccuracyOfVote, OneMemberIsAsGoodAsItIs) {
  const double one[] = {0.6};
  EXPECT_NEAR(accuracy_of_vote(one, Wanted::Number), 0.6, 1e-9);
}

TEST(AccuracyOfVote, WeakMembersAddNothingToAStrongOne) {
  const double strong[] = {0.9, 0.1};
  EXPECT_NEAR(accuracy_of_vote(strong, Wanted::Number), 0.9, 1e-9);
  const double equal[] = {0.7, 0.7, 0.7};
  EXPECT_GT(accuracy_of_vote(equal, Wanted::Number), 0.75);
}

TEST(ChoosePanel, EasyQuestionsDoNotMakeTheFasterMemberTheBest) {
  auto members = members_with({0.9, 0.95});
  members[1].seconds = 30;
  EXPECT_EQ(choose(members, Wanted::Fact), Panel{1}) << "it makes half as many mistakes";
}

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
