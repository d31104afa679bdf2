#include "lab/sim/interval.h"

#include <gtest/gtest.h>

#include <array>
#include <cmath>
#include <functional>
#include <limits>

#include "base/rng.h"

namespace murmur::sim {
namespace {

TEST(Interval, TheFactorsMatchTheTables) {
  EXPECT_NEAR(student_t_95(1), 12.706, 0.0005);
  EXPECT_NEAR(student_t_95(2), 4.303, 0.0005);
  EXPECT_NEAR(student_t_95(9), 2.262, 0.0005);
  EXPECT_NEAR(student_t_95(29), 2.045, 0.0005);
  EXPECT_NEAR(student_t_95(100'000), 1.960, 0.0005);
}

TEST(Interval, OfThreeValuesMatchesTheTextbook) {
  const std::array values{1.0, 2.0, 3.0};  // standard error 1/sqrt(3)
  const Interval interval = t_interval(values);
  EXPECT_DOUBLE_EQ(interval.mean, 2);
  EXPECT_NEAR(interval.low, 2 - 4.3026527 / std::sqrt(3.0), 1e-6);
  EXPECT_NEAR(interval.high, 2 + 4.3026527 / std::sqrt(3.0), 1e-6);
}

TEST(Interval, OfOneValueOrNoneIsInfinite) {
  const std::array values{7.0};
  EXPECT_EQ(t_interval(values).mean, 7);
  EXPECT_TRUE(std::isinf(t_interval(values).low));
  EXPECT_TRUE(std::isinf(t_interval({}).high));
}

TEST(Interval, ContainsTheMeanInNineteenOfTwentyRepetitions) {
  Rng rng(1);
  int held = 0;
  for (int repetition = 0; repetition < 2'000; ++repetition) {
    std::array<double, 5> values{};
    for (double& value : values) { value = 3 + rng.standard_normal(); }
    const Interval interval = t_interval(values);
    held += interval.low <= 3 && 3 <= interval.high ? 1 : 0;
  }
  EXPECT_NEAR(held, 1'900, 40);  // four standard errors; the normal factor would hold 1,760
}

TEST(Spread, LeavesOutTheOuterValuesExceptForTheMean) {
  std::vector<double> values;
  for (int value = 100; value >= 1; --value) { values.push_back(value); }
  const Spread spread = spread_of(values);
  EXPECT_DOUBLE_EQ(spread.mean, 50.5);
  EXPECT_DOUBLE_EQ(spread.low, 3);  // 1 and 2 are 2% of the values, 3 would be more than 2.5%
  EXPECT_DOUBLE_EQ(spread.high, 98);
}

TEST(Spread, TheMeansErrorUsesStudentsDistribution) {
  // For 1 and 3, the variance is 2, and that of the mean is 1; t of one degree is 12.706.
  EXPECT_NEAR(spread_of({3, 1}).mean_error, 12.706, 1e-3);
}

TEST(Spread, OneValueHasAnInfiniteErrorOfTheMean) {
  const Spread spread = spread_of({7});
  EXPECT_DOUBLE_EQ(spread.mean, 7);
  EXPECT_EQ(spread.mean_error, std::numeric_limits<double>::infinity());
  EXPECT_DOUBLE_EQ(spread.low, 7);
  EXPECT_DOUBLE_EQ(spread.high, 7);
}

/// Successive values whose correlation with the one before is `memory`; the mean is 10, the
/// variance 1.
class Autoregression {
 public:
  Autoregression(double memory, Rng rng)
      : memory_(memory),
        rng_(rng),
        deviation_(rng_.standard_normal()) {}
  double next() {
    deviation_ = memory_ * deviation_ + std::sqrt(1 - memory_ * memory_) * rng_.standard_normal();
    return 10 + deviation_;
  }

 private:
  double memory_;
  Rng rng_;
  double deviation_;
};

/// How many of 200 intervals hold the truth.
int held(double memory, int values, double truth,
         const std::function<Interval(const Samples&)>& interval_of) {
  Rng rng(1);
  int count = 0;
  for (int repetition = 0; repetition < 200; ++repetition) {
    Autoregression source(memory, rng.split());
    Samples samples;
    for (int i = 0; i < values; ++i) { samples.add(source.next()); }
    const Interval interval = interval_of(samples);
    count += interval.low <= truth && truth <= interval.high ? 1 : 0;
  }
  return count;
}

Interval mean_of(const Samples& samples) { return samples.mean(); }
Interval upper_decile(const Samples& samples) { return samples.percentile(0.9); }
constexpr double kUpperDecile = 10 + 1.2815515655446;

TEST(Samples, TheMeanIsThatOfAllValues) {
  Samples samples;
  for (int i = 1; i <= 1001; ++i) { samples.add(i); }
  EXPECT_EQ(samples.count(), 1001U);
  EXPECT_DOUBLE_EQ(samples.mean().mean, 501);
}

TEST(Samples, OfNoneOrOneHaveAnInfiniteInterval) {
  Samples samples;
  EXPECT_EQ(samples.mean().mean, 0);
  EXPECT_EQ(samples.percentile(0.5).mean, 0);
  samples.add(3);
  EXPECT_EQ(samples.mean().mean, 3);
  EXPECT_EQ(samples.percentile(0.5).mean, 3);
  EXPECT_TRUE(std::isinf(samples.mean().high));
  EXPECT_TRUE(std::isinf(samples.percentile(0.5).low));
}

TEST(Samples, TheIntervalContainsTheMeanOfIndependentValues) {
  const int count = held(0, 2'000, 10, mean_of);
  EXPECT_GE(count, 180);
  EXPECT_LE(count, 199);
}

TEST(Samples, TheIntervalContainsTheMeanOfCorrelatedValues) {
  const int count = held(0.9, 10'000, 10, mean_of);
  EXPECT_GE(count, 176);  // taken for independent, about 70 would hold it
  EXPECT_LE(count, 199);
}

TEST(Samples, APercentileIsTheNearestRank) {
  Samples samples;
  for (int i = 100; i >= 1; --i) { samples.add(i); }
  EXPECT_EQ(samples.percentile(0.07).mean, 7);
  EXPECT_EQ(samples.percentile(0.5).mean, 50);
  EXPECT_EQ(samples.percentile(0.501).mean, 51);
  EXPECT_EQ(samples.percentile(0.99).mean, 99);
  EXPECT_EQ(samples.percentile(0.999).mean, 100);
}

TEST(Samples, AnIntervalOfAPercentileNeedsValuesBeyondIt) {
  Samples samples;
  for (int i = 0; i < 999; ++i) { samples.add(i); }
  EXPECT_TRUE(std::isinf(samples.percentile(0.99).high));
  EXPECT_FALSE(std::isinf(samples.percentile(0.9).high));
  samples.add(999);
  samples.add(1000);
  EXPECT_FALSE(std::isinf(samples.percentile(0.99).high));
}

TEST(Samples, TheIntervalContainsAPercentileOfIndependentValues) {
  const int count = held(0, 3'000, kUpperDecile, upper_decile);
  EXPECT_GE(count, 176);
  EXPECT_LE(count, 199);
}

TEST(Samples, TheIntervalContainsAPercentileOfCorrelatedValues) {
  const int count = held(0.9, 20'000, kUpperDecile, upper_decile);
  EXPECT_GE(count, 176);
  EXPECT_LE(count, 199);
}

TEST(Samples, BeyondTheLimitPercentilesStillCoverAllValues) {
  Samples samples;
  constexpr std::size_t kCount = 5 * Samples::kKeptMax / 2;
  for (std::size_t i = 0; i < kCount; ++i) { samples.add(static_cast<double>(i)); }
  EXPECT_EQ(samples.count(), kCount);
  EXPECT_NEAR(samples.percentile(0.5).mean, kCount * 0.5, 8);
  EXPECT_NEAR(samples.percentile(0.99).mean, kCount * 0.99, 8);
}

}  // namespace
}  // namespace murmur::sim
