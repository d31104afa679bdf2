#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

struct MoaCase {
  const char* name;
  std::vector<Proposal> proposals;
  const char* expected;
};

TEST(MoaStrategy, AlwaysSynthesises) {
  const MoaCase cases[] = {
      {"agreed", {{"42"}, {"42"}, {"42"}}, "generate synthesis"},
      {"one", {{"42"}, {"", Refused}}, "generate synthesis"},
      {"engines failed",
       {{"", EngineFailed}, {kOpen}, {"", EngineFailed}, {kOther}},
       "engine_failed"},
      {"nothing", {{" \n"}, {"", Refused}}, "no_proposals"},
  };
  for (const MoaCase& c : cases) {
    auto run = make_run({.strategy = Strategy::kMoa});
    play_layer(run, c.proposals);
    EXPECT_EQ(run.act(at(1s)), c.expected) << c.name;
  }
}

TEST(MoaStrategy, HasNoDraft) {
  const std::string loop = times("and then ", 40);
  const auto ending = [](const std::string& written, ProposalOutcome outcome) {
    auto run = make_run({.strategy = Strategy::kMoa});
    play_layer(run, {{kOpen}, {kOther}});
    return play_text(run, written, outcome);
  };
  EXPECT_EQ(ending("", Done), "synthesis stop");
  EXPECT_EQ(ending("Becau", Cut), "synthesis length");
  EXPECT_EQ(ending(loop, Done), "synthesis stop");
  EXPECT_EQ(ending("", EngineFailed), "generate synthesis") << "by the other member";
  EXPECT_EQ(ending("", Late), "deadline_exceeded");
}

TEST(MoaStrategy, FailsAfterTheDeadline) {
  auto run = make_run({.strategy = Strategy::kMoa, .deadline = 5s});
  play_layer(run, {{kOpen}, {kOther}});
  EXPECT_EQ(run.act(at(5s)), "deadline_exceeded");
}

TEST(MoaStrategy, OpensAllLayersEvenIfAnswersAgree) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2});
  play_layer(run, {{"42"}, {"42"}});
  EXPECT_EQ(run.act(at(1s)), "ask");
}

/// Returns a run with the strongest aggregator, whose layer is written by node-1 to node-3.
TestRun after_layer_for_strongest(const std::vector<ProposalOutcome>& outcomes) {
  TestRun run({.strategy = Strategy::kMoa, .aggregator = Aggregator::Strongest});
  run.cluster.all = members_with({0.3, 0.5, 0.7});
  run.act(at(0s));
  for (std::size_t seat = 0; seat < outcomes.size(); ++seat) {
    run.write(seat, kOpen);
    run.end(seat, {.outcome = outcomes[seat]});
  }
  run.act(at(1s));
  return run;
}

TEST(MoaStrategy, TheStrongestMemberAggregatesIfTheClientWantsThat) {
  TestRun run = after_layer_for_strongest({Done, Done, Done});
  EXPECT_EQ(run.state().node, "node-3");
  EXPECT_EQ(run.task().prompt.proposals->size(), 3U);
  EXPECT_EQ(run.write(0, "Because."), "Because.");
  run.end(0);
  EXPECT_EQ(run.act(at(2s)), "synthesis: ");
  EXPECT_EQ(run.trace().aggregations.at(0).node, "node-3");
}

TEST(MoaStrategy, TheNextStrongestAggregatesIfTheStrongestFails) {
  EXPECT_EQ(after_layer_for_strongest({Done, Done, Refused}).state().node, "node-2");
  TestRun run = after_layer_for_strongest({Done, Done, Done});
  ASSERT_EQ(run.act(at(121s)), "generate synthesis") << "node-3 never began";
  run.say(0, "Because.");
  run.act(at(122s));
  EXPECT_EQ(run.answer().reason, "node-3 gave no synthesis, so node-2 wrote it");
}

TEST(MoaStrategy, TheAskedNodeAggregatesIfAllStrongerOnesRefuse) {
  TestRun run({.strategy = Strategy::kMoa, .aggregator = Aggregator::Strongest});
  run.cluster.all = members_with({0.3, 0.5, 0.6, 0.7});
  run.act(at(0s));
  for (std::size_t seat = 0; seat < 4; ++seat) { run.say(seat, kOpen); }
  for (const char* node : {"node-4", "node-3", "node-2", "node-1"}) {
    ASSERT_EQ(run.act(at(1s)), "generate synthesis");
    EXPECT_EQ(run.state().node, node);
    run.end(0, {.outcome = Refused});
  }
}

TEST(MoaStrategy, ADeadlineRulesOutTheStrongestOnlyForALongAnswerAndTheTraceSaysSo) {
  for (const std::uint32_t tokens : {8U, 400U}) {
    TestRun run({.strategy = Strategy::kMoa, .aggregator = Aggregator::Strongest, .deadline = 60s},
                {.max_tokens = tokens});
    run.cluster.all = members_with({0.3, 0.7});
    run.cluster.all[1].seconds = 120;
    run.act(at(0s));
    for (const std::size_t seat : {0U, 1U}) { run.say(seat, kOpen); }
    play_text(run, "So.", Done);
    EXPECT_EQ(run.answer().written.node, tokens == 8 ? "node-2" : "node-1");
    EXPECT_EQ(run.answer().reason.starts_with("node-2 knows more"), tokens == 400);
  }
}

TEST(MoaStrategy, ProposalsVaryAndTheJoiningDoesNotUnlessTheClientSetsATemperature) {
  for (const std::optional<double> given : {std::optional<double>(), std::optional(0.9)}) {
    auto run = make_run({.strategy = Strategy::kMoa}, {.temperature = given});
    play_layer(run, {{"41"}, {"42"}});
    EXPECT_EQ(run.task(1).sampling.temperature, given.value_or(0.7));
    EXPECT_EQ(begin_text(run).sampling.temperature, given.value_or(0));
  }
}

}  // namespace
}  // namespace murmur::moa
