#include "cli/ask/reading_view.h"

#include <gtest/gtest.h>

#include "base/say.h"

namespace murmur::cli {
namespace {

std::vector<Sentence> remarks_in(const std::string& members) {
  const auto event = parse_answer_event(R"({"murmur":{"path":"alone")" + members + "}}");
  return remarks_on({.report = event->report});
}

TEST(Remarks, AnOlderNodeGivesNone) {
  EXPECT_TRUE(remarks_in("").empty());
  EXPECT_TRUE(remarks_on({}).empty());
}

TEST(Remarks, OneOfANewerNodeIsItsText) {
  EXPECT_EQ(remarks_in(R"(,"remarks":[{"id":"later","text":"mind this"},{},7])"),
            std::vector<Sentence>{"mind this"});
}

TEST(Remarks, OnlyThoseOnTheClusterHoldForFurtherAnswers) {
  EXPECT_TRUE(is_about_cluster(say("better_member_away", "desk", "pi")));
  EXPECT_TRUE(is_about_cluster(kShutOut));
  EXPECT_FALSE(is_about_cluster(say("better_member_failed", "desk", "pi")));
}

}  // namespace
}  // namespace murmur::cli
