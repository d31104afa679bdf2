// One run of each plan that goes beyond the paper, among real nodes in virtual time.
#include <gtest/gtest.h>

#include <utility>
#include <variant>
#include <vector>

#include "lab/sim/checkers.h"
#include "lab/sim/experiment.h"

namespace murmur::sim {
namespace {

/// Counts the jobs of one class that each host completes.
class ServedJobs final : public Observer {
 public:
  ServedJobs(std::size_t hosts, queueing::JobClass job_class) : by_host(hosts), class_(job_class) {}

  void on_step(const Step& step) override {
    for (const node::Notice& notice : step.effects.notices) {
      const auto* job = std::get_if<node::JobFinished>(&notice);
      if (job != nullptr && job->completed && job->job_class == class_) { ++by_host[step.host]; }
    }
  }

  std::vector<int> by_host;

 private:
  queueing::JobClass class_;
};

struct OneRun {
  std::vector<int> served;
  double seconds;
};

/// Asks the first host once, under all checkers.
OneRun one_run(WorldOptions options, moa::Plan plan, queueing::JobClass counted) {
  options.reports_tasks = true;
  plan.trace = moa::TraceLevel::Final;
  World world(options);
  Checkers checkers(world, options);
  ServedJobs jobs(options.nodes, counted);
  world.observe(jobs);
  world.submit(Instant(), 0, plan);
  checkers.drain(1h);
  EXPECT_FALSE(checkers.violation()) << checkers.violation()->what;
  EXPECT_TRUE(world.completions().at(0).answered);
  return {std::move(jobs.by_host), to_seconds(world.completions().at(0).ended_at.since_start())};
}

TEST(SimulatedPlans, SamplesAreWrittenOnAllDevicesWithTheBestModel) {
  const WorldOptions three_models{.nodes = 6, .aggregates = false, .models = 3};
  for (const moa::Strategy& strategy : {moa::Strategy::kSelfMoa, moa::Strategy::kSelfMoaSeq}) {
    const OneRun run =
        one_run(three_models, {.strategy = strategy, .samples = 4}, queueing::JobClass::Propose);
    EXPECT_EQ(run.served, (std::vector{0, 0, 2, 0, 0, 2})) << strategy.name;
  }
}

TEST(SimulatedPlans, TheDeviceWithTheLargestModelAggregates) {
  moa::Plan plan = paper_plan(1, 3);
  plan.aggregator = moa::Aggregator::Strongest;
  EXPECT_EQ(one_run({.aggregates = false}, plan, queueing::JobClass::Aggregate).served,
            (std::vector{0, 0, 1, 0}));
}

/// Returns devices that read 100 tokens per second, and write a text of 100 in these times.
WorldOptions devices_that_take(const std::vector<double>& seconds, bool reads_ahead) {
  WorldOptions options{.nodes = seconds.size(), .engines = {}};
  for (const double each : seconds) {
    options.engines.push_back({.service = Distribution::constant(100),
                               .tokens = TokenProfile{{100}, {100 / each}},
                               .reads_ahead = reads_ahead});
  }
  return options;
}

double seconds_saved_by_reading_ahead(const std::vector<double>& seconds) {
  const auto took = [&](bool reads_ahead) {
    return one_run(devices_that_take(seconds, reads_ahead), paper_plan(1, 3),
                   queueing::JobClass::Read)
        .seconds;
  };
  return took(false) - took(true);
}

TEST(SimulatedPlans, AnIdleAggregatorHasReadAllButTheLastProposal) {
  EXPECT_NEAR(seconds_saved_by_reading_ahead({5, 10, 15, 20}), 3, 0.02);
}

TEST(SimulatedPlans, ReadingAheadCostsNothingAmongEqualDevices) {
  EXPECT_GE(seconds_saved_by_reading_ahead({10, 10, 10, 10}), -1e-6);
  EXPECT_GE(seconds_saved_by_reading_ahead({10, 10.1, 10.2, 10.3}), -1e-6);
}

}  // namespace
}  // namespace murmur::sim
