#include "answers/trust/estimate.h"

#include <gtest/gtest.h>

#include <cmath>

namespace murmur::moa {
namespace {

Regression fitted(std::vector<double> spreads, const std::vector<Regression::Row>& rows) {
  Regression regression(std::move(spreads));
  for (int round = 0; round < 30; ++round) { regression.improve(rows); }
  return regression;
}

TEST(Regression, WithWidePriorsItGivesTheTextbooksOddsRatio) {
  // Two groups with a common effect: 30 of 40, and 10 of 50.
  const Regression fit = fitted({1000, 1000, 1000}, {{{0, 2}, 0, 30, 40}, {{1, 2}, 0, 10, 50}});
  EXPECT_NEAR(fit.value(0) - fit.value(1), std::log(12), 1e-3);
  EXPECT_NEAR(fit.variance({1, -1, 0}), (1.0 / 30) + (1.0 / 10) + (1.0 / 10) + (1.0 / 40), 1e-3);
}

TEST(Regression, AnEffectWithoutAnswersKeepsItsPrior) {
  const Regression fit = fitted({2, 1}, {{{1}, 0, 3, 4}});
  EXPECT_EQ(fit.value(0), 0);
  EXPECT_DOUBLE_EQ(fit.variance({1, 0}), 4);
}

TEST(Regression, ItSettlesWhenTheAnswersContradictTheOffset) {
  const Regression::Row row{{0}, 8, 1, 100};
  EXPECT_NEAR(fitted({10}, {row}).log_odds_of(row), std::log(1.0 / 99), 0.2);
}

}  // namespace
}  // namespace murmur::moa
