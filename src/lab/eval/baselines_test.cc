#include "lab/eval/baselines.h"

#include <gtest/gtest.h>

#include "lab/eval/recording_test_support.h"

namespace murmur::eval {
namespace {

using test::a_question;
using test::a_recording;

TEST(Baselines, EachModelAloneAndAnyOfThem) {
  const Recording recording =
      a_recording({a_question("1", {"1", "8"}), a_question("2", {"9", "7"})});
  EXPECT_EQ(scores_alone(recording, 0), (Scores{1, 0}));
  EXPECT_EQ(scores_alone(recording, 1), (Scores{0, 0}));
  EXPECT_EQ(any_right(recording), (Scores{1, 0}));
}

TEST(Baselines, APlainVoteDrawsAmongTies) {
  const Recording recording =
      a_recording({a_question("1", {"There are 1.", "8", "1"}), a_question("2", {"2", "7", "9"}),
                   a_question("3", {"3", "", ""})});
  const Scores scores = plain_vote(recording);
  EXPECT_EQ(scores[0], 1) << "the same number in other words";
  EXPECT_DOUBLE_EQ(scores[1], 1.0 / 3);
  EXPECT_EQ(scores[2], 1) << "a model that said nothing has no vote";
}

TEST(Baselines, OneModelCanOnlyBeAskedAsOftenAsItAnswered) {
  Recording recording = a_recording({a_question("1", {"7", "1"})});
  recording.questions[0].answers[0] = {{"7"}, {"1"}, {"1"}};
  using Times = std::vector<std::uint32_t>;
  EXPECT_EQ(asked_as_often(recording, 0, Times{1}), Scores{0});
  EXPECT_EQ(asked_as_often(recording, 0, Times{3}), Scores{1});
  EXPECT_EQ(asked_as_often(recording, 0, Times{4}), std::nullopt);
  EXPECT_EQ(asked_as_often(recording, 0, Times{0}), std::nullopt) << "the cost is not known";
}

TEST(Baselines, SeveralRoundsCountInPart) {
  Recording recording = a_recording({a_question("1", {"1", "8"})});
  recording.questions[0].answers = {{{"1"}, {"7"}}, {{"8"}, {"9"}}};
  EXPECT_EQ(scores_alone(recording, 0, 2), Scores{0.5});
  EXPECT_EQ(any_right(recording, 2), Scores{0.5});
}

}  // namespace
}  // namespace murmur::eval
