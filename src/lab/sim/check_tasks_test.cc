#include "lab/sim/check_tasks.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "lab/sim/checkers.h"
#include "lab/sim/history_test_support.h"

namespace murmur::sim {
namespace {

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
