#include "lab/sim/time_average.h"

#include <gtest/gtest.h>

#include <cmath>

#include "base/rng.h"

namespace murmur::sim {
namespace {

TEST(TimeAverage, IsTheIntegralOverTheTime) {
  TimeAverage queue(Instant(0s), Instant(30s));
  queue.set(Instant(3s), 1);
  queue.set(Instant(4s), 5);
  queue.set(Instant(4s), 2);  // the 5 lasted no time
  queue.set(Instant(29s), 0);
  EXPECT_DOUBLE_EQ(queue.mean().mean, (1 * 1 + 25 * 2) / 30.0);
}

TEST(TimeAverage, TheLastValueHoldsUntilTheEnd) {
  TimeAverage queue(Instant(0s), Instant(30s));
  EXPECT_EQ(queue.mean().mean, 0);
  queue.set(Instant(15s), 4);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 2);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 2);  // asking changes nothing
}

TEST(TimeAverage, TheWarmUpDoesNotCountButItsLastValueGoesOn) {
  TimeAverage queue(Instant(10s), Instant(40s));
  queue.set(Instant(1s), 1000);
  queue.set(Instant(9s), 3);
  queue.set(Instant(25s), 1);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 2);
}

TEST(TimeAverage, WhatComesAfterTheEndDoesNotCount) {
  TimeAverage queue(Instant(0s), Instant(30s));
  queue.set(Instant(20s), 3);
  queue.set(Instant(31s), 1000);
  queue.set(Instant(90s), 0);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 1);
}

TEST(TimeAverage, OneStepMayCrossManyBatches) {
  TimeAverage queue(Instant(0s), Instant(30s));
  queue.set(Instant(0s), 2);
  queue.set(Instant(500s), 7);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 2);
  EXPECT_DOUBLE_EQ(queue.mean().low, 2);  // each batch saw the same
  EXPECT_DOUBLE_EQ(queue.mean().high, 2);
}

TEST(TimeAverage, TheIntervalIsThatOfThirtyBatches) {
  TimeAverage queue(Instant(0s), Instant(30s));
  for (int second = 0; second < 30; ++second) {
    queue.set(Instant(std::chrono::seconds(second)), second % 2);
  }
  const Interval mean = queue.mean();
  const double margin = student_t_95(29) * std::sqrt(0.25 / 29);
  EXPECT_DOUBLE_EQ(mean.mean, 0.5);
  EXPECT_NEAR(mean.low, 0.5 - margin, 1e-12);
  EXPECT_NEAR(mean.high, 0.5 + margin, 1e-12);
}

TEST(TimeAverage, IsExactIfThirtyDoesNotDivideTheLength) {
  TimeAverage queue(Instant(0ns), Instant(1'000'000'007ns));
  queue.set(Instant(0ns), 1);
  EXPECT_DOUBLE_EQ(queue.mean().mean, 1);
  EXPECT_DOUBLE_EQ(queue.mean().high, 1);
}

TEST(TimeAverage, TheGrowthOfARampIsItsSlope) {
  TimeAverage queue(Instant(100s), Instant(1100s));
  for (int second = 0; second < 1200; ++second) {
    queue.set(Instant(std::chrono::seconds(second)), 0.25 * second);
  }
  EXPECT_NEAR(queue.growth_per_s(), 0.25, 1e-3);
}

TEST(TimeAverage, TheGrowthOfAConstantIsZero) {
  TimeAverage queue(Instant(0s), Instant(1000s));
  queue.set(Instant(0s), 9);
  EXPECT_NEAR(queue.growth_per_s(), 0, 1e-12);
}

/// How many in 200 intervals hold the mean of M/M/1's queue at rho = 0.5, which is 1.
int held_by_mm1() {
  Rng rng(5);
  int held = 0;
  for (int repetition = 0; repetition < 200; ++repetition) {
    TimeAverage queue(Instant(500s), Instant(10'500s));
    double jobs = 0;
    Instant now;
    while (now < Instant(10'500s)) {
      queue.set(now, jobs);
      const double rate = jobs > 0 ? 1.5 : 0.5;  // departures at rate 1, arrivals at 0.5
      now = now + rng.exponential(from_seconds(1 / rate));
      jobs += rng.uniform01() * rate < 0.5 ? 1 : -1;
    }
    const Interval mean = queue.mean();
    held += mean.low <= 1 && 1 <= mean.high ? 1 : 0;
  }
  return held;
}

TEST(TimeAverage, TheIntervalContainsTheMeanOfACorrelatedQueue) {
  const int held = held_by_mm1();
  EXPECT_GE(held, 176);
  EXPECT_LE(held, 199);  // nor is it so wide that it says nothing
}

}  // namespace
}  // namespace murmur::sim
