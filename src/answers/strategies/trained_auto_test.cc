#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

// --- What it makes of a layer's proposals ---

struct AutoCase {
  const char* name;
  std::vector<Proposal> proposals;
  const char* expected;
};

TEST(AutoStrategy, VotesSynthesisesOrUsesTheDraft) {
  const AutoCase cases[] = {
      {"closed and agreed", {{"41"}, {"42"}, {"It is 42."}}, "vote: 42"},
      {"equal texts",
       {{kOther}, {kOpen}, {kOpen}},
       "vote: An open answer, since it has too many words to be closed."},
      {"closed, not agreed", {{"41"}, {"42"}, {"43"}}, "generate synthesis"},
      {"a tie", {{"41"}, {"41"}, {"42"}, {"42"}}, "generate synthesis"},
      {"open", {{kOpen}, {kOther}}, "generate synthesis"},
      {"most are open", {{"42"}, {"42"}, {kOpen}, {kOther}}, "generate synthesis"},
      {"cut answers do not vote", {{kOpen}, {"The", Cut}, {"The", Cut}}, "generate synthesis"},
      {"failed ones neither",
       {{kOpen}, {"42", Refused}, {"42", EngineFailed}},
       "draft: An open answer, since it has too many words to be closed."},
      {"one, a peer's", {{"", EngineFailed}, {"42"}}, "draft: 42"},
      {"one, and cut", {{"So it", Cut}, {"", Refused}}, "draft: So it"},
      {"engines failed, the own one too",
       {{"", EngineFailed}, {kOpen}, {"", EngineFailed}, {kOther}},
       "draft: An open answer, since it has too many words to be closed."},
      {"others' engines failed",
       {{kOpen}, {"", EngineFailed}, {"", EngineFailed}, {kOther}},
       "generate synthesis"},
      {"nothing", {{"", EngineFailed}, {"", Refused}}, "no_proposals"},
  };
  for (const AutoCase& c : cases) {
    auto run = make_run({.strategy = Strategy::kAuto});
    play_layer(run, c.proposals);
    EXPECT_EQ(run.act(at(1s)), c.expected) << c.name;
  }
}

TEST(AutoStrategy, UsesTheDraftAfterTheDeadline) {
  auto run = make_run({.strategy = Strategy::kAuto, .deadline = 5s});
  play_layer(run, {{kOpen}, {kOther}});
  EXPECT_EQ(run.act(at(5s)), std::string("draft: ") + kOpen);
}

TEST(AutoStrategy, UsesTheEarlierLayerIfTheLastBroughtNothing) {
  auto run = make_run({.layers = 2});
  play_layer(run, {{"42"}, {"", Refused}});
  ASSERT_EQ(run.act(at(1s)), "ask");
  play_layer(run, {{"", EngineFailed}, {"", Refused}});
  EXPECT_EQ(run.act(at(2s)), "draft: 42");
}

TEST(AutoStrategy, OpensNoFurtherLayerOnceAnswersAgree) {
  auto run = make_run({.layers = 3});
  play_layer(run, {{"41"}, {"42"}, {"43"}});
  ASSERT_EQ(run.act(at(1s)), "ask");
  play_layer(run, {{"41"}, {"42"}, {"The answer is 42."}});
  EXPECT_EQ(run.act(at(2s)), "vote: 42");

  auto equal = make_run({.layers = 3});
  play_layer(equal, {{kOpen}, {kOpen}});
  EXPECT_EQ(equal.act(at(1s)), std::string("vote: ") + kOpen)
      << "equal texts agree whatever their length";
}

// --- What it makes of a synthesis ---

struct SynthesisCase {
  const char* name;
  std::string written;
  ProposalOutcome outcome;
  const char* expected;
};

TEST(AutoStrategy, ReplacesABadSynthesisByTheDraftIfNothingWasSent) {
  const std::string loop = times("and then ", 40);
  const SynthesisCase cases[] = {
      {"good", "Because.", Done, "synthesis stop"},
      {"empty", " \n", Done, "draft stop"},
      {"cut", "Becau", Cut, "draft stop"},
      {"looping", loop, Done, "draft stop"},
      {"failed", "Becau", EngineFailed, "draft stop"},
      {"late", "Becau", Late, "draft stop"},
      {"sent, then cut", long_prose(), Cut, "synthesis length"},
      {"looping before any was sent", long_prose() + loop, Done, "draft stop"},
      {"sent, then failed", long_prose(), EngineFailed, "generate synthesis"},
      {"sent, then late", long_prose(), Late, "deadline_exceeded"},
  };
  for (const SynthesisCase& c : cases) {
    auto run = make_run({.strategy = Strategy::kAuto});
    play_layer(run, {{kOpen}, {kOther}});
    EXPECT_EQ(play_text(run, c.written, c.outcome), c.expected) << c.name;
  }
}

TEST(AutoStrategy, ChecksTheWholeSynthesisIfTheClientDoesNotStream) {
  auto run = make_run({.streams = false});
  play_layer(run, {{kOpen}, {kOther}});
  begin_text(run);
  EXPECT_EQ(run.write(0, long_prose(), at(1s)), "");
  EXPECT_EQ(run.write(0, times("and then ", 40), at(1s)), "");
  EXPECT_TRUE(run.state().loops());
  run.end(0, {});
  EXPECT_EQ(run.act(at(1s)), std::string("draft: ") + kOpen);
}

TEST(AutoStrategy, EndsTheAnswerWhereALoopBeginsAfterTheFirstSentText) {
  auto run = make_run({});
  play_layer(run, {{kOpen}, {kOther}});
  begin_text(run);
  EXPECT_EQ(run.write(0, long_prose(), at(1s)), long_prose());
  EXPECT_EQ(run.write(0, times("and then ", 40), at(1s)), "");
  EXPECT_TRUE(run.state().loops());
  run.end(0, {});
  run.act(at(1s));
  EXPECT_EQ(run.answer().text, "");
  EXPECT_EQ(run.answer().finish, prompt::FinishReason::Length);
  EXPECT_EQ(run.answer().reason, "the synthesis repeated itself");
}

TEST(AutoStrategy, ACutDraftReplacesACutSynthesisOnlyIfThatIsEmpty) {
  for (const bool blank : {true, false}) {
    auto run = make_run({});
    play_layer(run, {{kOpen, Cut}, {kOther}});
    EXPECT_EQ(play_text(run, blank ? "" : "Becau", Cut),
              blank ? "draft length" : "synthesis length");
  }
}

TEST(AutoStrategy, ItsDraftIsTheNewestOwnProposal) {
  auto run = make_run({.layers = 2});
  play_layer(run, {{"The first draft of all that there are."}, {kOther}});
  play_layer(run, {{"The second draft of all that there are."}, {kOther}});
  begin_text(run);
  run.end(0, {});
  EXPECT_EQ(run.act(at(1s)), "draft: The second draft of all that there are.");
}

TEST(AutoStrategy, WithoutAnOwnProposalItsDraftIsAPeers) {
  auto run = make_run({});
  play_layer(run, {{"", EngineFailed}, {kOpen}, {kOther}});
  begin_text(run);
  run.end(0, end_as(EngineFailed));
  EXPECT_EQ(run.act(at(1s)), std::string("draft: ") + kOpen);
}

}  // namespace
}  // namespace murmur::moa
