#include "lab/sim/check_batches.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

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

node::Notice task_begins(std::uint32_t task, std::uint64_t run = 7) {
  return node::TaskBegun{RunId{run}, moa::TaskId{task}};
}
node::Notice task_ends(std::uint32_t task, std::uint64_t run = 7) {
  return node::TaskEnded{RunId{run}, moa::TaskId{task}, moa::ProposalOutcome::Done};
}
node::Notice run_ends(std::uint64_t run = 7) { return node::RunEnded{RunId{run}, {}, true}; }

/// Returns the checker's objection to a life with these notices, each in a step of its own.
std::string objection_to(const std::vector<node::Notice>& notices) {
  CheckTasks checker(1);
  test::History history(checker);
  for (const node::Notice& notice : notices) {
    history.step(node::DeadlineReached{}, {{}, {notice}});
  }
  checker.judge_end(history.now());
  return checker.violation() ? checker.violation()->what : "none";
}

TEST(CheckTasks, PassesRunsWhoseTasksEndOnceInAnyOrder) {
  EXPECT_EQ(objection_to({task_begins(1), task_begins(2), task_begins(1, 8), task_ends(2),
                          task_ends(1, 8), run_ends(8), task_ends(1), run_ends()}),
            "none");
}

TEST(CheckTasks, ObjectsToATaskThatEndsTwice) {
  EXPECT_EQ(objection_to({task_begins(1), task_ends(1), task_ends(1), run_ends()}),
            "node-1: ended twice: task 1");
}

TEST(CheckTasks, ObjectsToATaskThatNeverEnds) {
  EXPECT_EQ(objection_to({task_begins(1), task_begins(2), task_ends(1), run_ends()}),
            "node-1: its run ended without task 2");
}

TEST(CheckTasks, ObjectsToATaskThatEndsWithoutABeginningOrAfterItsRun) {
  const std::string objection = "node-1: was not open, and yet ended: task 1";
  EXPECT_EQ(objection_to({task_begins(1, 8), task_ends(1)}), objection);
  EXPECT_EQ(objection_to({task_begins(1), task_ends(1), run_ends(), task_ends(1)}), objection);
}

TEST(CheckTasks, ObjectsToATaskThatBeginsTwiceOrAfterItsRun) {
  EXPECT_EQ(objection_to({task_begins(1), task_begins(1)}), "node-1: began twice: task 1");
  EXPECT_EQ(objection_to({task_begins(1), task_ends(1), task_begins(1)}),
            "node-1: began twice: task 1");
  EXPECT_EQ(objection_to({run_ends(), task_begins(1), task_ends(1)}),
            "node-1: a task began after the end of run 7");
}

TEST(CheckTasks, ForgetsTheTasksOfANodeThatCrashes) {
  CheckTasks checker(1);
  test::History history(checker);
  history.step(node::DeadlineReached{}, {{}, {task_begins(1)}});
  checker.on_crash(history.now(), 0);
  checker.judge_end(history.now());
  EXPECT_FALSE(checker.violation());
}

/// Passes a world's steps on to a checker, but without the ends of tasks.
class WithoutTaskEnds final : public Observer {
 public:
  explicit WithoutTaskEnds(Checker& checker) : checker_(checker) {}

  void on_step(const Step& step) override {
    node::Effects rest = step.effects;
    std::erase_if(rest.notices, [](const node::Notice& notice) {
      return std::holds_alternative<node::TaskEnded>(notice);
    });
    checker_.on_step({step.at, step.host, step.input, rest, step.core, step.local});
  }

 private:
  Checker& checker_;
};

TEST(CheckTasks, SeesTheTasksOfACheckedExperiment) {
  ExperimentOptions options;
  options.horizon = 100s;
  Experiment experiment(with_traces(options));
  CheckTasks told_all(options.world.nodes);
  CheckTasks told_no_ends(options.world.nodes);
  WithoutTaskEnds filter(told_no_ends);
  experiment.world().observe(told_all);
  experiment.world().observe(filter);
  experiment.run();
  EXPECT_FALSE(told_all.violation());
  EXPECT_TRUE(told_no_ends.violation());
}

}  // namespace
}  // namespace murmur::sim
