#include "lab/sim/check_proposals.h"

#include <gtest/gtest.h>

#include "lab/sim/history_test_support.h"

namespace murmur::sim {
namespace {

using moa::ProposalOutcome;

constexpr RunId kRun{77};

node::AskPeer ask(std::uint64_t call, std::uint64_t peer, std::uint32_t layer,
                  std::size_t reads = 0) {
  node::AskPeer order;
  order.call = CallId{call};
  order.peer = NodeId{peer};
  order.propose.run = kRun;
  order.propose.layer = layer;
  if (reads > 0) {
    order.propose.prompt.proposals = std::make_shared<const prompt::Proposals>(reads, "text");
  }
  return order;
}

moa::ProposalTrace proposal(std::uint64_t node, ProposalOutcome outcome = ProposalOutcome::Done) {
  moa::ProposalTrace trace;
  trace.proposer = NodeId{node};
  trace.node = "node-" + std::to_string(node);
  trace.own = node == 1;
  trace.outcome = outcome;
  return trace;
}

node::Effects answer(std::vector<moa::LayerTrace> layers) {
  moa::RunTrace trace{.run = kRun, .layers = std::move(layers)};
  return {{node::ReplyEnd{RequestId{1}, prompt::GenerationEnd{}, std::move(trace)}},
          {node::RunEnded{kRun, {}, true}}};
}

/// A run of up to two layers that has asked nodes 2 and 3.
struct Asked {
  explicit Asked(const moa::Strategy& strategy = moa::Strategy::kAuto) {
    moa::Plan plan;
    plan.strategy = strategy;
    plan.layers = 2;
    plan.fan_out = 2;
    history.step(test::prompt(1, plan), {{ask(1, 2, 1), ask(2, 3, 1)}, {}});
  }
  void ended(std::uint64_t call, const node::Effects& effects = {}) {
    history.step(node::ProposalEnded{CallId{call}, {}, {}}, effects);
  }
  [[nodiscard]] std::string objection() const {
    return checker.violation() ? checker.violation()->what : "none";
  }
  CheckProposals checker{1};
  test::History history{checker};
};

TEST(CheckProposals, PassesProposalsThatEndedInTime) {
  Asked run;
  run.ended(1);
  run.ended(2, {{ask(3, 3, 2, 3), ask(4, 2, 2, 3)}, {}});
  run.ended(4);
  run.history.step(node::DeadlineReached{}, {{node::CancelCall{CallId{3}}}, {}});
  run.history.step(test::job_done(1),
                   answer({{{proposal(1), proposal(2), proposal(3)}},
                           {{proposal(1), proposal(3, ProposalOutcome::Late), proposal(2)}}}));
  EXPECT_EQ(run.objection(), "none");
}

TEST(CheckProposals, ObjectsToOneThatDidNotEnd) {
  Asked run;
  run.ended(1);
  run.history.step(node::PeerFailed{CallId{2}, "silent", {}},
                   answer({{{proposal(1), proposal(2), proposal(3)}}}));
  EXPECT_EQ(run.objection(), "node-1: layer 1: the proposal of node-3 counts and has not ended");
}

TEST(CheckProposals, ObjectsToOneThatEndedAfterItsLayerClosed) {
  Asked run;
  run.ended(1, {{ask(3, 3, 2, 2)}, {}});
  run.ended(2);  // nobody told its asker that it is not wanted any more
  run.ended(3, answer({{{proposal(1), proposal(2), proposal(3)}}, {{proposal(1), proposal(3)}}}));
  EXPECT_EQ(run.objection(), "node-1: layer 1: the proposal of node-3 counts and has not ended");
}

TEST(CheckProposals, ObjectsToOneThatCountsTwice) {
  Asked run(moa::Strategy::kMoa);
  run.ended(1, answer({{{proposal(1), proposal(2), proposal(2)}}}));
  EXPECT_EQ(run.objection(), "node-1: layer 1: a second proposal of node-2");
  Asked vote;
  vote.ended(1, answer({{{proposal(1), proposal(2), proposal(2)}}}));
  EXPECT_EQ(vote.objection(), "node-1: layer 1: the proposal of node-2 counts and has not ended");
}

TEST(CheckProposals, ObjectsToAPromptThatReadsMoreThanHasEnded) {
  Asked run;
  run.ended(1, {{ask(3, 3, 2, 3)}, {}});
  EXPECT_EQ(run.objection(), "node-1: layer 2 reads 3 proposals where 1 others have ended");
}

TEST(CheckProposals, ObjectsToMoreProposalsThanThePlanHas) {
  Asked many;
  many.ended(1);
  many.ended(2, answer({{{proposal(1), proposal(2), proposal(3), proposal(4)}}}));
  EXPECT_EQ(many.objection(), "node-1: layer 1 has 4 proposals");
  Asked deep;
  deep.ended(1, answer({{{proposal(1)}}, {{proposal(1)}, 2}, {{proposal(1)}, 3}}));
  EXPECT_EQ(deep.objection(), "node-1: a layer too many");
}

TEST(CheckProposals, ObjectsIfTheOwnProposalIsNotTheFirst) {
  Asked run;
  run.ended(1, answer({{{proposal(2), proposal(1)}}}));
  EXPECT_EQ(run.objection(), "node-1: layer 1: the own proposal is not the first");
}

node::AskPeer ask_for_synthesis(std::uint64_t call, std::uint64_t peer, std::size_t reads) {
  node::AskPeer order = ask(call, peer, 2, reads);
  order.propose.is_answer = true;
  return order;
}

TEST(CheckProposals, ObjectsToAPeerThatAggregatesAgainstThePlan) {
  Asked run;
  node::Effects effects = answer({{{proposal(1)}}});
  std::get<node::ReplyEnd>(effects.actions.front()).trace->aggregations = {proposal(2)};
  run.ended(1, effects);
  EXPECT_EQ(run.objection(), "node-1: the plan lets no peer aggregate, and yet node-2 did");
}

/// A run that reports its tasks, and has made two calls.
struct AskedWithTasks {
  AskedWithTasks(const moa::Plan& plan, std::uint64_t second_peer) {
    history.step(test::prompt(1, plan),
                 {{ask(1, 2, 1), ask(2, second_peer, 1)}, {node::TaskBegun{kRun, moa::TaskId{1}}}});
  }
  void ended(std::uint64_t call, node::Effects effects = {}) {
    effects.notices.insert(effects.notices.begin(),
                           node::TaskEnded{kRun, moa::TaskId{call}, ProposalOutcome::Done});
    history.step(node::ProposalEnded{CallId{call}, {}, {}}, effects);
  }
  [[nodiscard]] std::string objection() const {
    return checker.violation() ? checker.violation()->what : "none";
  }
  CheckProposals checker{1};
  test::History history{checker};
};

const moa::Plan kThreeSamples{.strategy = moa::Strategy::kSelfMoa, .samples = 3};
const moa::Plan kStrongestJoins{
    .strategy = moa::Strategy::kMoa, .layers = 2, .aggregator = moa::Aggregator::Strongest};

TEST(CheckProposals, PassesSamplesOfOnePeerWithARetryAndARepeatedStraggler) {
  AskedWithTasks run(kThreeSamples, 2);
  run.ended(1, {{ask(3, 3, 1), ask(4, 4, 1)}, {}});
  run.ended(2, {{ask_for_synthesis(5, 2, 2)}, {}});
  run.ended(5, answer({{{proposal(2), proposal(2), proposal(3, ProposalOutcome::PeerFailed),
                         proposal(4, ProposalOutcome::Late), proposal(1)}}}));
  EXPECT_EQ(run.objection(), "none");
}

TEST(CheckProposals, ObjectsToASampleWithoutAnEndOfItsOwn) {
  AskedWithTasks run(kThreeSamples, 2);
  run.ended(1, {{ask_for_synthesis(3, 2, 1)}, {}});
  run.ended(3, answer({{{proposal(2), proposal(2)}}}));
  EXPECT_EQ(run.objection(), "node-1: a sample of node-2 counts and has not ended");
}

TEST(CheckProposals, ObjectsToMoreSamplesThanThePlanHas) {
  AskedWithTasks run(kThreeSamples, 2);
  run.ended(1);
  run.ended(2, answer({{{proposal(2), proposal(2), proposal(1), proposal(1)}}}));
  EXPECT_EQ(run.objection(), "node-1: 4 samples count, of 3");
}

TEST(CheckProposals, ObjectsToSamplesOfTwoModels) {
  AskedWithTasks run(kThreeSamples, 2);
  moa::ProposalTrace other = proposal(1);
  other.model_key = "another";
  run.ended(1, answer({{{proposal(2), other}}}));
  EXPECT_EQ(run.objection(), "node-1: samples of several models count");
}

TEST(CheckProposals, ObjectsToASynthesisThatReadsMoreThanHasEnded) {
  for (const moa::Plan& plan : {kThreeSamples, kStrongestJoins}) {
    AskedWithTasks run(plan, 3);
    run.ended(1);
    run.ended(2, {{ask_for_synthesis(3, 2, 3)}, {}});
    EXPECT_EQ(run.objection(), "node-1: a synthesis reads 3 texts where 2 have ended");
  }
}

TEST(CheckProposals, DoesNotTakeAPeersSynthesisForItsProposal) {
  AskedWithTasks run(kStrongestJoins, 3);
  run.ended(1, {{ask_for_synthesis(3, 3, 1)}, {}});
  run.ended(3, answer({{{proposal(1), proposal(2)}},
                       {.proposals = {proposal(1), proposal(3)}, .depth = 2}}));
  EXPECT_EQ(run.objection(), "node-1: layer 2: the proposal of node-3 counts and has not ended");
}

}  // namespace
}  // namespace murmur::sim
