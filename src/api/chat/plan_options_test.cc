#include "api/chat/plan_options.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

/// Returns "field why", or "used".
std::string verdict(std::string_view plan_name, std::string_view murmur, moa::Plan plan = {}) {
  plan.strategy = moa::strategy_from(plan_name).value_or(plan.strategy);
  EXPECT_EQ(plan.strategy.name, plan_name);
  const std::string body =
      R"({"messages":[{"role":"user","content":"Why?"}],"murmur":)" + std::string(murmur) + "}";
  const auto request = RequestBody(body).chat();
  if (!request) { return request.error().message; }
  const auto unused = unused_option(plan, request->murmur);
  return unused ? std::string(unused->field) + " " + unused->why : "used";
}

TEST(PlanOptions, ReplaceOnlyTheValuesThatARequestGives) {
  moa::Plan plan;
  plan.samples = 9;
  plan.aggregator = moa::Aggregator::Strongest;
  RunOptions options;
  EXPECT_EQ(with_options(plan, options).samples, 9U);
  EXPECT_EQ(with_options(plan, options).aggregator, moa::Aggregator::Strongest);
  options.samples = 2;
  options.aggregator = moa::Aggregator::Own;
  EXPECT_EQ(with_options(plan, options).samples, 2U);
  EXPECT_EQ(with_options(plan, options).aggregator, moa::Aggregator::Own);
}

TEST(PlanOptions, APlanHasAKindOnlyIfTheRequestStatesOne) {
  RunOptions options;
  EXPECT_EQ(with_options({}, options).kind, std::nullopt);
  options.kind = moa::Wanted::Anything;
  EXPECT_EQ(with_options({}, options).kind, moa::Wanted::Anything);
}

TEST(PlanOptions, SamplesNeedAPlanThatTakesThem) {
  EXPECT_EQ(verdict("self-moa", R"({"samples":3})"), "used");
  EXPECT_EQ(verdict("self-moa-seq", R"({"samples":3,"layers":1})"), "used");
  EXPECT_EQ(verdict("moa", R"({"samples":3})"),
            "samples has no effect with the plan moa; leave it out, or ask for the plan self-moa "
            "or self-moa-seq");
}

TEST(PlanOptions, OnlyMoaHasAChoiceOfAggregator) {
  EXPECT_EQ(verdict("moa", R"({"aggregator":"strongest"})"), "used");
  for (const char* const plan : {"auto", "select", "self-moa"}) {
    EXPECT_TRUE(verdict(plan, R"({"aggregator":"own"})").starts_with("aggregator has no effect"));
  }
}

TEST(PlanOptions, AWayOfReadingHasNoLayersOfDrawnPeers) {
  EXPECT_EQ(verdict("minions", R"({"layers":1,"supervisor":"attic"})"), "used");
  EXPECT_TRUE(verdict("lookup", R"({"layers":2})").starts_with("layers must be 0 or 1"));
  EXPECT_TRUE(verdict("read-all", R"({"fan_out":2})").starts_with("fan_out has no effect"));
  EXPECT_TRUE(verdict("lookup", R"({"supervisor":"a"})").starts_with("supervisor has no effect"));
  EXPECT_TRUE(verdict("auto", R"({"supervisor":"a"})").starts_with("supervisor has no effect"));
  EXPECT_TRUE(verdict("minion", R"({"supervisor":"a","layers":0})")
                  .starts_with("supervisor has no effect with 0 layers"));
}

TEST(PlanOptions, NeitherAppliesWithoutLayers) {
  EXPECT_TRUE(verdict("self-moa", R"({"samples":3,"layers":0})")
                  .starts_with("samples has no effect with 0 layers"));
  moa::Plan alone;
  alone.layers = 0;
  EXPECT_TRUE(verdict("moa", R"({"aggregator":"strongest"})", alone)
                  .starts_with("aggregator has no effect with 0 layers"));
  EXPECT_EQ(verdict("moa", R"({"aggregator":"strongest","layers":1})", alone), "used");
}

TEST(PlanOptions, APlanWithSamplesRefusesTheShapeOfLayers) {
  EXPECT_TRUE(verdict("self-moa", R"({"layers":2})").starts_with("layers must be 0 or 1"));
  EXPECT_TRUE(verdict("self-moa", R"({"fan_out":2})").starts_with("fan_out has no effect"));
  EXPECT_TRUE(verdict("self-moa", R"({"choice":"uniform"})").starts_with("choice has no effect"));
  moa::Plan two_layers;
  two_layers.layers = 2;
  EXPECT_EQ(verdict("self-moa", "{}", two_layers), "used");
}

TEST(PlanOptions, OtherPlansAcceptEveryOptionOfTheReleases) {
  for (const char* const plan : {"auto", "fast", "best", "moa", "select"}) {
    EXPECT_EQ(verdict(plan, R"({"layers":0,"fan_out":2,"choice":"distinct","wait_for_all":true})"),
              "used");
  }
}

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
