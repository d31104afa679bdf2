#include "lab/sim/check_calls.h"

#include <gtest/gtest.h>

#include "lab/sim/history_test_support.h"
#include "lab/sim/world.h"

namespace murmur::sim {
namespace {

/// Node 1 (host 0) asks node 2 (host 1), as a history written by hand.
struct Two {
  Two() {
    node::AskPeer ask{CallId{5}, NodeId{2}, {}};
    ask.propose.run = RunId{9};
    checker.on_called(0, ask.call, 1, RequestId{7});
    at(0, node::DeadlineReached{}, {{ask}, {}});
  }
  void at(std::size_t host, const node::Input& input, const node::Effects& effects = {}) {
    checker.on_step({now, host, input, effects, core, now});
  }
  void peer_is_told() {
    node::ProposalAsked asked = test::asked(7);
    asked.propose.run = RunId{9};
    at(1, asked);
  }
  void cancel() { at(0, node::DeadlineReached{}, {{node::CancelCall{CallId{5}}}, {}}); }
  void peer_hears() { at(1, node::RequestAbandoned{RequestId{7}}); }
  void peer_answers() { at(1, test::job_done(1), {{test::answered(7)}, {}}); }

  void expect_kept() {
    EXPECT_TRUE(checker.settled());
    checker.judge_end(now);
    EXPECT_FALSE(checker.violation());
  }
  void expect_broken() {
    EXPECT_FALSE(checker.settled());
    checker.judge_end(now);
    ASSERT_TRUE(checker.violation());
    EXPECT_EQ(checker.violation()->what,
              "node-2: its asker hung up, and it was never told so: request 7");
  }
  static node::Setup setup() {
    node::Setup setup;
    setup.self = {NodeId{1}, "node-1"};
    return setup;
  }

  CheckCalls checker{2};
  node::NodeCore core{setup()};
  Instant now{3s};
};

TEST(CheckCalls, PassesAPeerThatLearnsThatItsAskerHungUp) {
  Two nodes;
  nodes.peer_is_told();
  nodes.cancel();
  EXPECT_FALSE(nodes.checker.settled());
  nodes.peer_hears();
  nodes.expect_kept();
}

TEST(CheckCalls, ObjectsToACancellationThatIsDropped) {
  Two nodes;
  nodes.peer_is_told();
  nodes.cancel();
  nodes.expect_broken();
}

TEST(CheckCalls, ObjectsEvenIfThePeerFinishedTheCancelledWork) {
  Two nodes;
  nodes.peer_is_told();
  nodes.cancel();
  nodes.peer_answers();
  nodes.expect_broken();
}

TEST(CheckCalls, ObjectsEvenIfTheCallWasCancelledInFlight) {
  Two nodes;
  nodes.cancel();
  nodes.checker.judge_end(nodes.now);
  EXPECT_FALSE(nodes.checker.violation());  // its stream may have broken
  nodes.peer_is_told();
  nodes.expect_broken();
}

TEST(CheckCalls, TellsTwoCallsOfOneLayerToOnePeerApart) {
  Two nodes;
  nodes.checker.on_called(0, CallId{6}, 1, RequestId{8});
  nodes.peer_is_told();
  node::ProposalAsked sibling = test::asked(8);
  sibling.propose.run = RunId{9};
  nodes.at(1, sibling);
  nodes.at(1, test::job_done(2), {{test::answered(8)}, {}});
  nodes.cancel();
  nodes.expect_broken();
}

TEST(CheckCalls, ObjectsToACrashThatPeersDoNotLearnOf) {
  Two nodes;
  nodes.peer_is_told();
  nodes.checker.on_crash(nodes.now, 0);
  nodes.expect_broken();
}

TEST(CheckCalls, PassesCallsThatEndedAndPeersThatCrashed) {
  Two ended;
  ended.peer_is_told();
  ended.peer_answers();
  ended.cancel();
  ended.expect_kept();
  Two crashed;
  crashed.peer_is_told();
  crashed.cancel();
  crashed.checker.on_crash(crashed.now, 1);
  crashed.expect_kept();
  Two broken;
  broken.peer_is_told();
  broken.at(0, node::PeerFailed{CallId{5}, "connection reset", {}});
  broken.expect_kept();
}

TEST(CheckCalls, PassesAWorldWhoseLayersEndBeforeTheirPeers) {
  WorldOptions options;
  options.engines.front().service = Distribution::exponential(1);
  options.network.latency_s = Distribution::constant(0.2);
  World world(options);
  CheckCalls checker(options.nodes);
  world.observe(checker);
  moa::Plan plan;
  plan.strategy = moa::Strategy::kMoa;
  plan.fan_out = 3;
  plan.layer_deadline = 1s;
  for (std::size_t i = 0; i < 40; ++i) { world.submit(Instant(i * 500ms), i % 4, plan); }
  while (checker.settled()) { ASSERT_TRUE(world.step()); }  // until some are on their way
  while (world.step()) {}
  EXPECT_TRUE(checker.settled());
}

/// Job 1 of request 1 runs.
struct Running {
  Running() {
    history.step(test::asked(1), {{node::StartJob{JobId{1}, nullptr}},
                                  {node::JobQueued{JobId{1}, test::kPropose},
                                   node::JobStarted{JobId{1}, test::kPropose, {}}}});
  }
  void hang_up() {
    history.step(node::RequestAbandoned{RequestId{1}}, {{node::CancelJob{JobId{1}}}, {}});
  }
  CheckCancelled checker{1};
  test::History history{checker};
};

const node::JobEnded kCancelled{JobId{1}, Failure{FailureKind::Cancelled, "cancelled"}};

TEST(CheckCancelled, PassesAJobThatStopsWhenItsAskerHangsUp) {
  Running node;
  node.hang_up();
  node.history.step(node::Generated{JobId{1}, {}});
  node.history.step(kCancelled, {{}, {node::JobFinished{JobId{1}, test::kPropose, false}}});
  node.history.wait(1min);
  node.history.step(node::DeadlineReached{});
  EXPECT_FALSE(node.checker.violation()) << node.checker.violation()->what;
}

TEST(CheckCancelled, PassesARealNodesHistory) {
  CheckCancelled checker(1);
  test::History history(checker);
  history.real_step(node::EngineReady{"model", 4096});
  for (std::uint64_t request = 1; request <= 3; ++request) {
    history.real_step(test::asked(request));
  }
  history.real_step(node::RequestAbandoned{RequestId{2}});  // waits
  history.real_step(node::RequestAbandoned{RequestId{1}});  // runs
  history.real_step(kCancelled);
  history.real_step(test::job_done(3));
  EXPECT_FALSE(checker.violation()) << checker.violation()->what;
}

TEST(CheckCancelled, ObjectsToAJobThatGoesOnWithoutItsAsker) {
  Running node;
  node.history.step(node::RequestAbandoned{RequestId{1}});
  ASSERT_TRUE(node.checker.violation());
  EXPECT_EQ(node.checker.violation()->what, "node-1: its asker hung up, and it goes on: job 1");
}

TEST(CheckCancelled, ObjectsToAnyEffectOfACancelledJob) {
  for (const node::Input& late :
       {node::Input{node::Generated{JobId{1}, {}}}, node::Input{kCancelled}}) {
    Running node;
    node.hang_up();
    node.history.step(late, {{node::ReplyPiece{RequestId{1}, {}}}, {}});
    ASSERT_TRUE(node.checker.violation());
    EXPECT_EQ(node.checker.violation()->what, "node-1: somebody hears of cancelled job 1");
  }
}

TEST(CheckCancelled, ObjectsToACancelledJobThatDoesNotEnd) {
  Running node;
  node.hang_up();
  node.history.wait(2s);
  node.history.step(node::DeadlineReached{});
  ASSERT_TRUE(node.checker.violation());
  EXPECT_EQ(node.checker.violation()->what, "node-1: cancelled, and has not ended: job 1");
}

TEST(CheckCancelled, ObjectsToAWithdrawnJobThatStarts) {
  CheckCancelled checker(1);
  test::History history(checker);
  history.step(test::asked(1), {{}, {node::JobQueued{JobId{1}, test::kPropose}}});
  history.step(node::RequestAbandoned{RequestId{1}},
               {{}, {node::JobFinished{JobId{1}, test::kPropose, false}}});
  EXPECT_FALSE(checker.violation());
  history.step(node::DeadlineReached{}, {{}, {node::JobStarted{JobId{1}, test::kPropose, {}}}});
  ASSERT_TRUE(checker.violation());
}

TEST(CheckCancelled, ObjectsToCancellingAJobThatDoesNotRun) {
  Running node;
  node.hang_up();
  node.history.step(node::DeadlineReached{}, {{node::CancelJob{JobId{1}}}, {}});
  ASSERT_TRUE(node.checker.violation());
}

}  // namespace
}  // namespace murmur::sim
