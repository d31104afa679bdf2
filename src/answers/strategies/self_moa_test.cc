#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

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

using test::at;
using test::TestRun;

/// Two members with one model. A sample is its number and `filling`; a synthesis is its texts in
/// brackets, or only `filling` if that is set.
class SelfMoaSeqStrategy : public testing::Test {
 protected:
  void ask(Plan plan, std::uint32_t context_tokens = 4096) {
    plan.strategy = Strategy::kSelfMoaSeq;
    run_.emplace(plan, prompt::Sampling{.seed = 1});
    run_->cluster.all = test::members_with({0.5, 0.5});
    for (Member& member : run_->cluster.all) {
      member.model = member.model_name = "small";
      member.context_tokens = context_tokens;
    }
  }
  void complete(AttemptId id) {
    const Task& task = run_->states.at(id)->task;
    if (!task.prompt.proposals) {
      first_seed_ = first_seed_.value_or(*run_->states.begin()->second->task.sampling.seed);
      return run_->say(id, std::to_string(*task.sampling.seed - *first_seed_ + 1) + filling_);
    }
    widest_ = std::max(widest_, task.prompt.proposals->size());
    if (!task.gate && failing_steps_-- > 0) { return run_->end(id, {.outcome = test::Refused}); }
    std::string text;
    for (const std::string& each : *task.prompt.proposals) {
      text += (text.empty() ? "(" : " ") + each;
    }
    run_->say(id, filling_.empty() ? text + ")" : filling_);
  }
  /// Completes the newest attempt, once a second, until the run ends. Returns the whole answer.
  std::string play() {
    for (int second = 0; second < 5000 && !run_->ending; ++second) {
      run_->act(at(second * 1s));
      if (!run_->running.empty()) { complete(run_->running.back()); }
    }
    return run_->seen + run_->answer().text;
  }

  std::optional<TestRun> run_;
  std::optional<std::uint32_t> first_seed_;
  std::string filling_;
  std::size_t widest_ = 0;
  int failing_steps_ = 0;
};

TEST_F(SelfMoaSeqStrategy, EachStepJoinsTheSynthesisSoFarAndThreeSamples) {
  ask({.samples = 9});
  EXPECT_EQ(play(), "(((1 2 3 4) 5 6 7) 8 9)");
  EXPECT_EQ(run_->seen, "(((1 2 3 4) 5 6 7) 8 9)") << "the client sees only the last step";
  EXPECT_EQ(run_->answer().reason, "9 samples of small, joined by that model");
}

TEST_F(SelfMoaSeqStrategy, AFewSamplesNeedOneStep) {
  ask({.samples = 4});
  EXPECT_EQ(play(), "(1 2 3 4)");
  EXPECT_EQ(run_->trace().aggregations.size(), 1U);
}

TEST_F(SelfMoaSeqStrategy, ManySamplesFitASmallContext) {
  filling_ = test::long_prose();  // about 100 tokens
  ask({.samples = 500, .wait_for_all = true}, 400);
  EXPECT_EQ(play(), filling_);
  EXPECT_EQ(widest_, 2U);
  EXPECT_EQ(run_->answer().reason, "500 samples of small, joined by that model");
}

TEST_F(SelfMoaSeqStrategy, TheSamplesOfAFailedStepAreNotLost) {
  failing_steps_ = 2;  // on both members
  ask({.samples = 6});
  EXPECT_EQ(play(), "((1 2 3 4) 5 6)");
}

TEST_F(SelfMoaSeqStrategy, SaysHowManySamplesADeadlineLeft) {
  ask({.samples = 100, .deadline = 40s});
  play();
  EXPECT_EQ(run_->answer().path, AnswerPath::Synthesis);
  EXPECT_TRUE(run_->answer().reason.ends_with(" of 100 samples of small, joined by that model"));
}

}  // namespace
}  // namespace murmur::moa
