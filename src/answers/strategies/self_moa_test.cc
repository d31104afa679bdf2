#include <gtest/gtest.h>

#include <set>
#include <string>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using test::at;
using test::TestRun;

/// Returns a run at a weak node. Node-2 and node-3 have the best model, and two slots each.
TestRun sampling_run(Plan plan, prompt::Sampling sampling = {}) {
  plan.strategy = Strategy::kSelfMoa;
  TestRun run(plan, std::move(sampling));
  run.cluster.all = test::members_with({0.3, 0.7, 0.7, 0.5});
  for (Member* member : {&run.cluster.all[1], &run.cluster.all[2]}) {
    member->model = member->model_name = "large";
    member->slots = 2;
  }
  return run;
}

TEST(SelfMoaStrategy, TheBestModelWritesAllSamplesAndJoinsThem) {
  TestRun run = sampling_run({.samples = 4});
  ASSERT_EQ(run.who_is_asked(), "node-2 node-2 node-3 node-3");
  EXPECT_EQ(run.task().sampling.siblings, 2U);
  for (const std::size_t seat : {3U, 1U, 0U, 2U}) { run.say(seat, std::to_string(seat)); }
  ASSERT_EQ(run.act(at(1s)), "generate synthesis");
  EXPECT_EQ(run.state().node, "node-2");
  EXPECT_EQ(*run.task().prompt.proposals, (prompt::Proposals{"0", "1", "2", "3"}));
  run.say(0, "All of them.");
  EXPECT_EQ(run.act(at(2s)), "synthesis: ");
  EXPECT_EQ(run.seen, "All of them.");
  EXPECT_EQ(run.answer().reason, "4 samples of large, joined by that model");
  EXPECT_TRUE(run.run.opinions().empty()) << "a model that agrees with itself proves nothing";
}

TEST(SelfMoaStrategy, SamplesDifferEvenWithASeedAndNoTemperature) {
  TestRun run = sampling_run({.samples = 4}, {.temperature = 0, .seed = 1});
  run.act(at(0s));
  std::set<std::uint32_t> seeds;
  for (std::size_t seat = 0; seat < 4; ++seat) {
    EXPECT_GT(run.task(seat).sampling.temperature, 0);
    seeds.insert(run.task(seat).sampling.seed.value());
    run.say(seat, "So.");
  }
  EXPECT_EQ(seeds.size(), 4U);
  EXPECT_EQ(test::begin_text(run).sampling.temperature, 0);
}

TEST(SelfMoaStrategy, AnotherMemberWithTheModelContinuesABrokenSynthesis) {
  TestRun run = sampling_run({.samples = 2});
  run.act(at(0s));
  for (const std::size_t seat : {0U, 1U}) { run.say(seat, "So."); }
  run.act(at(1s));
  run.write(0, "Water ");
  run.end(0, {.outcome = ProposalOutcome::PeerFailed});
  ASSERT_EQ(run.act(at(2s)), "generate synthesis");
  EXPECT_EQ(run.state().node, "node-3");
  EXPECT_EQ(run.task().prompt.conversation->back().content, "Water ");
  run.say(0, "erodes.");
  run.act(at(3s));
  EXPECT_EQ(run.seen + run.answer().text, "Water erodes.");
}

TEST(SelfMoaStrategy, ASampleIsTheAnswerIfNoSynthesisComes) {
  TestRun run = sampling_run({.samples = 2});
  run.act(at(0s));
  run.say(0, "First.");
  run.say(1, "Second.");
  for (int writer = 0; writer < 2; ++writer) {
    ASSERT_EQ(run.act(at(1s)), "generate synthesis");
    run.end(0, {.outcome = test::Refused});
  }
  EXPECT_EQ(run.act(at(1s)), "draft: First.");
}

TEST(SelfMoaStrategy, TheNextBestModelTakesOverIfTheBestOneIsGone) {
  TestRun run = sampling_run({.samples = 2});
  ASSERT_EQ(run.who_is_asked(), "node-2 node-3");
  run.cluster.all.erase(run.cluster.all.begin() + 1, run.cluster.all.begin() + 3);
  for (const std::size_t seat : {0U, 1U}) {
    run.end(seat, {.outcome = ProposalOutcome::PeerFailed});
  }
  EXPECT_EQ(run.who_is_asked(at(1s)), "node-4");
}

TEST(SelfMoaStrategy, HalfOfADeadlineIsLeftForTheSynthesis) {
  TestRun run = sampling_run({.samples = 6, .deadline = 60s});
  run.act(at(0s));
  for (const std::size_t seat : {1U, 2U}) { run.say(seat, "So.", at(20s)); }
  run.act(at(20s));
  ASSERT_EQ(run.act(at(30s)), "generate synthesis");
  EXPECT_EQ(run.running.size(), 1U);
  run.say(0, "Thus.");
  run.act(at(31s));
  EXPECT_EQ(run.answer().reason, "2 of 6 samples of large, joined by that model");
}

TEST(SelfMoaStrategy, AQuestionThatFitsNowhereIsTheClientsError) {
  TestRun run({.strategy = Strategy::kSelfMoa, .samples = 100});
  int tries = 0;
  for (; run.act(at(0s)) == "ask" && tries < 100; ++tries) {
    run.end(0, {.failure = Failure{FailureKind::ContextExceeded, "5000 tokens"}});
  }
  EXPECT_EQ(run.failure().kind, FailureKind::ContextExceeded);
  EXPECT_LE(tries, 2);
}

TEST(SelfMoaStrategy, OnlyTheSynthesisHasTheClientsForm) {
  TestRun run = sampling_run({.samples = 1, .formed = true});
  for (Member& member : run.cluster.all) {
    member.parameters = member.model == "large" ? 8'000'000'000 : 1'000'000'000;
  }
  ASSERT_EQ(run.who_is_asked(), "node-2");
  EXPECT_FALSE(run.state().is_shown());
  run.say(0, "So.");
  ASSERT_EQ(run.act(at(1s)), "generate synthesis");
  EXPECT_TRUE(run.state().is_shown());
}

TEST(SelfMoaStrategy, FirstLearnsTheModelsOfPeersThatWereNamedByHand) {
  TestRun run({.strategy = Strategy::kSelfMoa, .samples = 1});
  run.cluster.all = test::members_with({0.4, 0.25, 0.25});
  run.cluster.all[1].is_model_known = run.cluster.all[2].is_model_known = false;
  ASSERT_EQ(run.act(at(0s)), "probe");
  ASSERT_EQ(run.seats.size(), 2U);
  run.say(0, "Hello");
  run.cluster.all[1] = test::members_with({0.4, 0.7})[1];
  EXPECT_EQ(run.act(at(9s)), "wait");
  EXPECT_EQ(run.who_is_asked(at(10s)), "node-2") << "node-3 is not waited for any longer";
  EXPECT_EQ(run.running.size(), 1U);
  EXPECT_EQ(run.trace().layers.at(0).proposals.size(), 1U);
}

TEST(SelfMoaStrategy, APromptThatEndedTwoEnginesGoesOnlyToTheOwnOne) {
  TestRun run = sampling_run({.samples = 2});
  ASSERT_EQ(run.who_is_asked(), "node-2 node-3");
  for (const std::size_t seat : {0U, 1U}) { run.end(seat, test::end_as(test::EngineFailed)); }
  EXPECT_EQ(run.act(at(1s)), "generate alone");
}

}  // namespace
}  // namespace murmur::moa
