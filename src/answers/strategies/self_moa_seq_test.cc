#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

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
