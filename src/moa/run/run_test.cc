#include "moa/run/run.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "moa/run/run_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

// --- What comes next ---

TEST(RunNext, WithoutLayersTheOwnModelAnswersAlone) {
  auto run = make_run({.layers = 0});
  EXPECT_EQ(what_next(run, at(0s)), "generate alone");
  EXPECT_EQ(play_text(run, "Because.", Done), "alone stop");
}

TEST(RunNext, WithoutADraftTheEnginesFailureIsReturned) {
  auto run = make_run({.layers = 0});
  begin_text(run);
  GenerationResult end{.outcome = EngineFailed};
  end.failure = Failure{FailureKind::ContextExceeded, "5000 tokens do not fit into 4096"};
  run.end_text(end);
  const Step step = next(run, at(1s));
  EXPECT_EQ(std::get<Failure>(step).kind, FailureKind::ContextExceeded);
  EXPECT_EQ(std::get<Failure>(step).message, "5000 tokens do not fit into 4096");
}

TEST(RunNext, TheFailureNamesTheOutcomeOfEveryProposal) {
  auto run = make_run({});
  run.open_layer(seats(1), at(0s));
  run.end(0, {.outcome = EngineFailed, .failure = Failure{FailureKind::EngineFailed, "killed"}},
          at(0s));
  run.end(1, {.outcome = Refused, .detail = "queue_full"}, at(0s));
  const Step step = next(run, at(1s));
  EXPECT_EQ(std::get<Failure>(step).message,
            "there is no usable proposal: own engine_failed (killed); peer-1 refused (queue_full)");
}

TEST(RunNext, AQuestionThatFitsNowhereIsTheClientsError) {
  auto run = make_run({});
  run.open_layer(seats(1), at(0s));
  run.end(0,
          {.outcome = EngineFailed,
           .failure = Failure{FailureKind::ContextExceeded, "5000 tokens, room for 4096"}},
          at(0s));
  run.end(1, {.outcome = Refused, .detail = "context_length_exceeded: 5000 tokens"}, at(0s));
  const Step step = next(run, at(1s));
  EXPECT_EQ(in_words(step), "context_length_exceeded");
  EXPECT_EQ(std::get<Failure>(step).message,
            "5000 tokens, room for 4096; peer-1 refused (context_length_exceeded: 5000 tokens)");
}

TEST(RunNext, AsksNobodyElseIfThePromptMakesEnginesFail) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 3});
  play_layer(run, {{"", EngineFailed}, {"", EngineFailed}, {kOpen}});
  EXPECT_EQ(what_next(run, at(1s)), "engine_failed");
}

/// Has the node's own model write a sentence before the layer and one after it.
Step next_of_framed(const RunView& run) {
  const bool layer_is_done = !run.proposals.empty();
  if (run.texts.size() < (layer_is_done ? 2U : 1U)) {
    return Generate{.reason = "a frame",
                    .prompt = {run.conversation},
                    .sampling = run.sampling,
                    .held_bytes = SIZE_MAX};
  }
  if (!layer_is_done) { return Ask{}; }
  return Answer{
      .text = run.texts[0].gate.text() + run.proposals[1]->text + run.texts[1].gate.text(),
      .written = run.texts[1].trace};
}

TEST(RunNext, AStrategyMayUseTheOwnModelSeveralTimes) {
  auto run = make_run({.strategy = {"framed", "", next_of_framed}});
  const auto write = [&](std::string_view text) {
    begin_text(run);
    EXPECT_FALSE(run.due(at(1s)));
    EXPECT_EQ(run.push_text(text, at(1s)), "");
    run.end_text({});
  };
  write("Before. ");
  ASSERT_EQ(what_next(run, at(1s)), "ask");
  play_layer(run, {{kOpen}, {"42. "}});
  write("After.");
  EXPECT_EQ(what_next(run, at(1s)), "synthesis: Before. 42. After.");
  EXPECT_EQ(run.trace().aggregations.size(), 2U);
}

// --- Prompts ---

TEST(RunPrompt, TheFirstLayerReadsTheConversationAlone) {
  auto run = make_run({});
  run.open_layer(seats(1), at(0s));
  EXPECT_EQ(run.prompt().proposals, nullptr);
}

TEST(RunPrompt, TheNextStepReadsTheUsableProposalsInRecordedOrder) {
  auto run = make_run({.layers = 2});
  play_layer(run, {{"own"}, {"refused", Refused}, {"cut", Cut}, {"  "}, {"last"}});
  run.open_layer(seats(1), at(1s));
  EXPECT_EQ(*run.prompt().proposals, (prompt::Proposals{"own", "cut", "last"}));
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
    run.open_layer(seats(3), at(0s));
    for (std::size_t seat = 0; seat < 4; ++seat) { seeds.insert(*run.sampling_for(seat).seed); }
    for (std::size_t seat = 0; seat < 4; ++seat) {
      run.append(seat, kOpen, at(0s)), run.end(seat, {}, at(0s));
    }
  }
  EXPECT_EQ(seeds.size(), 8U);
  const Generate synthesis = begin_text(run);
  EXPECT_EQ(synthesis.sampling.seed, 5U);
  EXPECT_EQ(synthesis.sampling.temperature, 0.3);
}

TEST(RunPrompt, PeersAreDrawnByTheClientsSeedAnewInEachLayer) {
  auto run = make_run({.layers = 2}, {.seed = 5});
  const auto first = run.draw_seed();
  EXPECT_EQ(first, make_run({}, {.seed = 5}).draw_seed());
  play_layer(run, {{kOpen}, {kOther}});
  EXPECT_NE(run.draw_seed(), first);
  EXPECT_FALSE(make_run({}).draw_seed());
}

TEST(Run, EndsAtOnceWhenTheOwnEngineRefusesWhatTheClientSent) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2});
  run.open_layer(seats(2), at(0s));
  EXPECT_FALSE(run.due(at(0s)));
  run.end(0, {.outcome = EngineFailed, .failure = Failure{FailureKind::BadRequest, "cut call"}},
          at(0s));
  ASSERT_TRUE(run.due(at(0s)));
  run.close_layer();
  const Step step = next(run, at(0s));
  EXPECT_EQ(std::get<Failure>(step).kind, FailureKind::BadRequest);
  EXPECT_EQ(std::get<Failure>(step).message, "cut call");
}

TEST(Run, GoesOnWhenAPeerRefuses) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 1});
  run.open_layer(seats(1), at(0s));
  run.end(1, {.outcome = Refused, .failure = Failure{FailureKind::BadRequest, "no pictures"}},
          at(0s));
  EXPECT_FALSE(run.due(at(0s)));
}

}  // namespace
}  // namespace murmur::moa
