#include <gtest/gtest.h>

#include <string>

#include "answers/run/run_test_support.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

/// Ends a proposal that is usable.
void write(TestRun& run, std::size_t seat, Instant now) {
  run.write(seat, kOpen, now);
  run.end(seat, {}, now);
}

TEST(RunLimits, AProposalIsCutAtItsLimitWithoutSplittingACharacter) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  run.write(1, std::string(kProposalBytesMax - 1, 'x'), at(0s));
  ASSERT_TRUE(run.state(1).is_open());
  run.write(1, "\xc3\xa9");  // two bytes, room for one
  EXPECT_FALSE(run.state(1).is_open());
  const ProposalTrace& proposal = run.state(1);
  EXPECT_EQ(proposal.outcome, ProposalOutcome::TooLong);
  EXPECT_EQ(proposal.text.size(), kProposalBytesMax - 1);
}

TEST(RunLimits, AProposalMayFillItsLimitExactly) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  run.write(1, std::string(kProposalBytesMax, 'x'), at(0s));
  EXPECT_TRUE(run.state(1).is_open());
  run.write(1, "", at(0s));
  EXPECT_TRUE(run.state(1).is_open());
  run.write(1, "y");
  EXPECT_FALSE(run.state(1).is_open());
}

TEST(RunLimits, OnlyProposalsHaveADefaultLimit) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  EXPECT_EQ(run.task(1).sampling.max_tokens, kTuning.texts.proposal_tokens);
  auto alone = make_run({.layers = 0});
  EXPECT_EQ(begin_text(alone).sampling.max_tokens, std::nullopt);
  auto named = make_run({}, {.max_tokens = 5000});
  open_layer(named, 1, at(0s));
  EXPECT_EQ(named.task(1).sampling.max_tokens, 5000U);
}

TEST(RunLimits, AProposalCutInALoopKeepsTheFirstRound) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  for (const std::size_t seat : {0U, 1U}) { run.write(seat, times("Yes. ", 20), at(0s)); }
  run.end(0, {.outcome = Cut}, at(0s));
  run.end(1, {.outcome = Done}, at(0s));  // this one ended by itself
  EXPECT_EQ(run.trace().layers[0].proposals[0].text, "Yes. ");
  EXPECT_EQ(run.trace().layers[0].proposals[1].text, times("Yes. ", 20));
}

TEST(RunTime, ALayerClosesAtItsDeadlineWithWhatIsThere) {
  auto run = make_run({.layer_deadline = 2s});
  open_layer(run, 1, at(1s));
  write(run, 0, at(1s));
  EXPECT_EQ(run.act(at(3s) + Duration(-1)), "wait");
  EXPECT_EQ(run.deadline(), at(3s));
  EXPECT_EQ(run.act(at(3s)), std::string("draft: ") + kOpen);
  EXPECT_EQ(run.trace().layers[0].proposals[1].outcome, Late);
}

TEST(RunTime, ALayerWaitsInProportionToTheTimeOfTheOthers) {
  for (const Strategy& strategy : {Strategy::kAuto, Strategy::kSelect}) {
    auto run = make_run({.strategy = strategy});
    open_layer(run, 3, at(100s));
    write(run, 0, at(108s)), write(run, 1, at(120s)), write(run, 3, at(142s));
    EXPECT_EQ(run.deadline(), at(149s));  // three took 42 s: a sixth of that longer
    EXPECT_EQ(run.act(at(149s) + Duration(-1)), "wait");
    EXPECT_NE(run.act(at(149s)), "wait");
  }
}

TEST(RunTime, ALayerWaitsLongerWhileFewProposalsAreThere) {
  auto run = make_run({.layer_deadline = 1h});
  open_layer(run, 3, at(0s));
  write(run, 0, at(40s));
  EXPECT_EQ(run.deadline(), at(40s + 60s));
  write(run, 1, at(40s));
  EXPECT_EQ(run.deadline(), at(40s + 20s));
  run.end(2, {.outcome = Refused}, at(41s));  // it is not missing any more
  EXPECT_EQ(run.deadline(), at(40s + 10s));
}

TEST(RunTime, AnInstantAnswerDoesNotCutOffTheOthers) {
  auto run = make_run({});
  open_layer(run, 3, at(0s));
  write(run, 0, at(100ms));
  EXPECT_EQ(run.deadline(), at(90s));
  write(run, 1, at(200ms));
  EXPECT_EQ(run.deadline(), at(30s));
  write(run, 2, at(400ms));  // most of them are there
  EXPECT_EQ(run.deadline(), at(1s));
}

TEST(RunTime, ThePapersPlanWaitsForAllProposals) {
  auto run = make_run({.strategy = Strategy::kMoa, .layer_deadline = 1h});
  open_layer(run, 3, at(0s));
  write(run, 0, at(1s)), write(run, 1, at(1s)), write(run, 2, at(1s));
  EXPECT_EQ(run.deadline(), at(1h));
}

TEST(RunTime, AnyPlanWaitsForAllProposalsIfItsClientWantsThat) {
  auto run = make_run({.layer_deadline = 1h, .wait_for_all = true});
  open_layer(run, 3, at(0s));
  write(run, 0, at(1s)), write(run, 1, at(1s)), write(run, 2, at(1s));
  EXPECT_EQ(run.deadline(), at(1h));
}

TEST(RunTime, ALateProposalIsRecordedAsFarAsItCame) {
  auto run = make_run({});
  open_layer(run, 2, at(0s));
  write(run, 0, at(1s));
  run.write(1, "It began, and then", at(1s));
  run.act(at(1h));
  const auto proposals = run.trace().layers[0].proposals;
  EXPECT_EQ(proposals[1].outcome, Late);
  EXPECT_EQ(proposals[1].detail, "still being written when its layer closed");
  EXPECT_EQ(proposals[2].outcome, Late);
  EXPECT_EQ(proposals[2].detail, "no text had arrived when its layer closed");
}

TEST(RunTime, EachLayerGetsAnEqualShareOfWhatIsLeftOfTheDeadline) {
  auto run = make_run({.strategy = Strategy::kSelect, .layers = 2, .deadline = 9s});
  open_layer(run, 1, at(0s));
  write(run, 0, at(0s));
  EXPECT_EQ(run.deadline(), at(3s));
  write(run, 1, at(0s));
  open_layer(run, 1, at(1s));
  write(run, 0, at(1s));
  EXPECT_EQ(run.deadline(), at(5s));  // half of the eight seconds that are left
}

TEST(RunTime, WithoutAnyProposalALayerMayTakeTheWholeDeadline) {
  auto run = make_run({.deadline = 10s});
  open_layer(run, 1, at(0s));
  EXPECT_EQ(run.time_left, 5s);  // peers are asked for the layer's share
  EXPECT_EQ(run.act(at(9s)), "wait");
  EXPECT_EQ(run.deadline(), at(10s));
  EXPECT_EQ(run.act(at(10s)), "deadline_exceeded");
}

TEST(RunTime, ASlowOwnModelGetsAllTheTimeItNeedsWhileThereIsNothingElse) {
  auto run = make_run({.layer_deadline = 120s});
  open_layer(run, 1, at(0s));
  EXPECT_EQ(run.deadline(), Instant::never());
  write(run, 0, at(150s));
  EXPECT_EQ(run.act(at(150s)), std::string("draft: ") + kOpen);
}

TEST(RunTime, WhereTheOwnModelFailedPeersHaveTheLayerDeadline) {
  auto run = make_run({.layer_deadline = 120s});
  open_layer(run, 1, at(0s));
  run.end(0, {.outcome = EngineFailed}, at(1s));
  EXPECT_EQ(run.deadline(), at(120s));
}

TEST(RunTime, ASynthesisWithoutADraftGetsAllTheTimeItNeeds) {
  auto alone = make_run({.layers = 0, .layer_deadline = 2s});
  begin_text(alone);
  alone.start(0, at(0s));
  EXPECT_EQ(alone.deadline(), Instant::never());

  auto paper = make_run({.strategy = Strategy::kMoa, .layer_deadline = 2s});
  play_layer(paper, {{kOpen}, {kOther}});
  begin_text(paper);
  paper.start(0, at(0s));
  EXPECT_EQ(paper.deadline(), Instant::never());

  auto sent = make_run({.layer_deadline = 2s});
  play_layer(sent, {{kOpen}, {kOther}});
  begin_text(sent);
  sent.start(0, at(0s));
  EXPECT_EQ(sent.deadline(), at(2s));
  std::string words;
  for (int i = 0; i < 100; ++i) { words += std::to_string(i) + " "; }
  ASSERT_NE(sent.write(0, words, at(1s)), "");  // a draft cannot take its place any more
  EXPECT_EQ(sent.deadline(), Instant::never());
}

TEST(RunTime, ALayerThatStallsLeavesTimeToAggregateTheOneBeforeIt) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2, .deadline = 9s});
  play_layer(run, {{kOpen}, {kOther}}, at(0s));
  open_layer(run, 1, at(1s));
  EXPECT_EQ(run.deadline(), at(5s));
  EXPECT_EQ(run.act(at(5s)), "generate synthesis");
}

TEST(RunTime, NoLayerOpensAfterTheDeadline) {
  auto run = make_run({.layers = 3, .deadline = 5s});
  play_layer(run, {{kOpen}, {kOther}});
  EXPECT_EQ(run.act(at(5s)), std::string("draft: ") + kOpen);
}

TEST(RunTime, ASynthesisDoesNotTimeOutWhileItIsQueued) {
  auto run = make_run({.layer_deadline = 2s});
  play_layer(run, {{kOpen}, {kOther}});
  begin_text(run);
  EXPECT_EQ(run.act(at(1h)), "wait");
  run.start(0, at(1h));
  EXPECT_NE(run.act(at(1h + 2s)), "wait");
}

TEST(RunTime, EveryTokenOfASynthesisExtendsItsTimeUpToTheDeadline) {
  auto run = make_run({.deadline = 10s, .layer_deadline = 4s});
  play_layer(run, {{kOpen}, {kOther}});
  begin_text(run);
  run.start(0, at(0s));
  EXPECT_EQ(run.deadline(), at(4s));
  run.write(0, "a", at(3s));
  EXPECT_EQ(run.deadline(), at(7s));
  run.write(0, "b", at(7s) + Duration(-1));
  EXPECT_EQ(run.deadline(), at(10s));
  EXPECT_NE(run.act(at(10s)), "wait");
}

TEST(RunTime, ADeadlineOfZeroEndsAtOnce) {
  auto run = make_run({.deadline = 0s});
  open_layer(run, 1, at(0s));
  EXPECT_GT(run.time_left, 0s);  // a peer needs some time
  EXPECT_NE(run.act(at(0s)), "wait");
}

}  // namespace
}  // namespace murmur::moa
