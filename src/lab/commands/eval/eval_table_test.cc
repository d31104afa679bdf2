#include "lab/commands/eval/eval_table.h"

#include <gtest/gtest.h>

#include "lab/commands/eval/trial_runner.h"

namespace murmur::study {
namespace {

const eval::Setting kThreeOthers{moa::Strategy::kAuto, 1, 3};

eval::Summary a_summary() {
  eval::Summary summary{.questions = 2, .members = {{.node = "node-1", .model = "a"}}};
  summary.settings = {{.setting = {}}, {.setting = kThreeOthers}};
  return summary;
}

TEST(EvalTable, ExplainsTheSettingWithoutOthers) {
  const std::string text = eval_table(a_summary(), 200);
  EXPECT_NE(text.find("\nM=0 (asks no others) "), std::string::npos) << text;
  EXPECT_EQ(text.find("missing"), std::string::npos) << text;
  EXPECT_EQ(text.find("more settings"), std::string::npos) << text;
}

TEST(EvalTable, SaysWhatIsMissing) {
  eval::Summary summary = a_summary();
  summary.settings[1].missing_proposals = 5;
  summary.also_recorded = {{moa::Strategy::kMoa, 2, 3}};
  const std::string text = eval_table(summary, 200);
  EXPECT_NE(text.find("auto M=1,k=3: 5 proposals are missing"), std::string::npos) << text;
  EXPECT_NE(text.find("--aggregator):\nmoa M=2,k=3\n"), std::string::npos) << text;
}

TEST(EvalTable, CountsAndNamesWhatCannotBeGraded) {
  eval::Summary summary = a_summary();
  summary.graded = 2;
  summary.ungraded.assign(12, {"q\x1b", 7, "it has no answer"});
  const std::string text = eval_table(summary, 200);
  EXPECT_NE(text.find("\n12 questions cannot be graded; the accuracy is that of 2 others:\n"
                      "  q (line 7): it has no answer\n"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("\n  and 2 more; --json lists them all\n"), std::string::npos) << text;
}

/// A member and a replay that were right in both of two skills.
eval::Summary a_replay() {
  const Interval all{1, 0.5, 1};
  const std::map<std::string, double> by_skill{{"facts", 1}, {"sums", 1}};
  eval::Summary summary = a_summary();
  summary.best_member = 0;
  summary.members[0].accuracy = summary.any_right.accuracy = summary.plain_vote.accuracy = all;
  summary.members[0].by_skill = summary.any_right.by_skill = summary.plain_vote.by_skill = by_skill;
  summary.settings = {{.setting = kThreeOthers, .asked = "node-1", .accuracy = all}};
  summary.settings[0].over_best_by_skill = {{"facts", {0, -0.1, 0.1}}, {"sums", {0, -0.1, 0.1}}};
  return summary;
}

TEST(ReplayTable, ShowsWhatIsReachedWithoutMurmur) {
  const std::string text = replay_table(a_replay(), 200);
  EXPECT_NE(text.find("\nbest member: node-1  100.0 [50.0 .. 100.0]"), std::string::npos) << text;
  EXPECT_NE(text.find("\nany of them right "), std::string::npos) << text;
  EXPECT_NE(text.find("\nplain vote "), std::string::npos) << text;
}

TEST(ReplayTable, ComparesEachSkillForEachAskedNode) {
  const std::string text = replay_table(a_replay(), 200);
  EXPECT_NE(text.find("\nsums                node-1  +0.0 [-10.0 .. 10.0]"), std::string::npos)
      << text;
  EXPECT_NE(text.find("auto M=1,k=3  node-1  100.0 [50.0 .. 100.0]"), std::string::npos) << text;
}

TEST(MissingProposals, AreThoseThatNobodyWrote) {
  openai::RunReport report{.layers = 1};
  for (const char* const outcome : {"done", "cut", "late", "empty"}) {
    report.proposals.push_back({.outcome = outcome});
  }
  EXPECT_EQ(missing_proposals(report, kThreeOthers), 1U);
  report.proposals.pop_back();  // only two others were known to be up
  EXPECT_EQ(missing_proposals(report, kThreeOthers), 2U);
  EXPECT_EQ(missing_proposals({}, kThreeOthers), 4U);
  EXPECT_EQ(missing_proposals({}, {}), 0U);
}

TEST(MissingProposals, ASampleThatWasWrittenAgainIsNotMissing) {
  openai::RunReport report{.layers = 1};
  for (const char* const outcome : {"done", "peer_failed", "done"}) {
    report.proposals.push_back({.outcome = outcome, .accuracy = 0.5});
  }
  eval::Setting setting{.strategy = moa::Strategy::kSelfMoa, .layers = 1, .samples = 2};
  EXPECT_EQ(missing_proposals(report, setting), 0U);
  setting.samples = 3;
  EXPECT_EQ(missing_proposals(report, setting), 1U);
}

}  // namespace
}  // namespace murmur::study
