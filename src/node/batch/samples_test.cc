#include "node/batch/samples.h"

#include <gtest/gtest.h>

#include "base/rng.h"

namespace murmur::batch {
namespace {

/// Returns the share of tests that admit a model which agrees so often on all lines, and on rare
/// ones. Both are drawn apart.
double admitted(double on_all, double on_rare) {
  constexpr int kTests = 4000;
  Rng rng(1);
  int passed = 0;
  for (int i = 0; i < kTests; ++i) {
    Agreement agreement;
    while (agreement.verdict() == Agreement::Verdict::Open) {
      const bool is_random = agreement.needs_random();
      agreement.add({is_random, !is_random}, rng.uniform01() < (is_random ? on_all : on_rare));
    }
    passed += agreement.verdict() == Agreement::Verdict::Agrees ? 1 : 0;
  }
  return static_cast<double>(passed) / kTests;
}

TEST(Agreement, HasItsStatedErrorRates) {
  EXPECT_LE(admitted(0.85, 1), 0.055);
  EXPECT_LE(admitted(1, 0.60), 0.055);
  EXPECT_GE(admitted(0.95, 1), 0.95);
  EXPECT_GE(admitted(1, 0.90), 0.95);
  EXPECT_LE(admitted(0.70, 1), 0.002);
}

TEST(Agreement, NeedsTwentySevenLinesOfWhichEightAreRare) {
  Agreement agreement;
  for (int line = 1; line <= 27; ++line) {
    EXPECT_EQ(agreement.verdict(), Agreement::Verdict::Open);
    agreement.add({true, line <= 8}, true);
  }
  EXPECT_EQ(agreement.verdict(), Agreement::Verdict::Agrees);
}

TEST(Agreement, ManyCommonLinesShowNothingAboutRareOnes) {
  Agreement agreement;
  for (int line = 0; line < 1000; ++line) { agreement.add({true, false}, true); }
  EXPECT_TRUE(agreement.needs_rare());
}

TEST(Agreement, AGoodPastDoesNotDelayTheAlarm) {
  Agreement agreement;
  for (int line = 0; line < 1000; ++line) { agreement.add({true, true}, true); }
  for (int line = 0; line < 6; ++line) {
    EXPECT_EQ(agreement.verdict(), Agreement::Verdict::Agrees);
    agreement.add({true, false}, false);
  }
  EXPECT_EQ(agreement.verdict(), Agreement::Verdict::Differs);
}

}  // namespace
}  // namespace murmur::batch
