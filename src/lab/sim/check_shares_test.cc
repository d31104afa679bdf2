#include "lab/sim/check_shares.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/client_id.h"
#include "lab/sim/checkers.h"
#include "lab/sim/experiment.h"
#include "lab/sim/floods.h"
#include "lab/sim/history_test_support.h"

namespace murmur::sim {
namespace {

node::PromptSubmitted prompt_from(std::uint64_t request, std::uint32_t party) {
  return test::prompt(request, {.client = client_id(party, 1)});
}

node::Effects refusal_of(std::uint64_t request) {
  return {{node::ReplyEnd{RequestId{request}, Failure{FailureKind::QueueFull, "full"}}}, {}};
}

TEST(CheckShares, ObjectsIfANewcomerIsRefusedButNotIfAFloodIs) {
  CheckShares checker(1, 1, queueing::limits_for({}, {}));
  test::History history(checker);
  history.step(prompt_from(1, 7));
  history.step(prompt_from(2, 7), refusal_of(2));
  EXPECT_FALSE(checker.violation());
  history.step(prompt_from(3, 8), refusal_of(3));
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->what, "node-1: a flood shut out request 3");
}

TEST(CheckShares, ObjectsIfMembersFillASmallQueue) {
  CheckShares checker(1, 1, {.jobs = 2});
  test::History(checker).step(prompt_from(1, 7), refusal_of(1));
  EXPECT_TRUE(checker.violation());
}

TEST(CheckShares, ObjectsIfAnAcceptedRunIsRefused) {
  CheckShares checker(1, 1, {});
  test::History history(checker);
  history.step(test::prompt(1));
  history.step(test::job_done(1), refusal_of(1));
  ASSERT_TRUE(checker.violation());
  EXPECT_EQ(checker.violation()->what, "node-1: accepted, and then refused request 1");
}

TEST(CheckShares, ObjectsIfAFloodIsServedFirst) {
  for (const ClientId polite : {client_id(7, 2), client_id(8, 1)}) {
    CheckShares checker(1, 1, {});
    test::History history(checker);
    for (std::uint64_t job = 1; job <= 4; ++job) {
      const ClientId client = job == 4 ? polite : client_id(7, 1);
      history.step(test::asked(job),
                   {{}, {node::JobQueued{JobId{job}, test::kPropose, {}, client}}});
    }
    for (std::uint64_t job = 1; job <= 3; ++job) {
      EXPECT_FALSE(checker.violation());
      history.step(test::job_done(job), {{}, {node::JobStarted{JobId{job}, test::kPropose, {}}}});
    }
    EXPECT_TRUE(checker.violation());
  }
}

TEST(Flood, PoliteUsersOfEveryNodeAreAnsweredSoonAlthoughTheirRunsMeetItAtEachPeer) {
  ExperimentOptions options;
  options.world.nodes = 3;
  options.world.queue_limits = queueing::limits_for({}, {});
  options.world.engines.front().service = Distribution::constant(1);
  options.plan = {.strategy = moa::Strategy::kSelect, .fan_out = 2, .wait_for_all = true};
  options.plan.client = polite_client();
  options.rates_per_s = {0.02};
  options.horizon = 300s;
  for (Duration at = 0s; at < options.horizon; at += 200ms) {
    options.floods.push_back({Instant(at), 0, client_id(2, 1)});
  }
  Experiment experiment(with_traces(options));
  Checkers checkers(experiment.world(), options.world);
  experiment.run();
  checkers.drain(drain_patience(options));
  ASSERT_FALSE(checkers.violation()) << checkers.violation()->what;
  std::size_t polite = 0;
  for (const Completion& done : experiment.world().completions()) {
    if (done.host == 0 && done.submitted_at.since_start() % 200ms == 0s) { continue; }
    ++polite;
    EXPECT_TRUE(done.answered);
    EXPECT_LT(done.ended_at - done.submitted_at, 15s);  // behind the flood it would be 64 s
  }
  EXPECT_GE(polite, 10U);
}

}  // namespace
}  // namespace murmur::sim
