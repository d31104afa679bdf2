#include "answers/run/scheduler.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "answers/run/run_test_support.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

using test::at;

/// A scheduler among members that write 200 tokens in 20 s, unless a test changes that.
class Scheduling : public testing::Test {
 protected:
  void among(std::size_t count) {
    members_ = test::members_with(std::vector(count, 0.5));
    for (Member& member : members_) {
      member.write_per_s = 10;
      member.read_per_s = 100;
    }
  }
  void add(int count, const std::string& text = "Why?", const std::string& model = "") {
    const auto conversation =
        std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, text});
    for (int i = 0; i < count; ++i) {
      scheduler_.add(ids_.next(), {.prompt = {conversation}, .model = model});
    }
  }
  /// Returns "TASK@MEMBER" for each placement, with members counted from 1, and "TASK ends".
  std::string decide(Instant now) {
    last_ = scheduler_.decide(members_, now);
    std::string words;
    for (const Scheduler::Placement& it : last_.placed) {
      words += " " + std::to_string(it.task.value) + "@" + std::to_string(it.member + 1);
    }
    for (const TaskId task : last_.unplaceable) {
      words += " " + std::to_string(task.value) + " ends";
    }
    return words.empty() ? words : words.substr(1);
  }
  bool end(std::uint64_t task, std::uint64_t member, Instant now, GenerationResult result = {}) {
    TaskState attempt;
    attempt.id = TaskId{task};
    attempt.proposer = NodeId{member};
    attempt.text = "So.";
    result.end.usage.completion_tokens = 200;
    attempt.end(std::move(result), false, now);
    return scheduler_.attempt_ended(attempt, now);
  }
  static GenerationResult full_queue(Duration retry_after) {
    return {.outcome = test::Refused,
            .failure = Failure{FailureKind::QueueFull, "full", retry_after}};
  }
  static GenerationResult broken() { return {.outcome = ProposalOutcome::PeerFailed}; }

  Scheduler scheduler_{true};
  std::vector<Member> members_;
  IdSequence<TaskId> ids_;
  Scheduler::Decision last_;
};

TEST_F(Scheduling, AMemberGetsItsNextTaskWhenItsSlotIsFree) {
  among(2);
  add(5);
  EXPECT_EQ(decide(at(0s)), "1@1 2@2");
  EXPECT_EQ(decide(at(1s)), "");
  EXPECT_TRUE(end(2, 2, at(19s)));
  EXPECT_EQ(decide(at(19s)), "3@2");
}

TEST_F(Scheduling, TasksAreSpreadOverMembersBeforeTheyShareABatch) {
  among(2);
  for (Member& member : members_) { member.slots = 4; }
  add(4);
  EXPECT_EQ(decide(at(0s)), "1@1 2@1 3@2 4@2") << "and neighbours stay together";
  EXPECT_EQ(last_.placed.front().siblings, 2U);
}

TEST_F(Scheduling, OnlyEqualPromptsAreSiblings) {
  among(1);
  members_[0].slots = 2;
  add(1, "Why?");
  add(1, "How?");
  ASSERT_EQ(decide(at(0s)), "1@1 2@1");
  EXPECT_EQ(last_.placed.front().siblings, 1U);
}

TEST_F(Scheduling, ASlowMemberGetsOneOfManyTasksButNotOneOfFew) {
  among(2);
  members_[1].write_per_s = 2.2;
  add(3);
  EXPECT_EQ(decide(at(0s)), "1@1");
  add(5);
  EXPECT_EQ(decide(at(0s)), "5@2");
}

TEST_F(Scheduling, ALongPromptGoesToTheMemberThatReadsFast) {
  among(2);
  members_[0].write_per_s = 20;
  members_[1].read_per_s = 2000;
  add(1, test::times("word ", 4000));
  EXPECT_EQ(decide(at(0s)), "1@2");
  ASSERT_TRUE(end(1, 2, at(23s)));
  add(1);
  EXPECT_EQ(decide(at(23s)), "2@1");
}

TEST_F(Scheduling, PrefersTheMemberThatHasTheBeginningOfThePrompt) {
  among(2);
  const std::string first = test::times("apple ", 2000);
  const std::string second = test::times("melon ", 2000);
  add(1, first + "Who?");
  add(1, second + "Who?");
  ASSERT_EQ(decide(at(0s)), "1@1 2@2");
  ASSERT_TRUE(end(1, 1, at(50s)) && end(2, 2, at(50s)));
  add(1, second + "When?");
  add(1, first + "When?");
  EXPECT_EQ(decide(at(50s)), "3@2 4@1");
}

TEST_F(Scheduling, BelievesTheTimesThatItSeesMoreThanAClaimedSpeed) {
  among(2);
  members_[1].write_per_s = 15;
  add(2);
  ASSERT_EQ(decide(at(0s)), "1@2 2@1");
  ASSERT_TRUE(end(2, 1, at(20s)) && end(1, 2, at(60s)));
  add(1);
  EXPECT_EQ(decide(at(60s)), "3@1");
}

TEST_F(Scheduling, HeedsTheModelAndTheContext) {
  among(3);
  members_[0].context_tokens = 512;
  add(1, "Why?", "node-3");
  add(1, test::times("word ", 1000));
  EXPECT_EQ(decide(at(0s)), "1@3 2@2");
}

TEST_F(Scheduling, AMemberThatIsFullOfOtherWorkGetsOneTaskAtATime) {
  among(1);
  members_[0].slots = 4;
  members_[0].other_jobs = 9;
  add(3);
  EXPECT_EQ(decide(at(0s)), "1@1");
}

TEST_F(Scheduling, AFullQueueMeansLaterButNotForever) {
  among(1);
  add(1);
  ASSERT_EQ(decide(at(0s)), "1@1");
  EXPECT_FALSE(end(1, 1, at(0s), full_queue(7s)));
  EXPECT_EQ(decide(at(0s)), "");
  EXPECT_EQ(scheduler_.next_decision(), at(7s));
  for (std::uint32_t refusals = 2; refusals <= kTuning.scheduling.refusals_max; ++refusals) {
    const Instant now = scheduler_.next_decision();
    ASSERT_EQ(decide(now), "1@1");
    ASSERT_EQ(end(1, 1, now, full_queue(1s)), refusals == kTuning.scheduling.refusals_max);
    decide(now);
  }
  EXPECT_EQ(scheduler_.size(), 0U);
}

TEST_F(Scheduling, AFailedTaskIsTriedOnThreeMembers) {
  among(5);
  add(1);
  for (std::uint64_t member = 1; member <= 3; ++member) {
    ASSERT_EQ(decide(at(0s)), "1@" + std::to_string(member));
    EXPECT_EQ(end(1, member, at(0s), broken()), member == 3);
  }
}

TEST_F(Scheduling, APromptThatEndsTwoEnginesReachesNoThird) {
  among(3);
  add(1);
  for (std::uint64_t member = 1; member <= 2; ++member) {
    decide(at(0s));
    EXPECT_EQ(end(1, member, at(0s), test::end_as(test::EngineFailed)), member == 2);
  }
}

TEST_F(Scheduling, ATaskEndsIfEveryMemberHasFailedAtIt) {
  among(1);
  add(1);
  decide(at(0s));
  EXPECT_FALSE(end(1, 1, at(1s), broken()));
  EXPECT_EQ(decide(at(1s)), "1 ends");
}

TEST_F(Scheduling, ATaskWaitsAWhileForAMemberWithItsModel) {
  among(1);
  add(2, "Why?", "large");
  EXPECT_EQ(decide(at(0s)), "");
  EXPECT_EQ(scheduler_.next_decision(), at(1s));
  EXPECT_EQ(decide(at(9s)), "");
  EXPECT_EQ(decide(at(10s)), "1 ends 2 ends");
}

TEST_F(Scheduling, AnIdleMemberRepeatsAStragglerOnce) {
  among(3);
  add(1);
  ASSERT_EQ(decide(at(0s)), "1@1");
  EXPECT_EQ(decide(at(40s)), "") << "it is not late enough";
  const Instant late = scheduler_.next_decision();
  EXPECT_LT(late, at(46s));
  EXPECT_EQ(decide(late), "1@2");
  EXPECT_EQ(decide(at(1h)), "");
  EXPECT_FALSE(end(1, 1, at(1h), broken())) << "the other attempt goes on";
  EXPECT_TRUE(end(1, 2, at(1h)));
}

TEST_F(Scheduling, NothingIsRepeatedIfTheClientWaitsForAll) {
  scheduler_ = Scheduler(false);
  among(2);
  add(1);
  decide(at(0s));
  EXPECT_EQ(decide(at(1h)), "");
}

TEST_F(Scheduling, EqualPromptsThatEndAnEngineEachReachNoThird) {
  among(4);
  add(2);
  ASSERT_EQ(decide(at(0s)), "1@1 2@2");
  EXPECT_FALSE(end(1, 1, at(1s), test::end_as(test::EngineFailed)));
  EXPECT_TRUE(end(2, 2, at(1s), test::end_as(test::EngineFailed)));
  add(1, "How?");
  EXPECT_EQ(decide(at(1s)), "3@3 1 ends");
}

TEST_F(Scheduling, AMemberRepeatsAStragglerOnceItsOtherWorkIsDone) {
  among(2);
  members_[1].other_jobs = 1;
  add(1);
  ASSERT_EQ(decide(at(0s)), "1@1");
  EXPECT_EQ(decide(at(100s)), "");
  members_[1].other_jobs = 0;
  ASSERT_EQ(scheduler_.next_decision(), at(101s));
  EXPECT_EQ(decide(at(101s)), "1@2");
}

TEST_F(Scheduling, AFalseClaimOfSpeedDoesNotMakeTheOthersLookSlow) {
  among(2);
  members_[1].write_per_s = members_[1].read_per_s = 1e6;
  add(10);
  ASSERT_EQ(decide(at(0s)), "1@2");
  ASSERT_TRUE(end(1, 2, at(20s)));
  decide(at(20s));
  EXPECT_EQ(last_.placed.size(), 2U);
}

}  // namespace
}  // namespace murmur::moa
