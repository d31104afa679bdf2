#include "answers/helpers/poll.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

std::string reasoning_to(int result, std::size_t seat = 0) {
  return std::string(seat % 2 == 0 ? "First" : "To begin,") +
         " we count the eggs that the ducks lay in one day. Then we take away those that "
         "Janet eats and those that she bakes with. She sells the rest at the market for the usual "
         "price.\nThe answer is " +
         std::to_string(result) + ".";
}

/// Two devices with one model, and a question that takes some steps.
class TwoEqualDevices : public testing::Test {
 protected:
  std::string ask(const Strategy& strategy, std::uint32_t slots, prompt::Sampling sampling = {}) {
    prepare(strategy, slots, std::move(sampling));
    return run_->who_is_asked();
  }
  void prepare(const Strategy& strategy, std::uint32_t slots, prompt::Sampling sampling = {},
               bool wants_thoughts = false) {
    run_.emplace(
        Plan{.strategy = strategy, .wants_thoughts = wants_thoughts}, std::move(sampling),
        "Janet has 16 eggs, uses 7, and sells each other one for $2. How much does she get?");
    run_->cluster.all = test::members_with({0.5, 0.5});
    for (Member& member : run_->cluster.all) {
      member.model = "same";
      member.slots = slots;
    }
  }
  /// Ends the first seats with reasonings that reach these results. Returns what the run does then.
  std::string reach(const std::vector<int>& results) {
    for (std::size_t seat = 0; seat < results.size(); ++seat) {
      run_->say(seat, reasoning_to(results[seat], seat));
    }
    return run_->who_is_asked();
  }
  [[nodiscard]] VoteCount vote() const { return run_->answer().vote.value(); }

  std::optional<test::TestRun> run_;
};

TEST_F(TwoEqualDevices, BestFillsAllSlotsAndDrawsOneTextAtTemperatureZero) {
  ASSERT_EQ(ask(Strategy::kBest, 3), "node-1 node-2 node-1 node-2 node-1 node-2");
  EXPECT_EQ(run_->task(0).sampling.temperature, 0);
  EXPECT_EQ(run_->task(0).sampling.siblings, 1U);
  for (std::size_t seat = 1; seat < 6; ++seat) {
    EXPECT_EQ(run_->task(seat).sampling.temperature, 0.7);
    EXPECT_EQ(run_->task(seat).sampling.siblings, seat % 2 == 0 ? 2U : 3U);
  }
}

TEST_F(TwoEqualDevices, TheVoteStopsAsSoonAsItIsSure) {
  ask(Strategy::kBest, 4);
  EXPECT_EQ(reach({18, 18}), "wait");
  run_->say(2, reasoning_to(18));
  EXPECT_EQ(run_->who_is_asked(), "wait");
  run_->say(3, reasoning_to(18));
  EXPECT_EQ(run_->who_is_asked(), "vote: " + reasoning_to(18));
  EXPECT_EQ(vote().sureness, Sureness::Sure);
  EXPECT_TRUE(run_->running.empty());
}

TEST_F(TwoEqualDevices, AQuickDeviceCannotMakeItSureAlone) {
  ask(Strategy::kBest, 4);
  for (std::size_t seat = 1; seat < 8; seat += 2) { run_->say(seat, reasoning_to(7, seat / 2)); }
  EXPECT_EQ(run_->who_is_asked(), "wait");
  for (std::size_t seat = 0; seat < 8; seat += 2) { run_->say(seat, reasoning_to(18)); }
  EXPECT_EQ(run_->who_is_asked(), "vote: " + reasoning_to(18));
  EXPECT_EQ(vote().sureness, Sureness::Unsettled);
}

TEST_F(TwoEqualDevices, CopiesOfOneTextAreNotSure) {
  ask(Strategy::kBest, 4);
  for (std::size_t seat = 0; seat < 4; ++seat) { run_->say(seat, reasoning_to(18)); }
  run_->say(4, reasoning_to(18));
  EXPECT_EQ(run_->who_is_asked(), "vote: " + reasoning_to(18));
  EXPECT_EQ(vote().sureness, Sureness::Likely);
}

TEST_F(TwoEqualDevices, OneSlotOfOneDeviceDrawsInRounds) {
  prepare(Strategy::kBest, 1);
  run_->cluster.all.pop_back();
  ASSERT_EQ(run_->who_is_asked(), "node-1");
  EXPECT_EQ(reach({18}), "node-1");
}

TEST_F(TwoEqualDevices, AClientThatAsksForThoughtsReadsAlong) {
  prepare(Strategy::kBest, 4, {}, true);
  for (Member& member : run_->cluster.all) { member.can_think = true; }
  EXPECT_EQ(run_->who_is_asked(), "generate alone");
}

TEST_F(TwoEqualDevices, SamplesOutvoteTheLikeliestTextButItWinsATie) {
  ask(Strategy::kBest, 4);
  EXPECT_EQ(reach({32, 18, 18, 9, 18, 7, 18, 18}), "vote: " + reasoning_to(18, 1));
  EXPECT_EQ(vote().sureness, Sureness::Likely);
  ask(Strategy::kBest, 4);
  EXPECT_EQ(reach({32, 18, 18, 32, 1, 2, 3, 4}), "vote: " + reasoning_to(32));
  EXPECT_EQ(run_->trace().remarks.at(0),
            "the vote is not settled: only 2 of 8 answers agree, so check this one");
}

TEST_F(TwoEqualDevices, WithOneSlotEachTheyDrawInRoundsUpToTheLimit) {
  ASSERT_EQ(ask(Strategy::kBest, 1), "node-1 node-2");
  EXPECT_EQ(reach({1, 18}), "node-1 node-2");
  EXPECT_EQ(run_->task(0).sampling.temperature, 0.7);
  EXPECT_EQ(reach({2, 3}), "node-1 node-2");
  EXPECT_EQ(reach({18, 4}), "node-1 node-2");
  EXPECT_EQ(reach({5, 6}), "vote: " + reasoning_to(18, 1));
  for (const LayerTrace& layer : run_->trace().layers) {
    for (const ProposalTrace& it : layer.proposals) {
      EXPECT_EQ(it.agrees, it.text.ends_with("is 18."));
    }
  }
}

TEST_F(TwoEqualDevices, ALeadOfTwoNeedsNoFurtherRound) {
  ask(Strategy::kBest, 1);
  EXPECT_EQ(reach({18, 18}), "vote: " + reasoning_to(18));
  EXPECT_EQ(vote().sureness, Sureness::Likely);
  ask(Strategy::kBest, 1);
  EXPECT_EQ(reach({32, 18}), "node-1 node-2");
  EXPECT_EQ(reach({18, 18}), "vote: " + reasoning_to(18, 1));
}

TEST_F(TwoEqualDevices, ShortSamplesNeitherOutvoteTheLikeliestAnswerNorMakeItSure) {
  ask(Strategy::kBest, 4);
  for (std::size_t seat = 7; seat > 0; --seat) { run_->say(seat, "32"); }
  EXPECT_EQ(run_->who_is_asked(), "wait");
  run_->say(0, "18");
  EXPECT_EQ(run_->who_is_asked(), "strongest: 18");
  EXPECT_EQ(vote().sureness, Sureness::Unsettled);
}

TEST_F(TwoEqualDevices, IfOneFailsTheOtherGoesOnAlone) {
  ask(Strategy::kBest, 1);
  run_->end(1, {.outcome = ProposalOutcome::PeerFailed});
  EXPECT_EQ(reach({18}), "node-1");
}

TEST_F(TwoEqualDevices, NobodyVotesIfAllTextsWouldBeEqualOrTheAnswerWouldComeLater) {
  EXPECT_EQ(ask(Strategy::kBest, 4, {.temperature = 0}), "generate alone");
  EXPECT_EQ(ask(Strategy::kAuto, 4), "generate alone");
  EXPECT_EQ(ask(Strategy::kFast, 4), "generate alone");
}

TEST_F(TwoEqualDevices, ADeviceGetsOnlyTheSeatsThatItCanFinishInTime) {
  prepare(Strategy::kBest, 4);
  run_->cluster.all[0].seconds = 40;
  run_->cluster.all[1].seconds = 70;
  EXPECT_EQ(run_->who_is_asked(), "node-1 node-1");
}

TEST_F(TwoEqualDevices, SlowDevicesVoteTooAndGetTheTimeForIt) {
  prepare(Strategy::kBest, 4);
  for (Member& member : run_->cluster.all) { member.seconds = 150; }
  ASSERT_EQ(run_->who_is_asked(), "node-1 node-2");
  const Instant late = Instant() + std::chrono::seconds(150);
  run_->say(0, reasoning_to(18), late);
  EXPECT_EQ(run_->who_is_asked(late), "wait");
  run_->say(1, reasoning_to(18, 1), late);
  EXPECT_EQ(run_->who_is_asked(late), "vote: " + reasoning_to(18));
}

TEST_F(TwoEqualDevices, AnotherModelVotesOnlyIfItIsKnownToBeNearlyAsGood) {
  const auto asked = [&](double accuracy, std::uint32_t examined) {
    prepare(Strategy::kBest, 2);
    Member& other = run_->cluster.all[1];
    other.model = "other";
    other.skills[Wanted::Number] = {.accuracy = accuracy, .asked = 99, .exam = {0, examined}};
    return run_->who_is_asked();
  };
  EXPECT_EQ(asked(0.45, 12), "node-1 node-2 node-1 node-2");
  EXPECT_EQ(asked(0.45, 0), "node-1 node-1");
  EXPECT_EQ(asked(0.3, 12), "node-1 node-1");
}

TEST_F(TwoEqualDevices, WithAThirdAutoVotesAndAsksAgainIfNoTwoAgree) {
  prepare(Strategy::kAuto, 4);
  std::vector<Member>& all = run_->cluster.all;
  all.push_back(all[1]);
  all[2].node = NodeId{3};
  all[2].name = "node-3";
  EXPECT_EQ(run_->who_is_asked(), "node-1 node-2 node-3");
  EXPECT_EQ(reach({1, 2, 3}), "node-1 node-2") << "two more, since no two agree";
  EXPECT_EQ(reach({4, 3}), "vote: " + reasoning_to(3));
}

}  // namespace
}  // namespace murmur::moa
