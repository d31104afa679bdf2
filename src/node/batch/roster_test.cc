// Which models answer a batch.
#include <gtest/gtest.h>

#include "base/rng.h"
#include "node/batch/pump_test_support.h"

namespace murmur::batch::test {
namespace {

/// One line in 25 has the rare label.
Outcome right_label(LineNumber line) { return says(Rng(line).below(25) == 0 ? "spam" : "ham"); }

Rig large_and_small(std::function<Outcome(LineNumber)> small) {
  return Rig({{.name = "attic", .reply = right_label},
              {.name = "desk", .model = "small", .line_time = 500ms, .reply = std::move(small)}});
}

TEST(OnlyTheBest, UsesItsCopiesAndNoOtherModel) {
  Rig rig({{"attic"}, {"copy"}, {"desk", "small"}});
  const File& file = rig.open({20, Models::Best});
  rig.run();
  EXPECT_EQ(file.answers_of("copy"), 10U);
  EXPECT_EQ(rig.devices[2].asked, 0U);
  EXPECT_EQ(rig.share(file, "desk").reason, "only the best model, large, may answer these lines");
}

TEST(OnlyTheBest, WaitsForItAndSaysSoAlsoAfterARestart) {
  Rig rig({{"attic"}, {"desk", "small"}});
  const File& file = rig.open({20, Models::Best});
  rig.run(5s);
  rig.devices[0].is_present = false;
  for (int life = 0; life < 2; ++life) {
    rig.run(1h);
    EXPECT_TRUE(rig.progress(file).trouble.starts_with(
        "the batch waits for its best model, large, because attic is away"));
    rig.restart();
  }
  rig.devices[0].is_present = true;
  rig.run();
  EXPECT_EQ(file.answers_of("attic"), 20U);
}

TEST(OnlyTheBest, SaysThatItsDeviceRunsAnotherModelNow) {
  Rig rig({{"attic"}});
  const File& file = rig.open({20, Models::Best});
  rig.run(5s);
  rig.devices[0].model = "other";
  rig.run(1min);
  EXPECT_TRUE(rig.progress(file).trouble.starts_with(
      "the batch waits for its best model, large, because attic now runs other"));
  EXPECT_LE(file.results.size(), 5U);
}

TEST(OnlyTheBest, ChangesToABetterModelThatComes) {
  Rig rig({{.name = "attic", .is_present = false}, {"desk", "small"}});
  const File& file = rig.open({30, Models::Best});
  rig.run(5500ms);
  rig.devices[0].is_present = true;
  rig.run();
  EXPECT_LE(file.answers_of("desk"), 6U);
  EXPECT_EQ(file.results.size(), 30U);
}

TEST(OnlyTheBest, FirstLearnsTheModelOfAPeerThatWasNamedByHand) {
  Rig rig({{.name = "attic", .is_model_known = false}, {"desk", "small"}});
  const File& file = rig.open({10, Models::Best});
  rig.run(5s);
  rig.devices[0].is_model_known = false;
  rig.restart();
  rig.run();
  EXPECT_EQ(file.answers_of("attic"), 10U);
}

TEST(OnlyTheBest, ChoosesAgainIfItsMemoryIsDamaged) {
  for (const char* memory : {"1:1 5:lar", "1:1 99999999999:x ", "rubbish", "1:9 "}) {
    Rig rig({{"attic"}});
    const File& file = rig.open({.lines = 3, .models = Models::Best, .memory = memory});
    rig.run(1min);
    EXPECT_EQ(file.results.size(), 3U) << memory;
  }
}

TEST(Agreeing, AdmitsAModelThatAgreesAndKeepsTheBestAnswersOfTheSample) {
  Rig rig = large_and_small(right_label);
  const File& file = rig.open({2000, Models::Agreeing});
  rig.run(20s);
  EXPECT_EQ(rig.share(file, "desk").state, MemberState::Sampling);
  EXPECT_GT(rig.share(file, "desk").compared, 10U);
  EXPECT_EQ(file.answers_of("desk"), 0U);
  rig.run();
  EXPECT_GT(file.answers_of("desk"), 1000U);
  const Share share = rig.share(file, "desk");
  EXPECT_EQ(share.state, MemberState::Working);
  EXPECT_EQ(share.agreed, share.compared);
  EXPECT_LT(share.compared, 90U);
}

TEST(Agreeing, IsNotFooledByTheMostCommonLabelAndDoesNotSlowTheBest) {
  Rig rig = large_and_small([](LineNumber) { return says("ham"); });
  const File& file = rig.open({1000, Models::Agreeing});
  rig.run();
  EXPECT_EQ(file.answers_of("attic"), 1000U);
  EXPECT_EQ(rig.devices[0].asked, 1000U);
  EXPECT_LT(rig.seconds(), 1000.1);
  EXPECT_EQ(rig.share(file, "desk").reason,
            "it differs too often from large on lines with a less common answer");
}

TEST(Agreeing, IsNotFooledByAnEasyBeginning) {
  const auto label = [](LineNumber line) { return says(line % 2 == 0 ? "even" : "odd"); };
  Rig rig = large_and_small([&](LineNumber line) { return line <= 200 ? label(line) : says("?"); });
  rig.devices[0].reply = label;
  const File& file = rig.open({1000, Models::Agreeing});
  rig.run();
  EXPECT_EQ(file.answers_of("desk"), 0U);
  EXPECT_TRUE(rig.share(file, "desk").reason.starts_with("it agreed with large on only"));
}

TEST(Agreeing, LeavesOthersOutOfFreeText) {
  Rig rig = large_and_small(right_label);
  rig.devices[0].reply = [](LineNumber) { return Answer{}; };
  const File& file = rig.open({20, Models::Agreeing});
  rig.run();
  EXPECT_EQ(rig.devices[1].asked, 0U);
  EXPECT_EQ(rig.share(file, "desk").state, MemberState::LeftOut);
  EXPECT_TRUE(rig.share(file, "desk").reason.starts_with("the answers are free text"));
}

TEST(Agreeing, SpotChecksDropAModelThatGetsWorse) {
  Rig rig = large_and_small(right_label);
  const File& file = rig.open({3000, Models::Agreeing});
  rig.run(400s);
  const std::size_t before = file.answers_of("desk");
  ASSERT_GT(before, 0U);
  rig.devices[1].reply = [](LineNumber) { return says("?"); };
  rig.run();
  EXPECT_EQ(rig.share(file, "desk").state, MemberState::LeftOut);
  EXPECT_LT(file.answers_of("desk"), before + 400);
}

TEST(Agreeing, KeepsItsVerdictsOverARestart) {
  Rig rig = large_and_small(right_label);
  rig.devices.push_back({.name = "pi", .model = "tiny"});
  const File& file = rig.open({3000, Models::Agreeing});
  rig.run(400s);
  rig.restart();
  const std::size_t answers = file.answers_of("desk");
  const std::size_t asked = rig.devices[2].asked;
  rig.run(5s);
  EXPECT_GT(file.answers_of("desk"), answers + 5);
  EXPECT_EQ(rig.devices[2].asked, asked);
  EXPECT_EQ(rig.share(file, "pi").state, MemberState::LeftOut);
}

TEST(Agreeing, ASampleThatNeverEndsHoldsNothingUp) {
  Rig rig = large_and_small(right_label);
  rig.devices[1].line_time = 100h;
  rig.open({1000, Models::Agreeing});
  rig.run();
  EXPECT_LT(rig.seconds(), 1000.1);
  EXPECT_LT(rig.kept_max, 120U);
}

}  // namespace
}  // namespace murmur::batch::test
