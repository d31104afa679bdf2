#include "daemon/cluster/answer_counts.h"

#include <gtest/gtest.h>

namespace murmur::daemon {
namespace {

http::ClusterView view_with(const AnswerCounts& counts) {
  http::ClusterView view{.members = {{.name = "attic", .is_self = true}, {.name = "pi"}},
                         .away = {{.name = "old laptop"}}};
  counts.fill(view);
  return view;
}

AnswerCounts four_answers() {
  AnswerCounts counts;
  for (const char* writer : {"", "old laptop", "old laptop", "not listed"}) { counts.add(writer); }
  return counts;
}

TEST(AnswerCounts, GiveEachMemberItsShareOfAllAnswers) {
  const http::ClusterView view = view_with(four_answers());
  EXPECT_EQ(view.answers, 4U);
  EXPECT_EQ(view.members[0].answers, 1U);
  EXPECT_EQ(view.members[0].answer_share, 0.25);
  EXPECT_EQ(view.members[1].answers, 0U);
  EXPECT_EQ(view.away[0].answer_share, 0.5);
  EXPECT_EQ(view_with({}).members[0].answer_share, 0);
}

TEST(AnswerCounts, OfAForgottenMemberLeaveTheTotal) {
  AnswerCounts counts = four_answers();
  counts.forget("old laptop");
  EXPECT_EQ(view_with(counts).members[0].answer_share, 0.5);
}

TEST(AnswerCounts, AreReadAsTheyWereWrittenWhateverTheNames) {
  AnswerCounts counts = four_answers();
  counts.add("x\n99\tpi");
  EXPECT_EQ(AnswerCounts::from_text(counts.to_text()), counts);
}

TEST(AnswerCounts, SkipDamagedLines) {
  const auto read =
      AnswerCounts::from_text("junk\n-1\ta\n1x\tb\n\tc\n18446744073709551615\td\n3\tpi\n7\tcut sh");
  EXPECT_EQ(read.to_text(), "3\tpi\n");
}

TEST(AnswerCounts, AtTheirLimitDropTheMemberWithTheFewest) {
  AnswerCounts counts = four_answers();
  for (std::size_t i = 0; i < 2 * AnswerCounts::kMembersMax; ++i) {
    counts.add("visitor-" + std::to_string(i));
  }
  const http::ClusterView view = view_with(counts);
  EXPECT_EQ(view.answers, AnswerCounts::kMembersMax + 1);
  EXPECT_EQ(view.away[0].answers, 2U);
}

}  // namespace
}  // namespace murmur::daemon
