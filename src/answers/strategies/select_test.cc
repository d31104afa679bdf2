#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

/// Returns a run whose layer is closed.
TestRun selecting_run(const std::vector<Proposal>& proposals, prompt::Sampling sampling = {}) {
  auto run = make_run({.strategy = Strategy::kSelect}, std::move(sampling));
  play_layer(run, proposals);
  return run;
}

/// Returns what becomes of the model's reply.
Answer select(TestRun& run, std::string_view reply, const GenerationResult& end = {},
              prompt::SelectionMode selection_mode = prompt::SelectionMode::Number) {
  run.cluster.model.selection_mode = selection_mode;
  begin_text(run);
  EXPECT_EQ(run.write(0, std::string(reply), at(1s)), "");  // the client does not see the reply
  run.end(0, end);
  run.act(at(1s));
  return run.answer();
}

TEST(SelectStrategy, TheAnswerIsTheProposalThatTheModelNames) {
  auto run = selecting_run({{kOpen}, {kOther}, {"third"}});
  const Answer answer = select(run, "2");
  EXPECT_EQ(answer.text, kOther);
  EXPECT_EQ(answer.path, AnswerPath::Selection);
  EXPECT_EQ(answer.reason, "the aggregator chose peer-1");
}

TEST(SelectStrategy, AModelMayNameAProposalByRepeatingIt) {
  const auto named = [](const char* reply) {
    auto run = selecting_run({{"12"}, {"1"}, {kOpen}});
    return select(run, reply, {}, prompt::SelectionMode::Text).text;
  };
  EXPECT_EQ(named("1"), "1");
  EXPECT_EQ(named(kOpen), kOpen);
  EXPECT_EQ(named("3"), "12") << "the draft: nobody proposed that";
}

TEST(SelectStrategy, CountsOnlyTheProposalsThatTheModelRead) {
  auto run = selecting_run({{"", Refused}, {kOpen}, {"", EngineFailed}, {kOther}});
  run.act(at(1s));
  ASSERT_EQ(run.task().prompt.proposals->size(), 2U);
  EXPECT_EQ(select(run, "2").text, kOther);
}

TEST(SelectStrategy, AsksTheModelEvenIfAnswersAgree) {
  auto run = selecting_run({{"41"}, {"42"}, {"42"}});
  EXPECT_EQ(select(run, "1").text, "41");
}

TEST(SelectStrategy, ReportsThatACutProposalWasCut) {
  auto run = selecting_run({{kOpen}, {kOther, Cut}});
  EXPECT_EQ(select(run, "2").finish, prompt::FinishReason::Length);
}

TEST(SelectStrategy, UsesTheDraftIfTheReplyNamesNoProposal) {
  for (const char* reply : {"", "none", "7", "0"}) {
    auto run = selecting_run({{kOpen}, {kOther}});
    const Answer answer = select(run, reply);
    EXPECT_EQ(answer.text, kOpen) << reply;
    EXPECT_EQ(answer.path, AnswerPath::Draft);
    EXPECT_EQ(answer.reason, "the selection named no proposal");
  }
}

TEST(SelectStrategy, UsesTheDraftAfterAFailureOrALateReply) {
  auto run = selecting_run({{kOpen}, {kOther}});
  const Answer answer = select(run, "2", end_as(EngineFailed));
  EXPECT_EQ(answer.text, kOpen);
  EXPECT_EQ(answer.reason, "the selection failed: killed");

  auto late = selecting_run({{kOpen}, {kOther}});
  EXPECT_EQ(select(late, "2", end_as(Late)).text, kOpen);
}

TEST(SelectStrategy, IsShortAndGreedyWhateverTheClientsSampling) {
  auto run = selecting_run({{kOpen}, {kOther}}, {.max_tokens = 4000,
                                                 .temperature = 0.7,
                                                 .stop = {"2"},
                                                 .sampler_fields = R"("min_p":1)",
                                                 .template_fields = R"("think":false)"});
  const Task task = begin_text(run);
  EXPECT_EQ(task.prompt.use, prompt::ProposalUse::Select);
  EXPECT_EQ(task.sampling.temperature, 0.0);
  EXPECT_EQ(task.sampling.sampler_fields, "");
  EXPECT_EQ(task.sampling.template_fields, R"("think":false)");
  EXPECT_LE(task.sampling.max_tokens, 64U);
  EXPECT_TRUE(task.sampling.stop.empty());
  const std::string essay(3000, 'a');
  auto by_text = selecting_run({{kOpen}, {essay.c_str()}}, {.max_tokens = 4});
  by_text.cluster.model.selection_mode = prompt::SelectionMode::Text;
  EXPECT_EQ(begin_text(by_text).sampling.max_tokens, 3001U);
}

TEST(SelectStrategy, OneProposalNeedsNoChoice) {
  auto run = selecting_run({{kOpen}, {"", Refused}});
  EXPECT_EQ(run.act(at(1s)), std::string("draft: ") + kOpen);
}

TEST(SelectStrategy, OpensAllLayersEvenIfAnswersAgree) {
  auto run = make_run({.strategy = Strategy::kSelect, .layers = 2});
  play_layer(run, {{"42"}, {"42"}});
  EXPECT_EQ(run.act(at(1s)), "ask");
}

}  // namespace
}  // namespace murmur::moa
