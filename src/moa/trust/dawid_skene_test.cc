#include "moa/trust/dawid_skene.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

const std::vector<Voter> kSmallAndLarge{{0.3}, {0.5}};

TEST(DawidSkene, WithoutAnswersThePriorsStand) {
  const AccuracyEstimate estimate = estimate_accuracies({}, kSmallAndLarge, 10);
  EXPECT_DOUBLE_EQ(estimate.accuracies[0], 0.3);
  EXPECT_DOUBLE_EQ(estimate.accuracies[1], 0.5);
  EXPECT_EQ(estimate.ease, 0);
}

TEST(DawidSkene, TwoVotersShowHowEasyTheQuestionsAreButKeepTheirOrder) {
  const std::vector<Comparison> agree(50, {{0, 0}, {1, 0}});
  const std::vector<Comparison> differ(50, {{0, 0}, {1, 1}});
  const AccuracyEstimate easy = estimate_accuracies(agree, kSmallAndLarge, 10);
  const AccuracyEstimate hard = estimate_accuracies(differ, kSmallAndLarge, 10);
  EXPECT_GT(easy.ease, 1);
  EXPECT_LT(hard.ease, 0);
  EXPECT_LT(easy.accuracies[0], easy.accuracies[1]);
  EXPECT_LT(hard.accuracies[0], hard.accuracies[1]);
}

TEST(DawidSkene, VotersThatAreNotBelievedGainOnlyByAgreeingWithOthers) {
  const std::vector<Voter> voters{{0.5}, {0.5}, {0.1, false}, {0.1, false}, {0.1, false}};
  const std::vector<Comparison> questions(100, {{0, 0}, {1, 0}, {2, 0}, {3, 1}, {4, 1}});
  const AccuracyEstimate estimate = estimate_accuracies(questions, voters, 10);
  EXPECT_GT(estimate.accuracies[2], 0.8);
  EXPECT_LT(estimate.accuracies[3], 0.15);
}

}  // namespace
}  // namespace murmur::moa
