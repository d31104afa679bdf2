#include "answers/prompt/custody.h"

#include <gtest/gtest.h>

#include <string>

#include "answers/prompt/job_context.h"

namespace murmur::prompt {
namespace {

Custody of_key(std::uint64_t key) {
  return {.audience = Audience::Helpers, .owner = key, .has_key = true};
}
Custody of_household(std::uint64_t user, Audience audience = Audience::Helpers) {
  return {.audience = audience, .owner = user};
}

TEST(Custody, EachAudienceAddsOneRole) {
  const auto roles = [](Audience audience) {
    std::string all;
    if (may_get({audience}, {Recipient::Role::Lender})) { all += "lender "; }
    if (may_get({audience}, {Recipient::Role::Member})) { all += "member "; }
    if (may_get({audience}, {Recipient::Role::Helper})) { all += "helper "; }
    return all;
  };
  EXPECT_EQ(roles(Audience::Device), "");
  EXPECT_EQ(roles(Audience::Model), "lender ");
  EXPECT_EQ(roles(Audience::Members), "lender member ");
  EXPECT_EQ(roles(Audience::Helpers), "lender member helper ");
}

TEST(Custody, BothDevicesOwnersMustAllowARecipient) {
  const Custody text{.audience = Audience::Helpers, .only = {{"attic"}}};
  EXPECT_TRUE(may_get(text, {Recipient::Role::Lender, "attic"}));
  EXPECT_FALSE(may_get(text, {Recipient::Role::Lender, "shed"}));
  EXPECT_FALSE(may_get(text, {Recipient::Role::Lender, "attic", false}));
}

TEST(Custody, AnOutsideServerGetsAnotherDevicesTextOnlyWithConsent) {
  const Recipient server{Recipient::Role::OutsideServer};
  EXPECT_TRUE(may_get({.asker = Asker::Own}, server));
  EXPECT_FALSE(may_get({.audience = Audience::Device, .asker = Asker::Own}, server));
  EXPECT_FALSE(may_get({.audience = Audience::Helpers, .asker = Asker::Member}, server));
  EXPECT_TRUE(may_get({.asker = Asker::KeepingMember, .may_leave_home = true}, server));
}

TEST(Custody, KeysHaveWallsAndAHouseholdHasNoneExceptAroundPrivateChats) {
  EXPECT_TRUE(may_match(of_key(1), of_key(1)));
  EXPECT_FALSE(may_match(of_key(1), of_key(2)));
  EXPECT_FALSE(may_match(of_key(1), of_household(1)));
  EXPECT_FALSE(may_match(of_household(1), of_key(1)));
  EXPECT_TRUE(may_match(of_household(1), of_household(0)));
  EXPECT_TRUE(may_match(of_household(1), of_household(2, Audience::Device)));
  EXPECT_TRUE(may_match(of_household(1, Audience::Device), of_household(1)));
  EXPECT_FALSE(may_match(of_household(1, Audience::Device), of_household(2, Audience::Device)));
  EXPECT_FALSE(may_match(of_household(1, Audience::Device), of_household(0)));
}

TEST(OpenCache, ServesAHouseholdsChatOnlyAsFarAsItDiffersFromAPrivateOne) {
  OpenCache cache;
  const Custody secret = of_household(1, Audience::Device);
  EXPECT_TRUE(cache.admit(of_household(2), {10}));
  EXPECT_TRUE(cache.admit(secret, {20, 21}));
  EXPECT_TRUE(cache.admit(secret, {20, 21, 22}));
  EXPECT_TRUE(cache.admit(of_household(3), {10, 11}));
  EXPECT_FALSE(cache.admit(of_household(2), {30}));  // it might begin like 20
  EXPECT_TRUE(cache.admit(of_household(2), {30, 31}));
  EXPECT_FALSE(cache.admit(of_household(2), {20}));
  EXPECT_FALSE(cache.admit(of_household(2), {20, 41}));  // it might go on like 21
  EXPECT_TRUE(cache.admit(of_household(2), {20, 41, 42}));
  EXPECT_FALSE(cache.admit(of_household(2), {}));
}

TEST(OpenCache, ServesNobodyOnceTwoKeysHaveUsedIt) {
  OpenCache cache;
  EXPECT_TRUE(cache.admit(of_key(1), {10}));
  EXPECT_TRUE(cache.admit(of_key(1), {20}));
  EXPECT_FALSE(cache.admit(of_key(2), {30}));
  EXPECT_FALSE(cache.admit(of_key(2), {30, 31}));
  for (std::uint64_t i = 100; i < 2000; ++i) { ASSERT_FALSE(cache.admit(of_key(2), {i})); }
  EXPECT_FALSE(cache.admit(of_household(1), {10}));
}

TEST(Sources, HaveAllThatWereAddedAndHardlyAnyOther) {
  Sources sources;
  for (int i = 0; i < 10; ++i) { sources.add(source_of("file-" + std::to_string(i))); }
  sources = Sources::from_text(sources.to_text());
  int others = 0;
  for (int i = 0; i < 10'000; ++i) {
    const bool has_it = sources.may_have(source_of("file-" + std::to_string(i)));
    EXPECT_TRUE(has_it || i >= 10);
    others += has_it && i >= 10 ? 1 : 0;
  }
  EXPECT_LT(others, 20);
  EXPECT_TRUE(Sources::from_text("0123").may_have(source_of("anything")));
}

TEST(JobContext, SurvivesItsHeader) {
  JobContext context{
      .custody = {Audience::Device, Asker::Own, UINT64_MAX, true, true},
      .helpers = {.partners = {"/run/a b", {"YQ==", "Yg=="}}, .writer = {"s", {"#1"}}},
      .is_background = true};
  context.custody.sources.add(7);
  for (const std::vector<std::string>& only : {std::vector<std::string>{"Pi, too", "pi"}, {}}) {
    context.custody.only = only;
    EXPECT_EQ(context_from(to_header(context)), context);
  }
  EXPECT_EQ(to_header({}), "");
  EXPECT_EQ(context_from("audience=9 asker=x  later=1 ="), JobContext());
}

}  // namespace
}  // namespace murmur::prompt
