#include <gtest/gtest.h>

#include "api/chat/plan_options.h"

namespace murmur::openai {
namespace {

TEST(SamplesLimit, IsLowerIfAllSamplesStandInOnePrompt) {
  const auto refusal = [](const moa::Strategy& strategy, std::uint32_t samples) {
    RunOptions options;
    options.samples = samples;
    return unused_option({.strategy = strategy}, options).value_or(UnusedOption{}).why;
  };
  EXPECT_EQ(refusal(moa::Strategy::kSelfMoa, 64), "");
  EXPECT_EQ(refusal(moa::Strategy::kSelfMoa, 65),
            "must be at most 64 with the plan self-moa; the plan self-moa-seq joins more");
  EXPECT_EQ(refusal(moa::Strategy::kSelfMoaSeq, moa::kSamplesMax), "");
}

}  // namespace
}  // namespace murmur::openai
