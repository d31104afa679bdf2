#include "node/queueing/service_times.h"

#include <gtest/gtest.h>

#include "base/rng.h"

namespace murmur::queueing {
namespace {

TEST(TokenSpeeds, AreUnknownAtFirst) {
  EXPECT_EQ(TokenSpeeds().prefill(), 0);
  EXPECT_EQ(TokenSpeeds().decode(), 0);
}

TEST(TokenSpeeds, AreThoseOfTheOnlyJob) {
  TokenSpeeds speeds;
  speeds.record(100, 2s, 41, 4s);
  EXPECT_DOUBLE_EQ(speeds.prefill(), 50);
  EXPECT_DOUBLE_EQ(speeds.decode(), 10);  // the first token came with the prefill
}

TEST(TokenSpeeds, FollowSlowly) {
  TokenSpeeds speeds;
  for (int job = 0; job < 10; ++job) { speeds.record(100, 1s, 101, 1s); }
  speeds.record(100, 2s, 101, 2s);
  EXPECT_DOUBLE_EQ(speeds.prefill(), 95);
  EXPECT_DOUBLE_EQ(speeds.decode(), 95);
}

TEST(TokenSpeeds, ShowWithinTwoSecondsThatWritingBecameMuchSlower) {
  TokenSpeeds speeds;
  speeds.record(100, 1s, 101, 1s);
  speeds.wrote(5, 1s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 100);
  speeds.wrote(15, 1s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 10);
  speeds.wrote(200, 2s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 100);
}

TEST(TokenSpeeds, ASlowSpellIsForgottenAfterAWhile) {
  TokenSpeeds speeds;
  speeds.record(100, 1s, 101, 1s);
  speeds.wrote(20, 2s);
  EXPECT_DOUBLE_EQ(speeds.after(60s).decode(), 10);
  EXPECT_DOUBLE_EQ(speeds.after(900s).decode(), 100);
}

TEST(TokenSpeeds, IgnoreSmallChangesWhileAJobRuns) {
  TokenSpeeds speeds;
  speeds.record(100, 1s, 101, 1s);
  speeds.wrote(60, 1s);
  speeds.wrote(60, 1s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 100);
}

TEST(TokenSpeeds, SoonForgetAShortFirstJob) {
  TokenSpeeds speeds;
  speeds.record(40, 1s, 11, 1s);
  speeds.record(200, 2s, 101, 1s);
  EXPECT_GT(speeds.prefill(), 85);
  EXPECT_GT(speeds.decode(), 85);
}

TEST(TokenSpeeds, AStallInAVeryShortAnswerDoesNotLast) {
  TokenSpeeds speeds;
  speeds.record(100, 1s, 81, 10s);
  speeds.begin();
  speeds.wrote(2, 2s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 1);
  speeds.record(20, 1s, 3, 2s);
  EXPECT_DOUBLE_EQ(speeds.decode(), 8);
  EXPECT_DOUBLE_EQ(speeds.prefill(), 100);
}

TEST(TokenSpeeds, ShortAnswersDoNotAddUpToAMeasurement) {
  TokenSpeeds speeds;
  for (int answer = 0; answer < 5; ++answer) {
    speeds.begin();
    speeds.wrote(1, 1s);
    EXPECT_EQ(speeds.decode(), 0);
  }
}

TEST(TokenSpeeds, IgnoreJobsThatAreTooShort) {
  TokenSpeeds speeds;
  speeds.record(3, 1s, 2, 1s);
  speeds.record(100, Duration::zero(), 0, Duration::zero());
  EXPECT_EQ(speeds.prefill(), 0);
  EXPECT_EQ(speeds.decode(), 0);
}

TEST(ArrivalRate, IsZeroBeforeAnythingCame) { EXPECT_EQ(ArrivalRate().per_second(Instant(5s)), 0); }

TEST(ArrivalRate, IsTheRateOfASteadyStream) {
  ArrivalRate rate;
  Instant now;
  for (int i = 0; i < 2000; ++i) {
    now = now + 500ms;
    rate.record(now);
  }
  EXPECT_NEAR(rate.per_second(now), 2.0, 0.02);
}

TEST(ArrivalRate, IsNearTheRateOfAPoissonStream) {
  ArrivalRate rate;
  Rng rng(1);
  Instant now;
  double sum = 0;
  constexpr int kArrivals = 20000;
  for (int i = 0; i < kArrivals; ++i) {
    const Duration gap = rng.exponential(250ms);
    now = now + gap;
    sum += rate.per_second(now);
    rate.record(now);
  }
  EXPECT_NEAR(sum / kArrivals, 4.0, 0.1);  // an arrival sees the time average (PASTA)
}

TEST(ArrivalRate, CountsEachArrivalByItsAmount) {
  ArrivalRate jobs;
  ArrivalRate work;
  for (int i = 0; i < 5; ++i) {
    jobs.record(Instant(i * 7s));
    work.record(Instant(i * 7s), 2.5);
  }
  EXPECT_NEAR(work.per_second(Instant(40s)), 2.5 * jobs.per_second(Instant(40s)), 1e-12);
}

TEST(ArrivalRate, WithALongMemoryFadesSlowly) {
  ArrivalRate rate(600s);
  rate.record(Instant(0s));
  EXPECT_NEAR(rate.per_second(Instant(600s)), 1 / 600.0 / 2.718281828, 1e-9);
}

TEST(ArrivalRate, FadesWhenNothingComes) {
  ArrivalRate rate;
  rate.record(Instant(0s));
  const double at_first = rate.per_second(Instant(0s));
  EXPECT_NEAR(rate.per_second(Instant(60s)), at_first / 2.718281828, 1e-9);
  EXPECT_LT(rate.per_second(Instant(600s)), at_first / 10000);
}

}  // namespace
}  // namespace murmur::queueing
