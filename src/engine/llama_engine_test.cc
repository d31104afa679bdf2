#include "engine/llama_engine.h"

#include <gtest/gtest.h>

namespace murmur::engine {
namespace {

/// An engine that is observed every second.
class StallWatchTest : public ::testing::Test {
 protected:
  /// Observes a silent engine until it counts as stuck. Returns how long that took, at most
  /// `limit`.
  Duration silence_until_stuck(Duration limit = 1h) {
    for (Duration silent = 0s; silent < limit; silent += 1s) {
      if (look()) { return silent + 1s; }
    }
    return limit;
  }
  /// Reports an event after `silence`.
  void hear_after(Duration silence) {
    EXPECT_EQ(silence_until_stuck(silence), silence);
    ++events_;
    EXPECT_FALSE(look());
  }
  bool look() {
    now_ = now_ + 1s;
    return watch_.is_stuck(now_, {events_, awaited_, is_stopped_});
  }
  void await(Awaited awaited) {
    awaited_ = awaited;
    EXPECT_FALSE(look());
  }

  StallWatch watch_;
  Instant now_;
  std::uint64_t events_ = 0;
  Awaited awaited_ = Awaited::Nothing;
  bool is_stopped_ = false;
};

TEST_F(StallWatchTest, AStoppedEngineIsStuckWithinSeconds) {
  await(Awaited::Event);
  is_stopped_ = true;
  EXPECT_EQ(silence_until_stuck(), 4s);
  EXPECT_EQ(watch_.silence(), 4s);
}

TEST_F(StallWatchTest, AnEngineMayTakeAHundredTimesItsSlowestStep) {
  await(Awaited::Event);
  hear_after(3s);
  hear_after(2s);
  EXPECT_EQ(silence_until_stuck(), 300s);
}

TEST_F(StallWatchTest, AFastEngineHasAMinute) {
  await(Awaited::Event);
  hear_after(0s);
  EXPECT_EQ(silence_until_stuck(), 60s);
}

TEST_F(StallWatchTest, ASlowEngineHasAQuarterOfAnHourAtMost) {
  await(Awaited::Event);
  hear_after(60s);
  EXPECT_EQ(silence_until_stuck(), 15min);
}

TEST_F(StallWatchTest, ANewProcessHasAQuarterOfAnHourForItsFirstStep) {
  await(Awaited::Event);
  hear_after(0s);
  watch_.restart();
  await(Awaited::Event);
  EXPECT_EQ(silence_until_stuck(), 15min);
}

TEST_F(StallWatchTest, AnAnswerInOnePieceMayTakeLongEveryTime) {
  await(Awaited::Event);
  hear_after(0s);
  await(Awaited::Whole);
  hear_after(300s);
  EXPECT_EQ(silence_until_stuck(), 20min);
}

TEST_F(StallWatchTest, ANewJobDoesNotMakeASilentEngineYounger) {
  await(Awaited::Event);
  hear_after(0s);
  EXPECT_EQ(silence_until_stuck(30s), 30s);
  await(Awaited::Whole);
  await(Awaited::Event);
  EXPECT_LE(silence_until_stuck(), 30s);
}

TEST_F(StallWatchTest, AnEngineWithoutAJobIsNeverStuck) {
  is_stopped_ = true;
  await(Awaited::Nothing);
  EXPECT_EQ(silence_until_stuck(), 1h);
  // Its idle time does not count for its next job either.
  await(Awaited::Event);
  EXPECT_EQ(silence_until_stuck(), 4s);
}

TEST_F(StallWatchTest, ANodeThatWasStoppedWithItsEngineDoesNotCallItStuck) {
  await(Awaited::Event);
  is_stopped_ = true;
  now_ = now_ + 1h;
  EXPECT_FALSE(look());
}

}  // namespace
}  // namespace murmur::engine
