// The ledger of a run, with a strategy that has many different tasks.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using test::at;
using test::TestRun;

/// Asks for the numbers up to Plan::samples, one task each, and answers with how many came back.
class Counting final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (event.kind == Event::Kind::Ended) {
      ++ended_;
      came_ += is_usable(*event.task) ? 1 : 0;
      if (ended_ == run.plan.samples) { return orders.end(Answer{.text = std::to_string(came_)}); }
    }
    for (std::size_t room = run.room; room > 0 && started_ < run.plan.samples; --room) {
      const prompt::Message message{prompt::Role::User, std::to_string(++started_)};
      orders.start({.prompt = {std::make_shared<const prompt::Conversation>(1, message)}});
    }
  }

 private:
  std::uint32_t started_ = 0;
  std::uint32_t ended_ = 0;
  std::uint32_t came_ = 0;
};

TestRun counting(std::uint32_t tasks, std::size_t members, Plan plan = {}) {
  plan.strategy = {"counting", "", make_machine<Counting>};
  plan.samples = tasks;
  TestRun run(plan);
  run.cluster.all = test::members_with(std::vector(members, 0.5));
  return run;
}

TEST(RunOfTasks, ListsItsFirstGenerationsAndCountsTheRest) {
  TestRun run = counting(1000, 2);
  for (int second = 0; second < 2000 && run.act(at(second * 1s)) == "ask"; ++second) {
    while (!run.running.empty()) {
      run.send(run.running.front(), {.text = "So."});
      run.end(run.running.front(), {.end = {.usage = {.completion_tokens = 2}}});
    }
  }
  EXPECT_EQ(run.answer().text, "1000");
  const RunTrace trace = run.trace();
  EXPECT_EQ(trace.layers.at(0).proposals.size(), RunRecord::kListedMin);
  EXPECT_EQ(trace.omitted, 1000 - RunRecord::kListedMin);
  EXPECT_EQ(trace.omitted_usage.completion_tokens, 2 * trace.omitted);
  EXPECT_EQ(run.states.rbegin()->second.use_count(), 1) << "only the test holds the last one";
}

TEST(RunOfTasks, TheStrategyHearsOfATaskOnceHoweverOftenItWasTried) {
  TestRun run = counting(1, 2);
  ASSERT_EQ(run.who_is_asked(), "node-1");
  run.write(0, "Half of");
  run.end(0, test::end_as(test::EngineFailed));
  ASSERT_EQ(run.who_is_asked(), "node-2");
  run.say(0, "One.");
  EXPECT_EQ(run.act(at(1s)), "synthesis: 1");
  EXPECT_EQ(run.trace().layers.at(0).proposals.size(), 2U);
}

TEST(RunOfTasks, TheLoserOfARepeatedTaskIsStopped) {
  TestRun run = counting(1, 2);
  ASSERT_EQ(run.who_is_asked(), "node-1");
  ASSERT_EQ(run.who_is_asked(run.deadline()), "node-2");
  run.say(0, "One.");
  EXPECT_TRUE(run.running.empty());
  EXPECT_EQ(run.act(at(1h)), "synthesis: 1");
  EXPECT_EQ(run.trace().layers.at(0).proposals.at(0).outcome, test::Late);
}

TEST(RunOfTasks, ASilentPeerLosesItsTask) {
  TestRun run = counting(2, 2, {.layer_deadline = 30s, .wait_for_all = true});
  ASSERT_EQ(run.who_is_asked(), "node-1 node-2");
  run.write(1, "Two", at(10s));
  run.say(0, "One.");
  EXPECT_EQ(run.deadline(), at(160s));
  EXPECT_EQ(run.who_is_asked(at(160s)), "node-1");
  EXPECT_EQ(run.running.size(), 1U);
}

TEST(RunOfTasks, TheDeadlineEndsARunWhoseStrategyIgnoresIt) {
  TestRun run = counting(5, 2, {.deadline = 3s});
  run.act(at(0s));
  EXPECT_EQ(run.act(at(3s)), "deadline_exceeded");
  EXPECT_TRUE(run.running.empty());
}

TEST(Strategies, AreFoundByTheirNames) {
  for (const Strategy* strategy : kStrategies) {
    EXPECT_EQ(strategy_from(strategy->name).value().summary, strategy->summary);
  }
  EXPECT_EQ(strategy_from("self-moa-seq"), Strategy::kSelfMoaSeq);
  EXPECT_EQ(strategy_from("self"), std::nullopt);
}

}  // namespace
}  // namespace murmur::moa
