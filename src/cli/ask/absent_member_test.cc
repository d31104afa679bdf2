#include "cli/ask/absent_member.h"

#include <gtest/gtest.h>

namespace murmur::cli {
namespace {

std::string note_if_desk_is(const std::string& state, std::uint64_t parameters) {
  return absence_note(
      {.members = {{.name = "pi", .state = "alive", .model = "small", .parameters = 500},
                   {.name = "desk", .state = state, .model = "large", .parameters = parameters}}});
}

TEST(AbsentMember, IsNamedIfItsModelIsFarLarger) {
  EXPECT_EQ(note_if_desk_is("dead", 1500), "desk is away; it has the largest model, large");
  EXPECT_EQ(note_if_desk_is("left", 1500), "desk is away; it has the largest model, large");
  EXPECT_EQ(note_if_desk_is("dead", 600), "");
}

TEST(AbsentMember, NobodyMissesOneThatIsHereOrWasRemoved) {
  EXPECT_EQ(note_if_desk_is("alive", 1500), "");
  EXPECT_EQ(note_if_desk_is("removed", 1500), "");
  EXPECT_EQ(absence_note({}), "");
}

TEST(AbsentMember, IsNamedAfterGossipHasForgottenIt) {
  EXPECT_EQ(absence_note({.members = {{.name = "pi", .state = "alive", .parameters = 500}},
                          .away = {{.name = "desk", .model = "large", .parameters = 1500}}}),
            "desk is away; it has the largest model, large");
}

TEST(AbsentMember, ADeviceThatIsShutOutDoesNotBlameTheOthers) {
  http::ClusterView view{.away = {{.name = "desk", .model = "large", .parameters = 1500}}};
  view.missed_key_change = true;
  EXPECT_TRUE(absence_note(view).starts_with("this device is alone"));
}

}  // namespace
}  // namespace murmur::cli
