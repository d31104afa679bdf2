#include <gtest/gtest.h>

#include "moa/run/run_test_support.h"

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
    EXPECT_EQ(what_next(run, at(1s)), c.expected) << c.name;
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
  EXPECT_EQ(ending("", EngineFailed), "engine_failed");
  EXPECT_EQ(ending("", Late), "deadline_exceeded");
}

TEST(MoaStrategy, FailsAfterTheDeadline) {
  auto run = make_run({.strategy = Strategy::kMoa, .deadline = 5s});
  play_layer(run, {{kOpen}, {kOther}});
  EXPECT_EQ(what_next(run, at(5s)), "deadline_exceeded");
}

TEST(MoaStrategy, OpensAllLayersEvenIfAnswersAgree) {
  auto run = make_run({.strategy = Strategy::kMoa, .layers = 2});
  play_layer(run, {{"42"}, {"42"}});
  EXPECT_EQ(what_next(run, at(1s)), "ask");
}

}  // namespace
}  // namespace murmur::moa
