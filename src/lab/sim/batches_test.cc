// Batches among real nodes, in virtual time.
#include "lab/sim/batches.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "lab/sim/check_batches.h"
#include "lab/sim/checkers.h"
#include "lab/sim/history_test_support.h"

namespace murmur::sim {
namespace {

/// A world with batches, under all checkers.
class CheckedBatches final : public Observer {
 public:
  CheckedBatches(const WorldOptions& options, BatchLoad load) : world(options) {
    world.start_batches(std::move(load));
    checkers_.emplace(world, options);
    world.observe(*this);
  }

  void finish() {
    checkers_->drain(std::chrono::hours(5));
    EXPECT_EQ(checkers_->violation().value_or(Violation{}).what, "");
  }

  void on_step(const Step& /*step*/) override {}
  void on_batch(const BatchNews& news) override {
    if (std::holds_alternative<batch::EndBatch>(news.what)) { ended_at = news.at; }
    if (const auto* stored = std::get_if<BatchNews::Stored>(&news.what)) {
      writers[stored->line] = stored->result.error ? "error" : stored->result.model;
    }
  }
  [[nodiscard]] std::size_t lines_of(const std::string& model) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(writers, [&](const auto& it) { return it.second == model; }));
  }

  World world;
  Instant ended_at;
  std::map<batch::LineNumber, std::string> writers;

 private:
  std::optional<Checkers> checkers_;
};

/// Returns the lines per second of a batch over the sum of what each member could do alone.
double share_of_summed_throughput(std::size_t slots, double cv, std::string_view network) {
  constexpr std::uint32_t kLines = 1500;
  WorldOptions options{.slots = slots, .engines = {}, .network = *network_profile(network)};
  double summed = 0;
  for (const double seconds : {4.0, 1.0, 0.5, 0.25}) {
    const EngineModel& engine = options.engines.emplace_back(EngineModel{
        .service = cv > 0 ? Distribution::log_normal(seconds, cv) : Distribution::constant(seconds),
        .slowdown = {1, 1.25, 1.5, 1.75}});
    summed += static_cast<double>(slots) / engine.mean_s(queueing::JobClass::Propose, 0, slots);
  }
  CheckedBatches run(options, {{{.lines = kLines}}});
  run.finish();
  const double share = kLines / to_seconds(run.ended_at.since_start()) / summed;
  ::testing::Test::RecordProperty("slots_" + std::to_string(slots) + (cv > 0 ? "_varying" : ""),
                                  std::to_string(share));
  return share;
}

TEST(Batches, UnequalMembersReachNineTenthsOfTheirSummedThroughput) {
  EXPECT_GE(share_of_summed_throughput(1, 0, "lan"), 0.9);
  EXPECT_GE(share_of_summed_throughput(4, 0, "wifi"), 0.9);
  EXPECT_GE(share_of_summed_throughput(4, 1, "wifi"), 0.9);
}

TEST(Batches, AnOwnerIsAnsweredAsOnAnIdleDevice) {
  const EngineModel engine{.service = Distribution::constant(10), .slowdown = {1, 2}};
  CheckedBatches run({.nodes = 2, .slots = 2, .engines = {engine}}, {{{.lines = 20}}});
  run.world.run_until(Instant(25s));
  for (const std::size_t host : {0U, 1U}) { run.world.submit(Instant(25s), host, {.layers = 0}); }
  run.finish();
  ASSERT_EQ(run.world.completions().size(), 2U);
  for (const Completion& done : run.world.completions()) {
    EXPECT_NEAR(to_seconds(done.ended_at - done.submitted_at), 10, 0.001);
  }
  EXPECT_EQ(run.lines_of("model-1") + run.lines_of("model-2"), 20U);
}

/// The third host has the best model.
WorldOptions three_sizes() { return {.nodes = 3, .aggregates = false}; }

TEST(Batches, OutliveCrashesAndAFullDiskWithTheirBestModel) {
  WorldOptions options = three_sizes();
  options.gossip.emplace();
  CheckedBatches run(options, {{{.at = Instant(30s), .lines = 100, .models = batch::Models::Best}},
                               {{0, Instant(45s), Instant(60s)}}});
  run.world.start_faults({{Instant(40s), FaultKind::Crash, 0, 1s},
                          {Instant(70s), FaultKind::Crash, 2, 100s},
                          {Instant(90s), FaultKind::Crash, 0, 1s}});
  run.world.run_until(Instant(150s));
  const batch::Progress progress = run.world.batches()->progress(0).value_or(batch::Progress{});
  EXPECT_TRUE(progress.trouble.starts_with("the batch waits for its best model, model-3"));
  run.finish();
  EXPECT_EQ(run.lines_of("model-3"), 100U);
}

TEST(Batches, OnlyModelsThatAgreeTakePart) {
  CheckedBatches run(three_sizes(), {.batches = {{.lines = 300, .models = batch::Models::Agreeing}},
                                     .habits = {Habit::Usual, Habit::Right, Habit::Right}});
  run.finish();
  EXPECT_EQ(run.lines_of("model-1"), 0U);
  EXPECT_GT(run.lines_of("model-2"), 100U);
}

TEST(Batches, NoPlanFallsBackOnAnOwnModelThatIsNotPermitted) {
  for (const moa::Strategy* strategy : moa::kStrategies) {
    const BatchPlan plan{
        .lines = 3, .models = batch::Models::Best, .all_share = 1, .plan = {.strategy = *strategy}};
    CheckedBatches run(three_sizes(), {{plan}});
    run.finish();
    EXPECT_EQ(run.lines_of("model-3"), 3U) << strategy->name;
  }
}

/// Returns the objection to a batch of two lines with only the best model, after these writes.
std::string objection_to(const std::vector<decltype(BatchNews::what)>& writes) {
  CheckBatches checker(1, {{{.lines = 2, .models = batch::Models::Best}}});
  checker.on_batch({{}, 0, batch::MembersListed{{}, {{.model = "model-3"}, {.model = "model-1"}}}});
  checker.on_batch({{}, 0, batch::StoreMemory{}});
  checker.on_batch({{}, 0, batch::MembersListed{{}, {{.model = "model-1"}}}});
  for (const auto& write : writes) { checker.on_batch({{}, 0, write}); }
  return checker.violation().value_or(Violation{}).what;
}

TEST(CheckBatches, ObjectsToLinesThatAreDoubledLostOrNotPermitted) {
  const BatchNews::Stored first{2, {1, batch::AttemptId{1}, "model-3"}};
  EXPECT_EQ(objection_to({first, first}), "");
  EXPECT_EQ(objection_to({first, BatchNews::Stored{2, {2, batch::AttemptId{1}, "model-3"}}}),
            "node-1: batch 1: line 2 ends twice");
  EXPECT_EQ(objection_to({batch::EndBatch{.progress = {.lines_left = 2}}}),
            "node-1: batch 1: it ends while 2 lines are left");
  EXPECT_EQ(objection_to({BatchNews::Stored{4, {.model = "model-1"}}}),
            "node-1: batch 1: line 4 is answered by model-1, which is not permitted");
  EXPECT_EQ(objection_to({BatchNews::Stored{4, {.error = FailureKind::QueueFull}}}),
            "node-1: batch 1: line 4 fails because a member was busy or away");
}

TEST(CheckBatches, ObjectsToALineThatDoesNotGiveWay) {
  CheckBatches checker(1, {});
  test::History history(checker);
  history.real_step(node::EngineReady{});
  history.real_step(node::PlainSubmitted{RequestId{1}, {.is_background = true}});
  node::Effects with_cancellation;
  history.core().step(history.now(), test::asked(2), with_cancellation);
  EXPECT_FALSE(checker.violation());
  history.step(test::asked(2), {});
  EXPECT_TRUE(checker.violation());
}

}  // namespace
}  // namespace murmur::sim
