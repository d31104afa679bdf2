#include "answers/trust/spare_weights.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <set>

#include "base/rng.h"

namespace murmur::moa {
namespace {

using Nodes = std::vector<Capacity>;

/// Returns how many jobs each node is asked for per unit of its spare capacity, if all users ask
/// equally often.
std::vector<double> burdens(const Nodes& nodes, std::size_t fan_out) {
  const std::vector<double> asks(nodes.size(), 1.0);
  std::vector<double> burdens = jobs_asked(spare_weights(nodes, fan_out), asks, fan_out);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    burdens[i] /= nodes[i].total * (1 - nodes[i].own_share);
  }
  return burdens;
}

TEST(SpareWeights, EqualNodesHaveEqualWeights) {
  const auto weights = spare_weights(Nodes(5, {10, 0.3}), 2);
  for (const double weight : weights) { EXPECT_NEAR(weight, weights.front(), 1e-12); }
}

TEST(SpareWeights, AskEachNodeForTheSameShareOfItsSpareCapacity) {
  // Each user takes 2 of its own node, so that 1 : 2 : 4 : 6 are left.
  const Nodes nodes{{3, 2.0 / 3}, {4, 0.5}, {6, 2.0 / 6}, {8, 0.25}};
  const auto balanced = burdens(nodes, 1);
  for (const double burden : balanced) { EXPECT_NEAR(burden, balanced.front(), 0.02 * burden); }
  // With weights in proportion to the spare capacity, weak nodes would be asked for a larger share
  // than the strong one, because all of the strong one's own requests go to them.
  const std::vector<double> spare{1, 2, 4, 6};
  const auto asked = jobs_asked(spare, std::vector<double>(4, 1.0), 1);
  EXPECT_GT(asked[0] / spare[0], 1.2 * asked[3] / spare[3]);
}

TEST(SpareWeights, AreProportionalToSpareCapacityIfOnlyOneUserAsks) {
  const auto weights = spare_weights(Nodes{{10, 0.9}, {10, 0}, {20, 0}, {40, 0}}, 1);
  EXPECT_NEAR(weights[2] / weights[1], 2, 1e-9);
  EXPECT_NEAR(weights[3] / weights[1], 4, 1e-9);
}

TEST(SpareWeights, ABusyUserLowersTheWeightOfItsNode) {
  Nodes nodes(40, {10, 0.1});
  nodes[7].own_share = 0.8;
  const auto weights = spare_weights(nodes, 3);
  EXPECT_NEAR(weights[7] / weights[0], 0.2 / 0.9, 1e-12);
}

TEST(SpareWeights, UnitsDoNotMatter) {
  const Nodes per_second{{1, 0.5}, {2, 0.2}, {3, 0.1}, {5, 0.3}};
  Nodes per_hour = per_second;
  for (Capacity& node : per_hour) { node.total *= 3600; }
  const auto expected = spare_weights(per_second, 2);
  const auto actual = spare_weights(per_hour, 2);
  for (std::size_t i = 0; i < expected.size(); ++i) { EXPECT_NEAR(actual[i], expected[i], 1e-9); }
}

TEST(SpareWeights, AnUnknownNodeCountsAsTheMedian) {
  const auto weights = spare_weights(Nodes{{10, 0}, {30, 0}, {50, 0}, {0, 0}, {30, 0}}, 1);
  EXPECT_NEAR(weights[3], weights[1], 1e-9);
  const auto unknown = spare_weights(Nodes(4), 2);
  for (const double weight : unknown) { EXPECT_NEAR(weight, unknown.front(), 1e-12); }
}

TEST(SpareWeights, AreCappedForNodesFarAboveTheMedian) {
  Nodes boasted(40, {10, 0});
  boasted[0].total = 1e18;
  const auto weights = spare_weights(boasted, 3);  // so many that the weights are not balanced
  EXPECT_DOUBLE_EQ(weights[0] / weights[1], kCapacityMax);
}

TEST(SpareWeights, ANodeWithoutSpareCapacityIsStillAskedNowAndThen) {
  Nodes nodes(40, {10, 0});
  nodes[0].own_share = 1.7;
  EXPECT_DOUBLE_EQ(spare_weights(nodes, 3)[0] / spare_weights(nodes, 3)[1], kSpareShareMin);
}

TEST(SpareWeights, AreFiniteAndNotNegativeWhateverNodesReport) {
  Rng rng(1);
  const double values[] = {0, 1e-300, 1e-9, 0.5, 1, 2, 1e9, 1e300};
  for (int repetition = 0; repetition < 3'000; ++repetition) {
    Nodes nodes(1 + rng.below(40));
    for (Capacity& node : nodes) {
      node.total = values[rng.below(std::size(values))];
      node.own_share = values[rng.below(std::size(values))];
    }
    const std::size_t fan_out = rng.below(nodes.size() + 2);
    for (const double weight : spare_weights(nodes, fan_out)) {
      ASSERT_TRUE(std::isfinite(weight)) << repetition;
      ASSERT_GE(weight, 0) << repetition;
    }
  }
}

TEST(SpareWeights, AreEmptyWithoutNodes) { EXPECT_TRUE(spare_weights({}, 3).empty()); }

TEST(JobsAsked, AddUpAndNoNodeAsksItself) {
  const std::vector<double> jobs =
      jobs_asked(std::vector<double>{1, 2, 3}, std::vector<double>{6, 0, 0}, 1);
  EXPECT_DOUBLE_EQ(jobs[0], 0);
  EXPECT_DOUBLE_EQ(jobs[1], 2.4);
  EXPECT_DOUBLE_EQ(jobs[2], 3.6);
}

using Numbers = std::vector<double>;

Numbers probabilities(const Numbers& weights, std::size_t count) {
  return inclusion_probabilities(weights, count);
}

void expect_near(const Numbers& actual, const Numbers& expected) {
  ASSERT_EQ(actual.size(), expected.size());
  for (std::size_t i = 0; i < actual.size(); ++i) { EXPECT_NEAR(actual[i], expected[i], 1e-12); }
}

TEST(InclusionProbabilities, AreInProportionToTheWeights) {
  expect_near(probabilities({1, 2, 3, 4}, 1), {0.1, 0.2, 0.3, 0.4});
  expect_near(probabilities({1, 2, 3, 4}, 2), {0.2, 0.4, 0.6, 0.8});
}

TEST(InclusionProbabilities, ThePartAboveOneGoesToTheOthersInProportion) {
  expect_near(probabilities({1, 1, 1, 7}, 2), {1.0 / 3, 1.0 / 3, 1.0 / 3, 1});
  // 3 of 11 would be 9/11 of three draws; once the 6 is capped it is over 1 too.
  expect_near(probabilities({1, 1, 3, 6}, 3), {0.5, 0.5, 1, 1});
}

TEST(InclusionProbabilities, ThoseOfWeightZeroShareWhatTheOthersCannotTake) {
  expect_near(probabilities({0, 5, 0}, 1), {0, 1, 0});
  expect_near(probabilities({0, 5, 0}, 2), {0.5, 1, 0.5});
  expect_near(probabilities({0, 0, 0, 0}, 1), {0.25, 0.25, 0.25, 0.25});
}

TEST(InclusionProbabilities, AreOneIfAllAreDrawn) {
  expect_near(probabilities({1, 9}, 2), {1, 1});
  expect_near(probabilities({1, 0}, 5), {1, 1});
  expect_near(probabilities({1, 9}, 0), {0, 0});
  expect_near(probabilities({}, 3), {});
}

TEST(InclusionProbabilities, KeepTheirContractWhateverTheWeights) {
  Rng rng(1);
  for (int repetition = 0; repetition < 2'000; ++repetition) {
    Numbers weights(1 + rng.below(12));
    for (double& weight : weights) { weight = std::exp(4 * rng.standard_normal()); }
    const auto count = static_cast<std::size_t>(rng.below(weights.size() + 1));
    const Numbers result = probabilities(weights, count);
    EXPECT_NEAR(std::accumulate(result.begin(), result.end(), 0.0), static_cast<double>(count),
                1e-9);
    double ratio = 0;  // of probability and weight, the same for all below 1
    for (std::size_t i = 0; i < weights.size(); ++i) {
      ASSERT_GE(result[i], 0);
      ASSERT_LE(result[i], 1);
      if (result[i] < 1) {
        if (ratio == 0) { ratio = result[i] / weights[i]; }
        EXPECT_NEAR(result[i] / weights[i], ratio, 1e-9 * ratio);
      }
    }
    for (std::size_t i = 0; i < weights.size(); ++i) {
      if (result[i] == 1 && ratio > 0) { EXPECT_GE(ratio * weights[i], 1 - 1e-9); }
    }
  }
}

/// Counts how often each is drawn in 20,000 draws.
std::vector<int> tally(const Numbers& wanted, std::size_t count) {
  Rng rng(2);
  std::vector<int> times(wanted.size(), 0);
  for (int i = 0; i < 20'000; ++i) {
    const auto chosen = systematic_sample(wanted, count, rng);
    EXPECT_EQ(std::set(chosen.begin(), chosen.end()).size(), count);
    for (const std::size_t index : chosen) { ++times[index]; }
  }
  return times;
}

TEST(SystematicSample, DrawsEachWithExactlyItsProbability) {
  const Numbers wanted = probabilities({1, 2, 3, 5, 8, 40}, 3);
  const auto times = tally(wanted, 3);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const double error = std::sqrt(20'000 * wanted[i] * (1 - wanted[i]));
    EXPECT_NEAR(times[i], 20'000 * wanted[i], 4 * error) << i;
  }
}

TEST(SystematicSample, NeverDrawsProbabilityZero) {
  EXPECT_EQ(tally({0, 0.5, 0, 0.5, 0}, 1)[2], 0);
}

TEST(SystematicSample, DrawsEveryPossiblePair) {
  // In a fixed order, two neighbours whose probabilities add up to at most 1 are never drawn
  // together.
  Rng rng(3);
  std::set<std::set<std::size_t>> pairs;
  for (int i = 0; i < 1'000; ++i) {
    const auto chosen = systematic_sample(Numbers{0.5, 0.5, 0.5, 0.5}, 2, rng);
    pairs.emplace(chosen.begin(), chosen.end());
  }
  EXPECT_EQ(pairs.size(), 6U);
}

TEST(SystematicSample, CertainElementsComeAnywhereInTheOrder) {
  Rng rng(4);
  int first = 0;
  for (int i = 0; i < 10'000; ++i) {
    first += systematic_sample(Numbers{1, 0.25, 0.25, 0.25, 0.25}, 2, rng).front() == 0 ? 1 : 0;
  }
  EXPECT_NEAR(first, 5'000, 200);
}

TEST(SystematicSample, DrawsAllOrNone) {
  Rng rng(5);
  EXPECT_EQ(systematic_sample(Numbers{1, 1, 1}, 3, rng).size(), 3U);
  EXPECT_TRUE(systematic_sample(Numbers{0, 0}, 0, rng).empty());
  EXPECT_TRUE(systematic_sample({}, 0, rng).empty());
}

}  // namespace
}  // namespace murmur::moa
