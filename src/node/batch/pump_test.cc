#include "node/batch/pump.h"

#include <gtest/gtest.h>

#include "node/batch/pump_test_support.h"

namespace murmur::batch::test {
namespace {

std::function<Outcome(LineNumber)> always(FailureKind kind) {
  return [kind](LineNumber) { return fails(kind); };
}

std::function<Outcome(LineNumber)> failing_lines(LineNumber first, LineNumber last,
                                                 FailureKind kind) {
  return [=](LineNumber line) { return line >= first && line <= last ? fails(kind) : says("yes"); };
}

std::size_t starts_of(const Rig& rig, LineNumber line) {
  return static_cast<std::size_t>(std::ranges::count(rig.started, line, &StartLine::line));
}

TEST(Pump, UnequalDevicesEachWorkAtTheirSpeed) {
  Rig rig({{"slow", "a", 4s}, {"middle", "b", 2s, 2}, {"fast", "c", 500ms}});
  const File& file = rig.open({650});
  rig.run();
  EXPECT_LT(rig.seconds(), 1.02 * 650 / 3.25);
  EXPECT_NEAR(rig.share(file, "slow").lines, 50, 2);
  EXPECT_EQ(rig.share(file, "fast").lines, file.answers_of("fast"));
  EXPECT_EQ(file.results.size(), 650U);
}

TEST(Pump, MemoryDoesNotGrowWithTheBatch) {
  Rig small({{"desk", "a", 10ms, 4}});
  const File& file = small.open({5000});
  small.run();
  EXPECT_EQ(file.results.size(), 5000U);
  EXPECT_LT(small.kept_max, 90U);

  Rig large({{"desk"}});
  large.open({.lines = 100, .line_bytes = 2U << 20U});
  large.run();
  EXPECT_LT(large.kept_max, 10U);
}

TEST(Pump, ASlowDeviceDoesNotHoldUpTheEnd) {
  Rig rig({{"slow", "a", 1h, 2}, {"fast", "a", 1s}});
  const File& file = rig.open({20});
  rig.run();
  EXPECT_LT(rig.seconds(), 21);
  EXPECT_EQ(file.answers_of("fast"), 20U);
  EXPECT_TRUE(rig.devices[0].running.empty());
}

TEST(Pump, EqualDevicesRepeatNoLine) {
  Rig rig({{"a"}, {"b"}, {"c"}});
  rig.open({100});
  rig.run();
  EXPECT_EQ(rig.started.size(), 100U);
}

TEST(Pump, ASmallBatchIsNotStuckBehindAHugeOne) {
  Rig rig({{"desk", "a", 1s, 2}});
  const File& huge = rig.open({50'000});
  rig.run(100s);
  const File& small = rig.open({10});
  rig.run(15s);
  EXPECT_TRUE(small.end);
  EXPECT_GT(huge.results.size(), 210U);
}

TEST(Pump, AClientGainsNothingByManyBatches) {
  Rig rig({{"desk"}});
  for (int i = 0; i < 5; ++i) { rig.open({.lines = 1000, .client = ClientId{1}}); }
  const File& other = rig.open({.lines = 1000, .client = ClientId{2}});
  rig.run(100s);
  EXPECT_NEAR(static_cast<double>(other.results.size()), 50, 3);
}

TEST(Pump, GivingWayIsNeverAnErrorAndBacksOff) {
  Rig rig({{.name = "desk", .reply = always(FailureKind::QueueFull)}});
  const File& file = rig.open({5});
  rig.run(10min);
  EXPECT_TRUE(file.results.empty());
  EXPECT_LT(rig.devices[0].asked, 700U);
  EXPECT_EQ(rig.share(file, "desk").state, MemberState::Busy);
  EXPECT_EQ(rig.progress(file).trouble, "the batch waits while its devices have other work");
  rig.devices[0].reply = [](LineNumber) { return says("yes"); };
  rig.run(8s);
  EXPECT_EQ(file.answers_of("desk"), 5U);
}

TEST(Pump, ALineThatEndsEnginesIsTriedThreeTimesAndElsewhere) {
  const auto reply = failing_lines(7, 7, FailureKind::EngineFailed);
  Rig rig({{.name = "a", .reply = reply}, {.name = "b", .reply = reply}});
  const File& file = rig.open({20});
  rig.run();
  EXPECT_EQ(file.errors(), 1U);
  EXPECT_EQ(file.results.at(7).error, FailureKind::EngineFailed);
  std::vector<std::string> tried;
  for (const StartLine& start : rig.started) {
    if (start.line == 7) { tried.push_back(start.members[0]); }
  }
  ASSERT_EQ(tried.size(), 3U);
  EXPECT_NE(tried[0], tried[1]);
}

TEST(Pump, MembersThatFailEveryLineBurnNone) {
  for (const FailureKind kind : {FailureKind::EngineFailed, FailureKind::BadRequest}) {
    Rig rig({{.name = "a", .reply = always(kind)},
             {.name = "b", .reply = always(kind)},
             {.name = "c", .reply = always(kind)},
             {"sound"}});
    const File& file = rig.open({300});
    rig.run();
    EXPECT_EQ(file.answers_of("sound"), 300U);
    EXPECT_LT(rig.seconds(), 305);
    EXPECT_EQ(rig.share(file, "a").state, MemberState::LeftOut);
  }
}

TEST(Pump, WaitsAndSaysSoIfItsOnlyMemberFailsEveryLine) {
  Rig rig({{.name = "desk", .reply = always(FailureKind::EngineFailed)}});
  const File& file = rig.open({1000});
  rig.run(5h);
  EXPECT_TRUE(file.results.empty());
  EXPECT_EQ(rig.progress(file).trouble,
            "the batch waits because desk fails one line after another: it went wrong");
  rig.devices[0].reply = [](LineNumber) { return says("yes"); };
  rig.run();
  EXPECT_EQ(file.answers_of("desk"), 1000U);
}

TEST(Pump, ARunOfFailingLinesEndsAndTheOthersAreAnswered) {
  for (const LineNumber first : {1U, 100U, 261U}) {
    Rig rig(
        {{.name = "desk", .reply = failing_lines(first, first + 39, FailureKind::NoProposals)}});
    const File& file = rig.open({300});
    rig.run();
    EXPECT_EQ(file.errors(), 40U);
    EXPECT_EQ(file.answers_of("desk"), 260U);
  }
}

TEST(Pump, FailingLinesThatFillTheWindowLetTheOthersPass) {
  for (const auto& [last, bytes] : {std::pair(400U, 100U), std::pair(6U, 3U << 20U)}) {
    Rig rig({{.name = "desk", .reply = failing_lines(1, last, FailureKind::EngineFailed)}});
    const File& file = rig.open({.lines = last + 100, .line_bytes = bytes});
    rig.run();
    EXPECT_EQ(file.answers_of("desk"), 100U);
    EXPECT_EQ(file.errors(), last);
    EXPECT_LT(rig.kept_max, 90U);
  }
}

TEST(Pump, ALineThatAlwaysLosesItsPeerEnds) {
  Rig rig({{.name = "attic", .reply = failing_lines(3, 3, FailureKind::EngineUnavailable)}});
  const File& file = rig.open({20});
  rig.run(10min);
  EXPECT_EQ(file.answers_of("attic"), 19U);
  EXPECT_EQ(file.errors(), 1U);
  EXPECT_EQ(starts_of(rig, 3), 8U);
}

TEST(Pump, APeerThatIsLostWithEveryLineBurnsNone) {
  Rig rig({{.name = "attic", .reply = always(FailureKind::EngineUnavailable)}});
  const File& file = rig.open({200});
  rig.run(10min);
  EXPECT_TRUE(file.results.empty());
}

TEST(Pump, ANodeWithoutAModelPassesOnOnlyTheLinesThatNameOne) {
  for (const Models models : {Models::Any, Models::Best, Models::Agreeing}) {
    Rig rig({{"attic"}, {.name = "desk", .model = "", .is_own = true}});
    const File& file = rig.open({.lines = 40, .models = models, .reach = [](LineNumber line) {
                                   return line % 4 == 0 ? Reach::Named : Reach::OneMember;
                                 }});
    rig.run();
    EXPECT_EQ(file.answers_of("attic"), 30U);
    EXPECT_EQ(file.answers_of("desk"), 10U);
    EXPECT_EQ(rig.devices[1].asked, 10U);
  }
}

TEST(Pump, EachBatchThatNamesAModelKeepsALineOpen) {
  Rig rig({{.name = "desk", .line_time = 1h, .is_own = true}});
  for (int i = 0; i < 3; ++i) {
    rig.open({.lines = 5, .reach = [](LineNumber) { return Reach::Named; }});
  }
  rig.run(1min);
  std::set<BatchId> batches;
  for (const StartLine& line : rig.started) { batches.insert(line.batch); }
  EXPECT_EQ(batches.size(), 3U);
}

TEST(Pump, APlanOfSeveralMembersDoesWithoutBusyOnesButWaitsForTheBest) {
  Rig rig({{.name = "a", .jobs = 1}, {.name = "b", .jobs = 1}, {"c"}});
  rig.open({.lines = 1, .reach = [](LineNumber) { return Reach::AllMembers; }});
  rig.run();
  EXPECT_EQ(rig.started.at(0).members, (std::vector<std::string>{"a", "c"}));
}

TEST(Pump, ABadRequestEndsAtOnce) {
  const auto reply = failing_lines(10, 60, FailureKind::BadRequest);
  Rig rig({{.name = "a", .reply = reply}, {.name = "b", .reply = reply}});
  const File& file = rig.open({70});
  rig.run(15s);
  EXPECT_TRUE(file.end);
  EXPECT_EQ(file.errors(), 51U);
  EXPECT_EQ(starts_of(rig, 30), 1U);
}

TEST(Pump, ABatchOfBadRequestsEndsQuickly) {
  Rig rig({{.name = "a", .reply = always(FailureKind::BadRequest)},
           {.name = "b", .reply = always(FailureKind::BadRequest)}});
  const File& file = rig.open({200});
  rig.run(5s);
  EXPECT_EQ(file.errors(), 200U);
}

TEST(Pump, ALongLineGoesToALargerContextAndFailsOnlyAtTheLargest) {
  const auto too_long_from = [](LineNumber first) {
    return failing_lines(first, 20, FailureKind::ContextExceeded);
  };
  Rig rig({{"a", "a", 1s, 1, 2048, too_long_from(10)},
           {"b", "b", 1s, 1, 2048, too_long_from(10)},
           {"roomy", "c", 5s, 1, 8192, too_long_from(20)}});
  const File& file = rig.open({30});
  rig.run();
  EXPECT_EQ(file.errors(), 1U);
  EXPECT_EQ(file.results.at(20).member, "roomy");
  EXPECT_EQ(file.results.at(15).member, "roomy");
  EXPECT_EQ(starts_of(rig, 15), 2U);
}

TEST(Pump, LinesForTheOwnModelStayThereWhateverThePolicy) {
  Rig rig({{"attic"}, {.name = "desk", .model = "small", .is_own = true}});
  const File& file = rig.open({.lines = 40, .models = Models::Best, .reach = [](LineNumber line) {
                                 return line % 4 == 0 ? Reach::OwnModel : Reach::OneMember;
                               }});
  rig.run();
  for (const auto& [line, result] : file.results) {
    EXPECT_EQ(result.member, line % 4 == 0 ? "desk" : "attic");
  }
}

TEST(Pump, APlanOfSeveralMembersGetsAllPermittedOnes) {
  for (const Models models : {Models::Any, Models::Best}) {
    Rig rig({{"a"}, {"copy"}, {"weak", "small"}});
    rig.open({.lines = 5, .models = models, .reach = [](LineNumber) { return Reach::AllMembers; }});
    rig.run();
    ASSERT_EQ(rig.started.size(), 5U);
    EXPECT_EQ(rig.started.back().members.size(), models == Models::Any ? 3U : 2U);
  }
}

TEST(Pump, AFailedWritePausesTheBatchAndLosesNothing) {
  Rig rig({{"desk"}});
  const File& file = rig.open({30});
  rig.run(10500ms);
  rig.write_failure = "the disk is full";
  rig.run(1h);
  EXPECT_EQ(rig.progress(file).lines_left, 20U);
  EXPECT_EQ(rig.progress(file).seconds_left, std::nullopt);
  EXPECT_EQ(rig.progress(file).trouble,
            "the batch is paused until its results can be stored: the disk is full");
  EXPECT_LT(rig.started.size(), 15U);
  rig.write_failure = {};
  rig.run();
  EXPECT_EQ(file.answers_of("desk"), 30U);
  EXPECT_EQ(rig.started.size(), 30U);
}

TEST(Pump, AFailedReadIsRepeated) {
  Rig rig({{"desk"}});
  rig.read_failure = "input/output error";
  const File& file = rig.open({3});
  rig.run(1min);
  EXPECT_FALSE(file.end);
  EXPECT_FALSE(rig.progress(file).trouble.empty());
  rig.read_failure = {};
  rig.run();
  EXPECT_EQ(file.results.size(), 3U);
}

TEST(Pump, GoesOnAfterRestartsAtAnyMoment) {
  Rig rig({{"a", "a", 100ms, 2}, {"b", "b", 70ms}});
  const File& file = rig.open({300});
  for (int i = 0; i < 200 && !file.end; ++i) {
    rig.run(100ms + i * 1ms);
    rig.restart();
  }
  ASSERT_TRUE(file.end);
  EXPECT_EQ(rig.share(file, "a").lines + rig.share(file, "b").lines, 300U);
}

TEST(Pump, CancellingKeepsWhatIsAnsweredAndStopsTheRest) {
  Rig rig({{"desk"}});
  const File& file = rig.open({100});
  rig.run(3003ms);  // the third result is on its way to the disk
  rig.tell(BatchCancelled{file.id});
  EXPECT_TRUE(rig.devices[0].running.empty());
  rig.run();
  ASSERT_TRUE(file.end);
  EXPECT_EQ(file.end->ending, Ending::Cancelled);
  EXPECT_EQ(file.results.size(), 3U);
}

TEST(Pump, ABatchExpires) {
  Rig rig({{"desk"}});
  const File& late = rig.open({.lines = 100, .time_left = -1s});
  const File& file = rig.open({.lines = 100, .time_left = 10500ms});
  rig.run();
  ASSERT_TRUE(file.end && late.end);
  EXPECT_EQ(file.end->ending, Ending::Expired);
  EXPECT_EQ(file.results.size(), 10U);
  EXPECT_EQ(late.end->ending, Ending::Expired);
  EXPECT_TRUE(late.results.empty());
}

TEST(Pump, ARemovedBatchLeavesNothingBehind) {
  Rig rig({{"desk"}});
  const File& file = rig.open({100});
  rig.run(2500ms);
  rig.tell(BatchRemoved{file.id});
  rig.run();
  EXPECT_TRUE(rig.devices[0].running.empty());
  EXPECT_FALSE(file.end);
}

TEST(Pump, TheTimeLeftFollowsTheSpeed) {
  Rig rig({{"a"}, {"b"}});
  const File& file = rig.open({1000});
  EXPECT_EQ(rig.progress(file).seconds_left, std::nullopt);
  rig.run(100s);
  EXPECT_NEAR(rig.progress(file).seconds_left.value_or(0), 400, 20);
  rig.devices[1].is_present = false;
  rig.run(100s);
  EXPECT_NEAR(rig.progress(file).seconds_left.value_or(0), 700, 35);
  EXPECT_EQ(rig.share(file, "b").state, MemberState::Away);
}

}  // namespace
}  // namespace murmur::batch::test
