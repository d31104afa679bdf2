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

}  // namespace
}  // namespace murmur::sim
