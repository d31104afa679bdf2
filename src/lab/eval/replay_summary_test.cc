#include "lab/eval/replay_summary.h"

#include <gtest/gtest.h>

#include "lab/eval/recording_test_support.h"
#include "lab/eval/records.h"

namespace murmur::eval {
namespace {

using test::a_question;

const Setting kOneOther{moa::Strategy::kAuto, 1, 1};

Recording two_models() {
  return test::a_recording({a_question("1", {"1", "1"}), a_question("2", {"2", "7"}),
                            a_question("3", {"8", "3"}), a_question("4", {"4", "9"})});
}

std::vector<ReplayedSetting> two_replays() {
  const Replayed right{.right = true, .path = "vote", .seconds = 2, .texts = 2};
  const Replayed wrong{.right = false, .path = "alone", .seconds = 1, .texts = 1};
  return {{kOneOther, 0, {wrong, right, right, right}},
          {kOneOther, 1, {wrong, right, wrong, wrong}}};
}

TEST(ReplaySummary, ComparesEachAskedNodeWithTheBestMember) {
  Recording recording = two_models();
  std::vector<ReplayedSetting> replays = two_replays();
  drop_first(1, recording, replays);
  const Summary summary = summarise(recording, replays);
  EXPECT_EQ(summary.questions, 3U);
  EXPECT_EQ(summary.best_member, 0U);
  EXPECT_EQ(summary.any_right.accuracy->mean, 1);
  EXPECT_DOUBLE_EQ(summary.plain_vote.accuracy->mean, 0.5);
  ASSERT_EQ(summary.settings.size(), 2U);
  EXPECT_EQ(summary.settings[0].asked, "node-1");
  EXPECT_EQ(summary.settings[0].accuracy->mean, 1);
  EXPECT_DOUBLE_EQ(summary.settings[0].over_best_member->mean, 1.0 / 3);
  EXPECT_DOUBLE_EQ(summary.settings[1].over_best_member->mean, -1.0 / 3);
  EXPECT_EQ(summary.settings[0].texts, 6U);
  EXPECT_FALSE(summary.settings[0].best_asked_as_often) << "it answered only once";
  EXPECT_EQ(summary.settings[0].latency_mean_s, 0) << "nobody knows how long the models took";
}

TEST(ReplaySummary, TheOrderDependsOnlyOnTheSeed) {
  std::vector<RecordedQuestion> questions;
  for (int i = 0; i < 20; ++i) { questions.push_back(a_question(std::to_string(i), {"1"})); }
  const Recording recording = test::a_recording(std::move(questions));
  const std::string once = to_json_lines(shuffled(recording, 1));
  EXPECT_EQ(to_json_lines(shuffled(recording, 1)), once);
  EXPECT_NE(to_json_lines(shuffled(recording, 2)), once);
}

TEST(ReplaySummary, TheRecordsHaveEachModelAloneAndEachReplay) {
  const std::vector<Record> records = records_of(two_models(), two_replays());
  ASSERT_EQ(records.size(), 4U * (2 + 2));
  EXPECT_EQ(records[1].path, "alone");
  EXPECT_EQ(records[1].node, "node-2");
  EXPECT_EQ(records[1].setting.layers, 0U);
  EXPECT_EQ(records[6].path, "vote");
  EXPECT_EQ(records[6].setting, kOneOther);
  EXPECT_EQ(records[6].right, true);
}

}  // namespace
}  // namespace murmur::eval
