// The cost to the others of a member that is far too slow, or that never finishes.
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "lab/sim/world.h"

namespace murmur::sim {
namespace {

EngineModel device(double tokens_per_s) {
  EngineModel engine;
  engine.service = Distribution::log_normal(200, 0.3);  // tokens of an answer
  engine.tokens = TokenProfile{{200}, {tokens_per_s}};
  return engine;
}

/// Returns the median latency of a hundred questions, one at a time, to three like nodes in turn,
/// if there is a fourth with this speed.
Duration median_latency(moa::Strategy strategy, double fourth_tokens_per_s) {
  WorldOptions options;
  options.engines = {device(20), device(20), device(20), device(fourth_tokens_per_s)};
  World world(options);
  moa::Plan plan;
  plan.strategy = strategy;
  for (std::size_t i = 0; i < 100; ++i) { world.submit(Instant(i * 1000s), i % 3, plan); }
  world.run_until(Instant(100'000s));
  std::vector<Duration> latencies;
  for (const Completion& completion : world.completions()) {
    EXPECT_TRUE(completion.answered);
    latencies.push_back(completion.ended_at - completion.submitted_at);
  }
  EXPECT_EQ(latencies.size(), 100U);
  std::ranges::nth_element(latencies, latencies.begin() + 50);
  return latencies[50];
}

TEST(SlowMember, CostsTheOthersAtMostAFifthOfTheirMedianLatency) {
  for (const moa::Strategy& strategy : {moa::Strategy::kAuto, moa::Strategy::kSelect}) {
    const Duration usual = median_latency(strategy, 20);
    const Duration with_slow_one = median_latency(strategy, 0.01);
    EXPECT_LE(to_seconds(with_slow_one) / to_seconds(usual), 1.2) << strategy.name;
  }
}

}  // namespace
}  // namespace murmur::sim
