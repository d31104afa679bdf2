#include "answers/run.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

// --- What comes next ---

TEST(RunNext, WithoutLayersTheOwnModelAnswersAlone) {
  auto run = make_run({.layers = 0});
  EXPECT_EQ(run.act(at(0s)), "generate alone");
  EXPECT_EQ(play_text(run, "Because.", Done), "alone stop");
}

TEST(RunNext, WithoutADraftTheEnginesFailureIsReturned) {
  auto run = make_run({.layers = 0});
  begin_text(run);
  GenerationResult end{.outcome = EngineFailed};
  end.failure = Failure{FailureKind::ContextExceeded, "5000 tokens do not fit into 4096"};
  run.end(0, end);
  run.act(at(1s));
  EXPECT_EQ(run.failure().kind, FailureKind::ContextExceeded);
  EXPECT_EQ(run.failure().message, "5000 tokens do not fit into 4096");
}

TEST(RunNext, TheFailureNamesTheOutcomeOfEveryProposal) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  run.end(0, {.outcome = EngineFailed, .failure = Failure{FailureKind::EngineFailed, "killed"}},
          at(0s));
  run.end(1, {.outcome = Refused, .detail = "queue_full"}, at(0s));
  run.act(at(1s));
  EXPECT_EQ(run.failure().message,
            "there is no usable proposal: own engine_failed (killed); peer-1 refused (queue_full)");
}

TEST(RunNext, AQuestionThatFitsNowhereIsTheClientsError) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  run.end(0,
          {.outcome = EngineFailed,
           .failure = Failure{FailureKind::ContextExceeded, "5000 tokens, room for 4096"}},
          at(0s));
  run.end(1, {.outcome = Refused, .detail = "context_length_exceeded: 5000 tokens"}, at(0s));
  run.act(at(1s));
  EXPECT_EQ(run.act(at(1s)), "context_length_exceeded");
  EXPECT_EQ(run.failure().message,
            "5000 tokens, room for 4096; peer-1 refused (context_length_exceeded: 5000 tokens)");
}

TEST(RunNext, AsksNobodyElseIfThePromptMakesEnginesFail) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 3});
  play_layer(run, {{"", EngineFailed}, {"", EngineFailed}, {kOpen}});
  EXPECT_EQ(run.act(at(1s)), "engine_failed");
}

// --- Prompts ---

TEST(RunPrompt, TheFirstLayerReadsTheConversationAlone) {
  auto run = make_run({});
  open_layer(run, 1, at(0s));
  EXPECT_EQ(run.task().prompt.proposals, nullptr);
}

TEST(RunPrompt, TheNextStepReadsTheUsableProposalsInRecordedOrder) {
  auto run = make_run({.layers = 2});
  play_layer(run, {{"own"}, {"refused", Refused}, {"cut", Cut}, {"  "}, {"last"}});
  open_layer(run, 1, at(1s));
  EXPECT_EQ(*run.task().prompt.proposals, (prompt::Proposals{"own", "cut", "last"}));
}

TEST(RunPrompt, TheAggregationReadsTheLastLayerThatBroughtAnything) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2});
  play_layer(run, {{"first"}, {"second"}});
  play_layer(run, {{"", EngineFailed}, {"", Refused}});
  EXPECT_EQ(*begin_text(run).prompt.proposals, (prompt::Proposals{"first", "second"}));
}

TEST(RunPrompt, EverySeatHasItsOwnSeedAndTheAnswerTheClients) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2}, {.temperature = 0.3, .seed = 5});
  std::set<std::uint32_t> seeds;
  for (int layer = 0; layer < 2; ++layer) {
    open_layer(run, 3, at(0s));
    for (std::size_t seat = 0; seat < 4; ++seat) { seeds.insert(*run.task(seat).sampling.seed); }
    for (std::size_t seat = 0; seat < 4; ++seat) {
      run.write(seat, kOpen, at(0s)), run.end(seat, {}, at(0s));
    }
  }
  EXPECT_EQ(seeds.size(), 8U);
  const Task synthesis = begin_text(run);
  EXPECT_EQ(synthesis.sampling.seed, 5U);
  EXPECT_EQ(synthesis.sampling.temperature, 0.3);
}

TEST(RunPrompt, PeersAreDrawnByTheClientsSeedAnewInEachLayer) {
  const auto seeds_of = [](prompt::Sampling sampling) {
    auto run = make_run({.layers = 2}, std::move(sampling));
    play_layer(run, {{kOpen}, {kOther}});
    run.act(at(0s));
    return run.cluster.seeds;
  };
  const auto seeds = seeds_of({.seed = 5});
  EXPECT_EQ(seeds, seeds_of({.seed = 5}));
  EXPECT_NE(seeds.at(0), seeds.at(1));
  EXPECT_FALSE(seeds_of({}).at(0));
}

TEST(Run, EndsAtOnceWhenTheOwnEngineRefusesWhatTheClientSent) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2});
  open_layer(run, 2, at(0s));
  EXPECT_EQ(run.act(at(0s)), "wait");
  run.end(0, {.outcome = EngineFailed, .failure = Failure{FailureKind::BadRequest, "cut call"}},
          at(0s));
  ASSERT_NE(run.act(at(0s)), "wait");
  run.act(at(0s));
  EXPECT_EQ(run.failure().kind, FailureKind::BadRequest);
  EXPECT_EQ(run.failure().message, "cut call");
}

TEST(Run, GoesOnWhenAPeerRefuses) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 1});
  open_layer(run, 1, at(0s));
  run.end(1, {.outcome = Refused, .failure = Failure{FailureKind::BadRequest, "no pictures"}},
          at(0s));
  EXPECT_EQ(run.act(at(0s)), "wait");
}

}  // namespace
}  // namespace murmur::moa
