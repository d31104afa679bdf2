#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"

// Runs whose answer has a form that proposals do not have: a tool call, or JSON for a schema.
namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

Plan formed(const Strategy& strategy) {
  Plan plan;
  plan.strategy = strategy;
  plan.formed = true;
  return plan;
}

TEST(FormedRun, IsWrittenByTheOwnModelWhateverTheProposalsSay) {
  for (const Strategy* strategy : {&Strategy::kAuto, &Strategy::kMoa, &Strategy::kSelect}) {
    auto agreed = make_run(formed(*strategy));
    play_layer(agreed, {{"42"}, {"42"}, {"42"}});
    EXPECT_EQ(agreed.act(at(1s)), "generate synthesis") << strategy->name;
    auto single = make_run(formed(*strategy));
    play_layer(single, {{kOpen}, {"", Refused}});
    EXPECT_EQ(single.act(at(1s)), "generate synthesis") << strategy->name;
  }
}

TEST(FormedRun, PassesEveryPieceOnAtOnce) {
  auto run = make_run(formed(Strategy::kAuto));
  play_layer(run, {{kOpen}, {kOther}});
  begin_text(run);
  EXPECT_EQ(run.write(0, "{", at(1s)), "{");
}

TEST(FormedRun, KeepsAnEmptyOrCutAnswer) {
  for (const ProposalOutcome outcome : {Done, Cut}) {
    auto run = make_run(formed(Strategy::kAuto));
    play_layer(run, {{kOpen}, {kOther}});
    begin_text(run);
    run.end(0, {.outcome = outcome});
    EXPECT_EQ(run.act(at(1s)), "synthesis: ");  // no draft replaces a tool call
  }
}

TEST(FormedRun, FailsWhereOtherRunsUseADraft) {
  auto run = make_run(formed(Strategy::kAuto));
  play_layer(run, {{kOpen}, {kOther}});
  ASSERT_EQ(play_text(run, "", EngineFailed), "generate synthesis");
  EXPECT_EQ(run.state().node, "peer-1");
  run.end(0, {.outcome = ProposalOutcome::PeerFailed});
  EXPECT_EQ(run.act(at(1s)), "engine_failed");

  Plan hurried = formed(Strategy::kAuto);
  hurried.deadline = 1s;
  auto late = make_run(hurried);
  play_layer(late, {{kOpen}, {kOther}});
  EXPECT_EQ(late.act(at(2s)), "deadline_exceeded");
}

}  // namespace
}  // namespace murmur::moa
