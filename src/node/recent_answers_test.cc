#include "node/recent_answers.h"

#include <gtest/gtest.h>

namespace murmur::node {
namespace {

TEST(RecentAnswers, AVerdictSaysWhatItCanAboutTheOtherAnswers) {
  const moa::Source writer{"", "a"};
  const moa::Source agrees{"desk", "b"};
  const moa::Source differs{"pi", "c"};
  moa::Reliability reliability;
  const auto verdicts = [&](const moa::Source& it) { return reliability.of(it, {})[{}].verdicts; };
  RecentAnswers answers;
  answers.add(RunId{1}, 1, {}, writer,
              {{agrees, "68"}, {writer, "68"}, {differs, "60"}, {{"attic", "b"}, "68"}});
  ASSERT_TRUE(answers.judge(RunId{1}, true, reliability));
  EXPECT_EQ(verdicts(writer), (moa::Score{1, 1}));
  EXPECT_EQ(verdicts(agrees), (moa::Score{1, 1})) << "its copy does not count again";
  EXPECT_EQ(verdicts(differs), (moa::Score{0, 1}));
  ASSERT_TRUE(answers.judge(RunId{1}, false, reliability));
  EXPECT_EQ(verdicts(agrees), (moa::Score{0, 1}));
  EXPECT_EQ(verdicts(differs), moa::Score{}) << "it may be right or wrong";
}

TEST(RecentAnswers, SeveralTriesAtOneQuestionCountOnce) {
  const moa::Source writer{"", "a"};
  moa::Reliability reliability;
  RecentAnswers answers;
  for (std::uint64_t run = 1; run <= 5; ++run) {
    answers.add(RunId{run}, run < 5 ? 7 : 8, {}, writer, {});
    ASSERT_TRUE(answers.judge(RunId{run}, false, reliability));
  }
  EXPECT_EQ(reliability.of(writer, {})[{}].verdicts, (moa::Score{0, 2}));
}

TEST(RecentAnswers, OldAnswersAreForgotten) {
  moa::Reliability reliability;
  RecentAnswers answers;
  for (std::uint64_t run = 1; run <= RecentAnswers::kAnswersMax + 1; ++run) {
    answers.add(RunId{run}, run, {}, {}, {});
  }
  EXPECT_FALSE(answers.judge(RunId{1}, true, reliability));
  EXPECT_TRUE(answers.judge(RunId{2}, true, reliability));
}

}  // namespace
}  // namespace murmur::node
