#include "answers/helpers/layer_wait.h"

#include <gtest/gtest.h>

namespace murmur::moa {
namespace {

ProposalTrace proposal(ProposalOutcome outcome, double accuracy, double expected_seconds = 0) {
  ProposalTrace trace;
  trace.outcome = outcome;
  trace.accuracy = accuracy;
  trace.expected_seconds = expected_seconds;
  return trace;
}

LayerTrace layer(ProposalTrace last) {
  LayerTrace trace;
  trace.proposals = {proposal(ProposalOutcome::Done, 0.3), proposal(ProposalOutcome::Done, 0.3),
                     std::move(last)};
  return trace;
}

Duration wait_of(const LayerTrace& layer, Duration took) {
  std::vector<const ProposalTrace*> proposals;
  for (const ProposalTrace& each : layer.proposals) { proposals.push_back(&each); }
  return layer_wait(proposals, took);
}

TEST(LayerWait, AMissingMemberGetsAPartOfTheTimeThatTheOthersTook) {
  EXPECT_EQ(wait_of(layer(proposal(ProposalOutcome::Pending, 0.3)), 8s), 10s);
}

TEST(LayerWait, AMemberThatKnowsClearlyMoreGetsMore) {
  EXPECT_EQ(wait_of(layer(proposal(ProposalOutcome::Pending, 0.45)), 8s), 30s);
}

TEST(LayerWait, ASlowMemberGetsWhatItsSpeedNeeds) {
  LayerTrace trace = layer(proposal(ProposalOutcome::Pending, 0.3, 20));
  trace.proposals.front().expected_seconds = 10;
  EXPECT_EQ(wait_of(trace, 8s), 18s);
}

TEST(LayerWait, QuickWeakMembersDoNotCutOffTheFirstChoice) {
  LayerTrace trace = layer(proposal(ProposalOutcome::Pending, 0.45));
  std::swap(trace.proposals.front(), trace.proposals.back());
  EXPECT_EQ(wait_of(trace, 1s), 30s);
  trace.proposals.front().expected_seconds = 20;
  EXPECT_EQ(wait_of(trace, 1s), 100s);
  trace.proposals.front().accuracy = 0.31;
  EXPECT_EQ(wait_of(trace, 8s), 10s) << "the others are as good";
}

TEST(LayerWait, ASlowWeakMemberHoldsUpTheFirstChoiceOnlyToCheckItsClaim) {
  LayerTrace trace{{proposal(ProposalOutcome::Done, 0.6), proposal(ProposalOutcome::Pending, 0.3)}};
  EXPECT_EQ(wait_of(trace, 4s), 6s) << "a single member cannot outvote it";
  trace.proposals.push_back(trace.proposals.back());
  EXPECT_EQ(wait_of(trace, 4s), 60s);
  trace.proposals.front().confirmed = true;
  EXPECT_EQ(wait_of(trace, 4s), 8s);
}

TEST(LayerWait, AStrangerGetsTimeToShowItsModel) {
  LayerTrace trace = layer(proposal(ProposalOutcome::Pending, 0.25));
  trace.proposals.back().is_stranger = true;
  EXPECT_EQ(wait_of(trace, 1s), 30s);
  trace.proposals.front().accuracy = 0.6;
  trace.proposals.front().confirmed = true;
  EXPECT_EQ(wait_of(trace, 1s), 30s) << "also if the best known member has answered";
}

}  // namespace
}  // namespace murmur::moa
