// The scheduler of a run among real nodes, in virtual time. With --gtest_output=json, these tests
// give the figures of docs/research/simulation.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "answers/tuning.h"
#include "lab/sim/check_batches.h"
#include "lab/sim/check_requests.h"
#include "lab/sim/many_tasks_test_support.h"

namespace murmur::sim {
namespace {

constexpr std::uint32_t kTasks = 200;
constexpr std::size_t kSlowest = 0;
constexpr std::size_t kFastest = 3;

/// Measures the only run of a world.
class TaskMeter final : public Observer {
 public:
  void on_step(const Step& step) override {
    for (const node::Notice& notice : step.effects.notices) {
      if (std::holds_alternative<node::TaskBegun>(notice)) { ++open_; }
      if (const auto* ended = std::get_if<node::TaskEnded>(&notice)) {
        --open_;
        done += ended->outcome == moa::ProposalOutcome::Done ? 1 : 0;
      }
      open_max = std::max(open_max, open_);
    }
    for (const node::Action& action : step.effects.actions) {
      const auto* end = std::get_if<node::ReplyEnd>(&action);
      if (end != nullptr && end->trace) { listed = end->trace->layers.front().proposals.size(); }
    }
  }

  std::size_t done = 0;
  std::size_t open_max = 0;
  std::size_t listed = 0;  // attempts in the run's trace
  double seconds = 0;
  std::uint64_t events = 0;

 private:
  std::size_t open_ = 0;
};

TaskMeter run_tasks(WorldOptions options, std::size_t asked, std::uint32_t tasks,
                    const std::vector<Fault>& faults = {}) {
  options.reports_tasks = true;
  options.network = *network_profile("lan");
  World world(options);
  TaskMeter meter;
  CheckTasks once(options.nodes);
  CheckBounds bounds(options.nodes, options.slots, options.queue_limits);
  for (Observer* observer : std::vector<Observer*>{&meter, &once, &bounds}) {
    world.observe(*observer);
  }
  world.start_faults(faults);
  moa::Plan plan = test::plan_of_tasks(tasks);
  plan.trace = moa::TraceLevel::Final;
  world.submit(Instant(), asked, plan);
  while (world.step()) {}
  EXPECT_FALSE(once.violation()) << once.violation()->what;
  EXPECT_FALSE(bounds.violation()) << bounds.violation()->what;
  EXPECT_EQ(meter.done, tasks);
  EXPECT_TRUE(world.completions().at(0).answered);
  meter.seconds = to_seconds(world.completions().at(0).ended_at.since_start());
  meter.events = world.events();
  return meter;
}

/// Returns the tasks that a device ends per second while all of its slots are taken.
double tasks_per_s(const WorldOptions& options, std::size_t host) {
  const double batch_s =
      options.engines[host].mean_s(queueing::JobClass::Propose, 1, options.slots);
  return static_cast<double>(options.slots) / batch_s;
}

double tasks_per_s(const WorldOptions& options) {
  double all = 0;
  for (std::size_t host = 0; host < options.nodes; ++host) { all += tasks_per_s(options, host); }
  return all;
}

/// Returns a run's time over the ideal, in which every slot works until the very end.
double over_ideal(const WorldOptions& options, std::size_t asked) {
  return run_tasks(options, asked, kTasks).seconds / (kTasks / tasks_per_s(options));
}

/// Returns the figure, and has it appear in the test's report.
double reported(const std::string& name, double figure) {
  testing::Test::RecordProperty(name, std::to_string(figure));
  return figure;
}

void expect_nearly_ideal(const WorldOptions& options) {
  EXPECT_LE(reported("asked_at_slowest", over_ideal(options, kSlowest)), 1.1);
  EXPECT_LE(reported("asked_at_fastest", over_ideal(options, kFastest)), 1.1);
}

WorldOptions with_unknown_speeds(WorldOptions options) {
  options.knows_speeds = false;
  return options;
}

TEST(ManyTasks, TakeNearlyTheIdealTime) { expect_nearly_ideal(test::unequal_devices()); }

TEST(ManyTasks, TakeNearlyTheIdealTimeIfNoSpeedIsKnown) {
  expect_nearly_ideal(with_unknown_speeds(test::unequal_devices()));
}

TEST(ManyTasks, TakeNearlyTheIdealTimeWithFourSlots) {
  expect_nearly_ideal(test::unequal_devices(4));
}

TEST(ManyTasks, TakeNearlyTheIdealTimeWithFourSlotsIfNoSpeedIsKnown) {
  expect_nearly_ideal(with_unknown_speeds(test::unequal_devices(4)));
}

TEST(ManyTasks, OfVaryingLengthTakeNearlyTheIdealTimeOnAverage) {
  constexpr std::uint64_t kSeeds = 10;
  WorldOptions options = test::unequal_devices();
  for (EngineModel& engine : options.engines) {
    engine.service = Distribution::log_normal(test::kTaskTokens, 1);
  }
  for (const std::size_t asked : {kSlowest, kFastest}) {
    double sum = 0;
    for (options.seed = 1; options.seed <= kSeeds; ++options.seed) {
      sum += over_ideal(options, asked);
    }
    EXPECT_LE(reported(asked == kSlowest ? "asked_at_slowest" : "asked_at_fastest", sum / kSeeds),
              1.1);
  }
}

TEST(ManyTasks, AreSharedByTheOthersIfTheFastestMemberFailsForGood) {
  constexpr double kFailsAtSeconds = 101;
  const WorldOptions options = test::unequal_devices();
  const double lost = tasks_per_s(options, kFastest);
  const double ideal = (kTasks - kFailsAtSeconds * lost) / (tasks_per_s(options) - lost);
  for (const FaultKind kind : {FaultKind::Crash, FaultKind::EngineStuck}) {
    const Fault fault{Instant(from_seconds(kFailsAtSeconds)), kind, kFastest, 1h};
    const double seconds = run_tasks(options, kSlowest, kTasks, {fault}).seconds;
    EXPECT_LE(reported(kind == FaultKind::Crash ? "crashes" : "hangs", seconds / ideal), 1.1);
  }
}

TEST(ManyTasks, TenThousandNeedNoMoreRoomThanAThousandAndNoMoreEventsEach) {
  const TaskMeter few = run_tasks(test::unequal_devices(), kSlowest, 1'000);
  const TaskMeter many = run_tasks(test::unequal_devices(), kSlowest, 10'000);
  EXPECT_EQ(many.open_max, moa::kTuning.scheduling.window);
  EXPECT_EQ(many.listed, few.listed);
  EXPECT_LE(many.events, 10 * few.events + few.events / 10);
}

}  // namespace
}  // namespace murmur::sim
