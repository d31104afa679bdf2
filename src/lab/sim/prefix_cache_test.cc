#include "lab/sim/prefix_cache.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "lab/sim/host_engine.h"
#include "lab/sim/names.h"

namespace murmur::sim {
namespace {

prompt::ConversationPtr a_question_of_100_tokens() {
  return std::make_shared<const prompt::Conversation>(
      1, prompt::Message{prompt::Role::User, text_of(100)});
}

/// An engine that reads 100 tokens in a second, and writes its 10 tokens in another.
class ReadingAhead : public testing::Test {
 protected:
  [[nodiscard]] prompt::Prompt with(prompt::Proposals proposals) const {
    return {question_, std::make_shared<const prompt::Proposals>(std::move(proposals))};
  }
  void start(queueing::JobClass job_class, const prompt::Prompt& prompt) {
    job_ = JobId{job_.value + 1};
    engine_.start(now_, job_, job_class, tokens_of(prompt), &prompt);
  }
  double seconds_for(queueing::JobClass job_class, const prompt::Prompt& prompt) {
    start(job_class, prompt);
    const HostEngine::Due due = *engine_.next_due();
    EXPECT_EQ(engine_.end_next(due.at, due.epoch)->prompt_tokens, tokens_of(prompt));
    return to_seconds(due.at - std::exchange(now_, due.at));
  }
  double read(const prompt::Prompt& it) { return seconds_for(queueing::JobClass::Read, it); }
  double join(const prompt::Prompt& it) { return seconds_for(queueing::JobClass::Aggregate, it); }

  prompt::ConversationPtr question_ = a_question_of_100_tokens();
  EngineModel model_{.service = Distribution::constant(10),
                     .tokens = TokenProfile{{100}, {10}},
                     .reads_ahead = true};
  HostEngine engine_{model_, Rng(1)};
  JobId job_;
  Instant now_;
};

TEST_F(ReadingAhead, EachProposalIsReadOnce) {
  EXPECT_NEAR(read(with({"200"})), 3, 1e-6);
  EXPECT_NEAR(read(with({"200", "300"})), 3, 1e-6);
  EXPECT_NEAR(join(with({"200", "300", "400"})), 4 + 1, 1e-6);
}

TEST_F(ReadingAhead, ProposalsInAnotherOrderAreReadAgain) {
  read(with({"200", "300"}));
  EXPECT_NEAR(join(with({"300", "200"})), 5 + 1, 1e-6);
}

TEST_F(ReadingAhead, AnotherQuestionOfTheSameLengthGainsNothing) {
  read(with({"200"}));
  question_ = a_question_of_100_tokens();
  EXPECT_NEAR(join(with({"200"})), 3 + 1, 1e-6);
}

TEST_F(ReadingAhead, ACancelledJobLeavesWhatItHasRead) {
  start(queueing::JobClass::Read, with({"300"}));
  now_ = now_ + 3s;
  ASSERT_TRUE(engine_.cancel(now_, job_));
  EXPECT_NEAR(join(with({"300"})), 1 + 1, 1e-6);
}

TEST_F(ReadingAhead, ACrashLosesWhatWasRead) {
  read(with({"200"}));
  engine_.lose_all();
  EXPECT_NEAR(join(with({"200"})), 3 + 1, 1e-6);
}

}  // namespace
}  // namespace murmur::sim
