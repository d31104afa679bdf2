// How much faster equal devices serve one client that keeps many requests open.
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "lab/sim/experiment.h"
#include "lab/sim/world.h"

namespace murmur::sim {
namespace {

/// Keeps `open` requests open at the first host. Returns the answers per second.
double answers_per_s(World& world, const moa::Plan& plan, std::size_t open) {
  const Instant begin = world.now() + 10s;
  constexpr Duration kWindow = 50s;
  while (world.now() < begin + kWindow) {
    while (world.open_prompts() < open) { world.submit(world.now(), 0, plan); }
    EXPECT_TRUE(world.step());
  }
  double answers = 0;
  for (const Completion& done : world.completions()) {
    EXPECT_TRUE(done.answered);
    if (done.ended_at >= begin) { ++answers; }
  }
  return answers / to_seconds(kWindow);
}

double speed_up(WorldOptions options, const moa::Plan& plan, std::size_t open) {
  options.models = 1;
  options.queue_limits = {};
  const auto rate = [&](std::size_t nodes) {
    WorldOptions some = options;
    some.nodes = nodes;
    World world(some);
    return answers_per_s(world, plan, open);
  };
  return rate(options.nodes) / rate(1);
}

std::vector<moa::Plan> usual_plans() {
  return {{.kind = moa::Wanted::Anything},
          {.kind = moa::Wanted::Number},
          {.strategy = moa::Strategy::kFast, .kind = moa::Wanted::Number}};
}

TEST(Throughput, FourEqualDevicesServeEveryKindOfRequestNearlyFourTimesAsFast) {
  for (const moa::Plan& plan : usual_plans()) {
    for (const bool aggregates : {false, true}) {
      EXPECT_GE(speed_up({.aggregates = aggregates}, plan, 12), 3.6);
    }
    const EngineModel shared_processor{.slowdown = {1, 2, 3, 4}};
    EXPECT_GE(speed_up({.slots = 4, .engines = {shared_processor}, .aggregates = false}, plan, 12),
              3.6);
  }
}

TEST(Throughput, ThirtyTwoDevicesThatFoundEachOtherServeTwentyEightTimesAsFast) {
  const WorldOptions options{
      .nodes = 32, .gossip = membership::Config{}, .aggregates = false, .models = 1};
  for (const moa::Plan& plan : usual_plans()) {
    World world(options);
    world.run_until(Instant(60s));
    const double times = answers_per_s(world, plan, 64);  // one device answers one per second
    GTEST_LOG_(INFO) << plan.strategy.name << ": " << times << " times as fast";
    EXPECT_GE(times, 28);
  }
}

/// Collects the warnings about a plan.
class PlanWarnings final : public Observer {
 public:
  void on_step(const Step& step) override {
    for (const node::Notice& notice : step.effects.notices) {
      if (const auto* plan = std::get_if<node::PlanUnstable>(&notice)) {
        texts.push_back(plan->advice.text());
      }
    }
  }

  std::vector<std::string> texts;
};

/// Every user asks `moa` with M = 1 and k = 3, which is five jobs of a second.
std::vector<std::string> warnings_at(double offered_load) {
  World world({});
  PlanWarnings warnings;
  world.observe(warnings);
  for (int i = 0; i < 60; ++i) {
    for (std::size_t host = 0; host < world.nodes(); ++host) {
      world.submit(Instant(from_seconds(5 * i / offered_load)), host, paper_plan(1, 3));
    }
  }
  world.run_until(Instant(1h));
  return warnings.texts;
}

TEST(Throughput, MoaWarnsOnlyIfItCannotBeStable) {
  EXPECT_EQ(warnings_at(0.7), std::vector<std::string>());
  const std::vector<std::string> warnings = warnings_at(1.5);
  ASSERT_FALSE(warnings.empty());
  EXPECT_TRUE(warnings.front().starts_with("with M = 1 and k = 3")) << warnings.front();
}

}  // namespace
}  // namespace murmur::sim
