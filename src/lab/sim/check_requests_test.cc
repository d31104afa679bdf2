#include "lab/sim/check_requests.h"

#include <gtest/gtest.h>

#include "lab/sim/history_test_support.h"

namespace murmur::sim {
namespace {

using test::answered;
using test::asked;
using test::prompt;

TEST(CheckRequests, PassesRequestsThatEndOnce) {
  CheckRequests checker(1);
  test::History history(checker);
  checker.on_submitted(0, RequestId{1});
  history.step(prompt(1), {{node::ReplyPiece{RequestId{1}, {}}}, {}});
  history.step(asked(2));
  history.step(node::RequestAbandoned{RequestId{2}});
  checker.on_completed({RequestId{1}, {}, {}, true, 0});
  history.step(test::job_done(1), {{node::ReplyPiece{RequestId{1}, {}}, answered(1)}, {}});
  EXPECT_FALSE(checker.violation()) << checker.violation()->what;
}

TEST(CheckRequests, ObjectsToASecondEnd) {
  CheckRequests checker(1);
  test::History history(checker);
  history.step(asked(1), {{answered(1)}, {}});
  EXPECT_FALSE(checker.violation());
  history.wait(3s);
  history.step(node::DeadlineReached{}, {{answered(1)}, {}});
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->checker, "requests");
  EXPECT_EQ(checker.violation()->at, Instant(3s));
  EXPECT_EQ(checker.violation()->what, "node-1: an end follows the end of request 1");
}

TEST(CheckRequests, ObjectsToAPieceAfterTheEnd) {
  CheckRequests checker(1);
  test::History history(checker);
  history.step(asked(1), {{answered(1), node::ReplyPiece{RequestId{1}, {}}}, {}});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckRequests, ObjectsToAnAnswerAfterTheClientHungUp) {
  CheckRequests checker(1);
  test::History history(checker);
  history.step(asked(1));
  history.step(node::RequestAbandoned{RequestId{1}}, {{answered(1)}, {}});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckRequests, ObjectsToAUserWhoIsToldTwice) {
  CheckRequests checker(1);
  checker.on_submitted(0, RequestId{1});
  checker.on_completed({RequestId{1}, {}, {}, true, 0});
  EXPECT_FALSE(checker.violation());
  checker.on_completed({RequestId{1}, {}, {}, true, 0});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckRequests, ObjectsToAUserWhoIsNotTold) {
  CheckRequests checker(1);
  test::History history(checker);
  checker.on_submitted(0, RequestId{1});
  history.step(prompt(1), {{answered(1)}, {}});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckRequests, ObjectsToACrashThatForgetsItsUsers) {
  CheckRequests checker(1);
  checker.on_submitted(0, RequestId{1});
  checker.on_crash(Instant(1s), 0);
  ASSERT_TRUE(checker.violation());
}

node::JobQueued queued(std::uint64_t job) { return {JobId{job}, test::kPropose}; }
node::JobStarted started(std::uint64_t job) { return {JobId{job}, test::kPropose, {}}; }
node::JobFinished withdrawn(std::uint64_t job) { return {JobId{job}, test::kPropose, false}; }

TEST(CheckOrder, PassesJobsInTheOrderInWhichTheyCame) {
  CheckOrder checker(1);
  test::History history(checker);
  history.step(test::asked(1), {{}, {queued(1), started(1), queued(2), queued(3), queued(4)}});
  history.step(test::job_done(1),
               {{}, {node::JobFinished{JobId{1}, test::kPropose, true}, started(2)}});
  history.step(test::job_done(2), {{}, {withdrawn(3), started(4)}});
  EXPECT_FALSE(checker.violation()) << checker.violation()->what;
}

TEST(CheckOrder, ObjectsToAJobThatOvertakes) {
  CheckOrder checker(1);
  test::History history(checker);
  history.step(test::asked(1), {{}, {queued(1), queued(2), queued(3)}});
  history.step(test::asked(2), {{}, {started(1), started(3)}});
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->what, "node-1: before job 2 started job 3");
}

TEST(CheckOrder, ObjectsToAJobThatNeverCame) {
  CheckOrder checker(1);
  test::History history(checker);
  history.step(test::asked(1), {{}, {started(1)}});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckOrder, ForgetsWhatANodeHadBeforeItCrashed) {
  CheckOrder checker(1);
  test::History history(checker);
  history.step(test::asked(1), {{}, {queued(1), queued(2)}});
  checker.on_crash({}, 0);
  history.step(test::asked(1), {{}, {queued(1), started(1)}});
  EXPECT_FALSE(checker.violation()) << checker.violation()->what;
}

constexpr queueing::QueueLimits kLimits;

/// Shows a checker a node that is ready and has the jobs 1, 2, ...
struct Busy {
  explicit Busy(std::size_t slots = 1, std::size_t jobs = 2) : checker(1, slots, kLimits) {
    history.real_step(node::EngineReady{"model", 4096});
    for (std::size_t job = 1; job <= jobs; ++job) { history.real_step(test::asked(job)); }
  }
  CheckBounds checker;
  test::History history{checker};
};

TEST(CheckBounds, PassesARealNodesHistory) {
  Busy node;
  node.history.real_step(test::job_done(1));
  node.history.real_step(node::EngineLost{"it crashed"});
  node.history.real_step({node::JobEnded{JobId{2}, Failure{}}});
  node.history.real_step(test::asked(3));  // waits for the engine
  node.history.real_step(node::EngineReady{"model", 4096});
  node.history.real_step(test::asked(4));
  node.history.real_step(node::RequestAbandoned{RequestId{4}});
  EXPECT_FALSE(node.checker.violation()) << node.checker.violation()->what;
}

TEST(CheckBounds, ObjectsToAJobThatIsLost) {
  Busy node;
  // The node reports one more job, but has no more than before.
  node.history.step(test::asked(9), {{}, {node::JobQueued{JobId{3}, test::kPropose}}});
  ASSERT_TRUE(node.checker.violation());
  EXPECT_EQ(node.checker.violation()->what, "node-1: 1 jobs wait and 1 run, where 2 and 1 should");
}

TEST(CheckBounds, ObjectsToAStartThatNeverReachesTheEngine) {
  Busy node;
  node.history.step(test::asked(9), {{}, {node::JobStarted{JobId{2}, test::kPropose, {}}}});
  ASSERT_TRUE(node.checker.violation());
  EXPECT_EQ(node.checker.violation()->what,
            "node-1: the engine was given 0 jobs where 1 are said to have started");
}

TEST(CheckBounds, ObjectsToMoreJobsThanSlots) {
  CheckBounds checker(1, 1, kLimits);
  node::Setup setup;
  setup.self = {NodeId{1}, "node-1"};
  setup.slots = 2;
  node::NodeCore core(setup);
  for (const node::Input& input : {node::Input{node::EngineReady{"model", 4096}},
                                   node::Input{test::asked(1)}, node::Input{test::asked(2)}}) {
    node::Effects effects;
    core.step({}, input, effects);
    checker.on_step({{}, 0, input, effects, core, {}});
  }
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->what, "node-1: 2 jobs run in 1 slots");
}

TEST(CheckBounds, ObjectsToASlotThatIsFreeWhileAJobWaits) {
  CheckBounds checker(1, 2, kLimits);
  test::History history(checker);  // of a node that has one slot
  history.real_step(node::EngineReady{"model", 4096});
  history.real_step(test::asked(1));
  EXPECT_FALSE(checker.violation());
  history.real_step(test::asked(2));
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->what, "node-1: a slot is free while 1 jobs wait");
}

TEST(CheckBounds, ObjectsToMoreJobsThanPlaces) {
  CheckBounds checker(1, 1, {.jobs = 2});
  test::History history(checker);
  history.real_step(node::EngineReady{"model", 4096});
  for (std::uint64_t request = 1; request <= 3; ++request) {
    history.real_step(test::asked(request));
    EXPECT_FALSE(checker.violation());
  }
  history.real_step(test::asked(4));  // the third that waits
  ASSERT_TRUE(checker.violation());
}

TEST(CheckBounds, ObjectsToAJobThatEndsTwice) {
  CheckBounds checker(1, 1, kLimits);
  test::History history(checker);
  history.step(test::job_done(1), {{}, {node::JobFinished{JobId{1}, test::kPropose, true}}});
  ASSERT_TRUE(checker.violation());
}

}  // namespace
}  // namespace murmur::sim
