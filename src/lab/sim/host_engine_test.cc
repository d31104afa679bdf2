#include "lab/sim/host_engine.h"

#include <gtest/gtest.h>

#include "lab/sim/faults.h"

namespace murmur::sim {
namespace {

constexpr JobId kFirst{1};
constexpr JobId kSecond{2};

/// Its jobs take 3 s.
class HostEngineTest : public testing::Test {
 protected:
  void start(Duration when, JobId job) {
    engine_.start(Instant(when), job, queueing::JobClass::Propose, 1);
  }

  EngineModel model_{.service = Distribution::constant(3)};
  HostEngine engine_{model_, Rng(1)};
};

TEST_F(HostEngineTest, SaysWhenTheNextJobEnds) {
  EXPECT_FALSE(engine_.has_changed());
  start(0s, kFirst);
  EXPECT_TRUE(engine_.has_changed());
  const auto due = engine_.next_due();
  ASSERT_TRUE(due);
  EXPECT_EQ(due->at, Instant(3s));
  EXPECT_FALSE(engine_.has_changed());
  const auto ended = engine_.end_next(due->at, due->epoch);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->job, kFirst);
  EXPECT_FALSE(engine_.next_due());
}

TEST_F(HostEngineTest, AnEndThatWasReplacedIsVoid) {
  start(0s, kFirst);
  const auto early = engine_.next_due();
  EXPECT_TRUE(engine_.cancel(Instant(1s), kFirst));
  EXPECT_FALSE(engine_.cancel(Instant(1s), kFirst));
  start(1s, kSecond);
  const auto due = engine_.next_due();
  EXPECT_FALSE(engine_.end_next(early->at, early->epoch));
  EXPECT_EQ(due->at, Instant(4s));
}

TEST_F(HostEngineTest, TheWorstOfItsFaultsCounts) {
  start(0s, kFirst);
  engine_.slow_down();
  engine_.update_speed(Instant(0s));
  EXPECT_EQ(engine_.next_due()->at, Instant(3s * static_cast<int>(kSlowFactor)));
  engine_.get_stuck();
  engine_.update_speed(Instant(0s));
  EXPECT_FALSE(engine_.next_due());
  engine_.come_loose();
  engine_.recover();
  engine_.update_speed(Instant(0s));
  EXPECT_EQ(engine_.next_due()->at, Instant(3s));
}

TEST_F(HostEngineTest, ACrashLosesItsJobs) {
  start(0s, kFirst);
  start(0s, kSecond);
  EXPECT_EQ(engine_.lose_all().size(), 2U);
  EXPECT_FALSE(engine_.next_due());
}

/// Two jobs at a time read a quarter as fast and write half as fast.
const EngineModel& model() {
  static const EngineModel kModel = [] {
    EngineModel made;
    made.tokens = TokenProfile{{100, 25}, {8, 4}};
    return made;
  }();
  return kModel;
}

Engine::Running job(std::uint64_t id, Duration reading, Duration writing, Instant since) {
  return {JobId{id}, queueing::JobClass::Propose, reading, writing, 1, 1, since, since};
}

TEST(Engine, AJobAloneReadsAndThenWrites) {
  Engine engine(model());
  engine.start(Instant(1s), job(1, 2s, 5s, Instant(1s)));
  EXPECT_EQ(engine.next()->at, Instant(8s));
  EXPECT_EQ(engine.end(Instant(8s), JobId{1}).writes_since, Instant(3s));
}

TEST(Engine, JobsAtATimeReadAndWriteAtTheirBatchsSpeeds) {
  Engine engine(model());
  engine.start(Instant(0s), job(1, 2s, 5s, Instant(0s)));
  engine.start(Instant(0s), job(2, 1s, 9s, Instant(0s)));
  // 8 s of reading and 10 s of writing; the other has read by 4 s, and 2 of its 9 s are left.
  EXPECT_EQ(engine.next()->at, Instant(18s));
  EXPECT_EQ(engine.next()->job, JobId{1});
  EXPECT_EQ(engine.end(Instant(18s), JobId{1}).writes_since, Instant(8s));
  EXPECT_EQ(engine.next()->at, Instant(20s));
  EXPECT_EQ(engine.end(Instant(20s), JobId{2}).writes_since, Instant(4s));
}

TEST(Engine, ANewJobSlowsDownTheRestOfARunningOne) {
  Engine engine(model());
  engine.start(Instant(0s), job(1, 2s, 5s, Instant(0s)));
  engine.start(Instant(1s), job(2, 1s, 1s, Instant(1s)));
  // The second takes 4 s and 2 s; meanwhile the first reads its last second and writes 1 of 5 s.
  EXPECT_EQ(engine.next()->at, Instant(7s));
  EXPECT_EQ(engine.end(Instant(7s), JobId{2}).writes_since, Instant(5s));
  EXPECT_EQ(engine.next()->at, Instant(11s));
}

TEST(Engine, AStoppedEngineNeitherReadsNorWrites) {
  Engine engine(model());
  engine.start(Instant(0s), job(1, 2s, 5s, Instant(0s)));
  engine.slow_down(Instant(1s), 0);
  EXPECT_FALSE(engine.next());
  engine.slow_down(Instant(10s), 1);
  EXPECT_EQ(engine.next()->at, Instant(16s));
  engine.slow_down(Instant(10s), 2);
  EXPECT_EQ(engine.next()->at, Instant(22s));
}

}  // namespace
}  // namespace murmur::sim
