#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "answers/run/run_test_support.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

using test::at;

/// The plan `moa` among three members, at a node that can read ahead.
class ReadingAhead : public testing::Test {
 protected:
  void ask(Plan plan = {}, prompt::Sampling sampling = {}) {
    plan.strategy = Strategy::kMoa;
    run_.emplace(plan, std::move(sampling));
    run_->cluster.all = test::members_with({0.5, 0.5, 0.5});
    run_->cluster.model.can_read_ahead = true;
    run_->act(at(0s));
    layer_ = run_->seats;
  }
  /// Returns what the run does next, and with which proposals.
  std::string next() {
    std::string did = run_->act(at(1s));
    if (did == "wait") { return did; }
    for (const std::string& text : *run_->task().prompt.proposals) {
      did += " " + text.substr(0, 5);
    }
    return did;
  }

  std::optional<test::TestRun> run_;
  std::vector<AttemptId> layer_;
};

TEST_F(ReadingAhead, TheSynthesisHasTheProposalsInTheOrderInWhichTheyWereRead) {
  ask();
  EXPECT_TRUE(run_->task(1).live);
  run_->say(layer_[0], "own");
  ASSERT_EQ(next(), "read own");
  run_->say(layer_[2], "third");
  EXPECT_EQ(next(), "wait") << "one reading at a time";
  run_->end(0);
  ASSERT_EQ(next(), "read own third");
  run_->say(layer_[1], "last");
  EXPECT_EQ(next(), "wait") << "beside the reading, it would begin in another slot";
  run_->end(0);
  EXPECT_EQ(next(), "generate synthesis own third last");
  EXPECT_EQ(run_->trace().aggregations.size(), 1U);
}

TEST_F(ReadingAhead, FollowsOneUnfinishedProposalUntilAnotherIsFinished) {
  ask();
  run_->say(layer_[0], "own");
  next();
  run_->end(0);
  run_->send(layer_[2], {.text = "third" + test::long_prose().substr(0, 60)});
  ASSERT_EQ(next(), "read own third");
  run_->end(0);
  run_->send(layer_[1], {.text = "other" + test::long_prose()});
  run_->send(layer_[2], {.text = "a few bytes"});
  EXPECT_EQ(next(), "wait");
  run_->end(layer_[1]);
  EXPECT_EQ(next(), "read own other third");
}

TEST_F(ReadingAhead, TakesSmallStepsWhileAnotherProposalMayFinishFirst) {
  const auto bytes_read = [&] { return run_->task().prompt.proposals->back().size(); };
  const std::size_t step = 2 * kTuning.joining.read_step_bytes;
  ask();
  run_->say(layer_[0], "own");
  run_->send(layer_[2], {.text = "third" + test::long_prose()});
  for (const std::size_t bytes : {step, 2 * step}) {
    ASSERT_EQ(next(), "read own third");
    EXPECT_EQ(bytes_read(), bytes);
    run_->end(0);
  }
  run_->say(layer_[1], "other");
  ASSERT_EQ(next(), "read own other third");
  EXPECT_GE(bytes_read(), 300U);
}

TEST_F(ReadingAhead, AProposalThatIsAboutToReachTheTokenLimitKeepsItsPlace) {
  ask();
  run_->say(layer_[0], "own");
  run_->send(layer_[2], {.text = "third" + test::long_prose()});
  ASSERT_EQ(next(), "read own third");
  run_->end(0);
  run_->send(layer_[1], {.text = "other" + test::long_prose()});
  run_->end(layer_[1], {.end = {.finish = prompt::FinishReason::Length}});
  ASSERT_EQ(next(), "read own third");
  run_->end(0);
  run_->end(layer_[2]);
  EXPECT_EQ(next(), "generate synthesis own third other");
}

TEST_F(ReadingAhead, WithASeedTheOrderDoesNotDependOnWhoIsQuicker) {
  ask({}, {.seed = 1});
  run_->say(layer_[2], "third");
  run_->say(layer_[0], "own");
  ASSERT_EQ(next(), "read own");
  run_->end(0);
  run_->say(layer_[1], "last");
  EXPECT_EQ(next(), "generate synthesis own last third");
}

TEST_F(ReadingAhead, LeavesOutAProposalThatBrokeOffAfterItWasRead) {
  ask();
  run_->say(layer_[0], "own");
  run_->send(layer_[1], {.text = "other" + test::long_prose()});
  ASSERT_EQ(next(), "read own other");
  run_->end(0);
  run_->end(layer_[1], {.outcome = ProposalOutcome::PeerFailed});
  run_->say(layer_[2], "third");
  EXPECT_EQ(next(), "generate synthesis own third");
}

TEST_F(ReadingAhead, StopsIfTheProposalsDoNotFit) {
  ask();
  run_->say(layer_[0], "own");
  next();
  run_->end(0, {.end = {.prompt_cut = true}});
  run_->say(layer_[1], "other");
  EXPECT_EQ(next(), "wait");
}

TEST_F(ReadingAhead, HappensOnlyWhereItIsWantedAndOfUse) {
  for (const Plan& plan : {Plan{.read_ahead = false}, Plan{.layers = 2}, Plan{.formed = true}}) {
    ask(plan);
    run_->say(layer_[0], "own");
    EXPECT_EQ(next(), "wait");
  }
  ask();
  run_->cluster.model.can_read_ahead = false;  // other work has come
  run_->say(layer_[0], "own");
  EXPECT_EQ(next(), "wait");
}

}  // namespace
}  // namespace murmur::moa
